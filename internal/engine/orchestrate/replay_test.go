package orchestrate_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// recallsTheSame wants one state from all entries, from the state that the
// service stored and what came after it, and from a state stored anywhere. Every
// simulated migration is judged by it.
func recallsTheSame(t *testing.T, s *simcluster.Store) {
	t.Helper()
	entries, err := s.Read()
	if err != nil {
		t.Fatal(err)
	}
	whole := record.New()
	var stored [][]byte
	for _, cut := range []int{len(entries) / 3, 2 * len(entries) / 3} {
		whole = foldOn(t, whole, entries[whole.Seq:cut])
		data, err := json.Marshal(whole)
		if err != nil {
			t.Fatal(err)
		}
		stored = append(stored, data)
	}
	whole = foldOn(t, whole, entries[whole.Seq:])
	from := func(what string, data []byte) {
		t.Helper()
		var state record.State
		if err := json.Unmarshal(data, &state); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(whole, foldOn(t, state, entries[state.Seq:])); diff != "" {
			t.Errorf("from %s at entry %d of %d (-all entries +that state):\n%s", what, state.Seq, len(entries), diff)
		}
	}
	if _, kept := s.Checkpoint(); kept != nil {
		from("the stored state", kept)
	}
	for _, data := range stored {
		from("a state", data)
	}
}

// reading notes how many entries a start reads.
type reading struct {
	orchestrate.Journal
	entries int
}

func (r *reading) Each(after uint64, take func(journal.Entry) error) error {
	return r.Journal.Each(after, func(e journal.Entry) error { r.entries++; return take(e) })
}

func TestAStartReadsOnlyWhatCameAfterTheStoredState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		r := begin(t, c, s, afterEntry, nil)
		r.follow(30 * time.Minute)
		r.end()
		before := r.m.Status()
		var read reading
		r = open(t, c.Migration(), c, &book{Store: s}, func(d *orchestrate.Deps) { read.Journal = d.Journal; d.Journal = &read })
		defer r.end()
		if read.entries >= 100 || s.Len() < 150 {
			t.Errorf("%d of %d entries were read", read.entries, s.Len())
		}
		if after := r.m.Status(); after.Seq < before.Seq || after.RunStatus != before.RunStatus || after.Attempt != before.Attempt {
			t.Errorf("%s at entry %d, was %s at %d", after.RunStatus, after.Seq, before.RunStatus, before.Seq)
		}
	})
}
