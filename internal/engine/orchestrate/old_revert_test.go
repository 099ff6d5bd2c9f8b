package orchestrate_test

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// firstReleaseWriter journals a revert without the final image and the compared offset.
type firstReleaseWriter struct{ orchestrate.Journal }

func (j firstReleaseWriter) Append(kind, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error) {
	b := body.(record.Body)
	if b.Approved != nil {
		for i, s := range b.Approved.Plan.Steps {
			b.Approved.Plan.Steps[i].Actions = slices.DeleteFunc(s.Actions, func(a plan.Action) bool { return a.Kind == plan.SaveFinalImage })
		}
	}
	if b.StepDone != nil {
		b.StepDone.Compared = nil
	}
	return j.Journal.Append(kind, actor, attempt, body, accept)
}

// firstReleaseBlobs presents one saved image without its producer IDs.
type firstReleaseBlobs struct {
	*simcluster.Store
	image string
}

func (b firstReleaseBlobs) Get(sha string) ([]byte, error) {
	data, err := b.Store.Get(sha)
	if sha == b.image {
		data = bytes.Replace(data, []byte("NextProducerID"), []byte("Unknown"), 1)
	}
	return data, err
}

// upgradeFromFirstRelease starts the service on entries without a format. It returns their number.
func (f *fixture) upgradeFromFirstRelease() int {
	entries, _ := f.store.Read() // the store's own slice
	for i := range entries {
		entries[i].Format = 0
	}
	f.must(f.store.SaveCheckpoint(0, nil))
	f.c.ForgetJournal()
	f.start(withDeps(func(d *orchestrate.Deps) { d.Blobs = firstReleaseBlobs{f.store, fold(f.t, f.store).Image} }))
	return len(entries)
}

// The service is upgraded while no controller runs.
func TestRevert_OfTheFirstReleaseComparesAllMetadata(t *testing.T) {
	t.Parallel()
	for upgradedAfter, needsNewRevert := range map[string]bool{"stop-controllers": false, "compare": true} {
		simulate(t, simcluster.Options{Seed: 1}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			f.restart(withDeps(func(d *orchestrate.Deps) { d.Journal = firstReleaseWriter{d.Journal} }),
				killedAt(afterEntry, func(_ uint64, _ string, b record.Body) bool {
					return b.StepDone != nil && b.StepDone.Step == upgradedAfter
				}))
			f.awaitPoll()
			f.revert(cluster.Initial)
			<-f.ended
			written := f.upgradeFromFirstRelease()
			if needsNewRevert {
				f.blocked(time.Minute)
				if !f.c.End().Migration {
					t.Fatal("the znodes were deleted without a comparison at a known offset")
				}
				f.revert(cluster.Initial)
			}
			f.expect("the end of the revert", back(cluster.Initial))
			entries, _ := f.store.Read()
			if !slices.ContainsFunc(entries[written:], func(e journal.Entry) bool {
				return bytes.Contains(e.Body, []byte(plan.SaveFinalImage)) && bytes.Contains(e.Body, []byte(`"blob"`))
			}) {
				t.Errorf("upgraded after %s: the archived logs were not read", upgradedAfter)
			}
		})
	}
}
