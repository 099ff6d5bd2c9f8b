package waves

import (
	"fmt"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
)

func TestHolders_FollowEachChainToItsRoot(t *testing.T) {
	held := func(name string, by ...string) status.Status {
		return status.Status{Name: name, Hold: &schedule.Hold{Clusters: by}}
	}
	unhealthy := held("b", "a")
	unhealthy.Severity = status.SeverityWarning
	for name, tt := range map[string]struct {
		all  []status.Status
		want string
	}{
		"a chain":           {[]status.Status{held("a"), held("b", "a"), held("c", "b"), held("d", "b", "c")}, "a[b c d]"},
		"an unhealthy link": {[]status.Status{held("a"), unhealthy, held("c", "b"), held("d", "c")}, "b[c d]"},
		"a cycle":           {[]status.Status{held("a", "b"), held("b", "a"), held("c", "unknown")}, ""},
	} {
		got := ""
		for _, h := range Holders(tt.all) {
			got += fmt.Sprint(h.Name, h.Holds)
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
