package evidence

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
)

// The fixture is a simulated soak in which broker 4 was removed, and is being added again.
func TestStoredJournal_KeepsASuspendedPlanOpen(t *testing.T) {
	packed, err := os.Open("testdata/suspended-soak.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = packed.Close() }()
	var entries []journal.Entry
	plain, err := gzip.NewReader(packed)
	if err == nil {
		err = json.NewDecoder(plain).Decode(&entries)
	}
	if err != nil {
		t.Fatal(err)
	}
	pack, err := Build(entries, config.Migration{Name: "simulated"})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range pack.Plans[3:] {
		got = append(got, fmt.Sprint(p.Name, " ended=", p.Ended != nil, p.Void))
	}
	if want := []string{"dual-write ended=false", "node-remove ended=true", "node-add ended=false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
