package findings

import (
	"fmt"
	"strings"
	"testing"
)

func TestWording_LeftoverZnodes(t *testing.T) {
	nodes := []Znode{{Path: "/config/changes"}, {Path: "/migration", Data: []byte(`{"version":0,"kraft_metadata_offset":244}`)}}
	for n := range pileLimit + 1 {
		nodes = append(nodes, Znode{Path: fmt.Sprint("/config/changes/config_change_", n)})
	}
	for code, want := range map[string]string{"MIG202": "metadata migration up to offset 244", "MIG249": fmt.Sprint(pileLimit+1, " notifications")} {
		if items := judged(t, surveyOf(nodes...), code).Items; len(items) != 1 || !strings.Contains(items[0].Seen, want) {
			t.Errorf("%s: %+v, want %q", code, items, want)
		}
	}
}
