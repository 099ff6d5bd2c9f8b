package orchestrate_test

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/rehearse/simcluster"
)

// shelf counts its writes.
type shelf struct {
	data []byte
	at   []time.Time
}

func (s *shelf) Load() ([]byte, error) { return s.data, nil }

func (s *shelf) Save(data []byte) error {
	s.data, s.at = data, append(s.at, time.Now())
	return nil
}

// The proof of a migration is whole although its service was started again half
// way, and costs a write a minute.
func TestTheSeriesOutliveTheService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s, kept := simcluster.New(simcluster.Options{Seed: 1, Soak: 5 * time.Minute}), simcluster.NewStore(), &shelf{}
		keeps := func(d *orchestrate.Deps) { d.Series = kept }
		r := open(t, c.Migration(), c, &book{Store: s}, keeps)
		if ok, last := r.attend(time.Hour, func(st status.Status) bool { return st.Soak != nil && st.Soak.ElapsedSeconds > 60 }, func(st status.Status) deed {
			if st.RunStatus == status.NeedsApproval {
				r.answer(st)
			}
			return nil
		}); !ok {
			t.Fatalf("never soaked: %s", last.Detail)
		}
		r.end()
		for i := 1; i < len(kept.at)-1; i++ { // the last one is that of the end
			if apart := kept.at[i].Sub(kept.at[i-1]); apart < time.Minute {
				t.Errorf("written again after %s", apart)
			}
		}
		first := r.m.Series()
		r = open(t, c.Migration(), c, &book{Store: s}, keeps)
		if ok, last := r.follow(time.Hour); !ok {
			t.Fatalf("not finished: %s", last.Detail)
		}
		r.end()
		whole := r.m.Series()
		if !whole.From.Equal(*first.From) || len(whole.Times) > series.Most {
			t.Errorf("%d points from %s on, before the restart from %s", len(whole.Times), whole.From, first.From)
		}
		for _, name := range []series.Name{series.Write, series.MetadataWrite, series.Behind, series.OutOfSync, series.SoakStopped, series.Differences} {
			if was, is := first.Of(name).Worst, whole.Of(name).Worst; was == nil || is == nil || is.Value < was.Value {
				t.Errorf("worst of %s was %v, after the restart %v", name, was, is)
			}
		}
		count := map[series.Kind]int{}
		for _, m := range whole.Marks {
			count[m.Kind] += m.Count
		}
		// Three brokers twice, three controllers begun and finalized, and a drill of each kind beside ZooKeeper's own.
		if want := map[series.Kind]int{series.Started: 2, series.Drill: 3, series.Restart: 12}; !maps.Equal(count, want) {
			t.Errorf("marks %v, want %v", count, want)
		}
	})
}

// Half a file after a power cut is no reason not to serve.
func TestBrokenSeriesBeginAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := simcluster.New(simcluster.Options{Seed: 1})
		r := open(t, c.Migration(), c, &book{Store: simcluster.NewStore()}, func(d *orchestrate.Deps) { d.Series = &shelf{data: []byte(`{"times":["20`)} })
		defer r.end()
		time.Sleep(time.Minute)
		if got := r.m.Series(); len(got.Times) < 2 || len(got.Marks) != 1 {
			t.Errorf("after a minute %d points and marks %v", len(got.Times), got.Marks)
		}
	})
}
