package kraftlog

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
)

func removeToken(id string) rec {
	return rec{value: noTags(kbin.AppendCompactString(frame(typeRemoveDelegationToken, 0), id))}
}

// The first two removals precede a snapshot, which has no trace of them.
func TestTokenChanges_KeepTheWholeIDOfARemovedToken(t *testing.T) {
	const first, second, dualWrite = "Zm9vYmFyLXRva2VuLWlkMQ", "Zm9vYmFyLXRva2VuLWlkMg", 1
	f := NewFold()
	if err := f.ApplySnapshot(12, 1, snapshotOf(migrationState(dualWrite))); err != nil {
		t.Fatal(err)
	}
	if _, err := f.ApplyBatches(batchOf(12, 1, removeToken(first)), 99); err != nil {
		t.Fatal(err)
	}
	if _, needed := f.NextHistory(9); needed {
		f.ApplyHistory(batchOf(10, 1, removeToken(first), removeToken(second)))
	}
	image := f.Image()
	for _, tt := range []struct {
		after, through int64
		want           []string
	}{{0, 12, []string{first, second}}, {0, 10, []string{first}}, {10, 11, []string{second}}, {12, 99, nil}} {
		if got := image.TokenChanges.IDs(tt.after, tt.through); !slices.Equal(got, tt.want) {
			t.Errorf("after %d through %d: %q", tt.after, tt.through, got)
		}
	}
	if published, err := json.Marshal(image); err != nil || strings.Contains(string(published), first) {
		t.Errorf("the image has a whole ID: %s, %v", published, err)
	}
}
