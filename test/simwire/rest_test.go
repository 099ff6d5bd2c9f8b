package simwire

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// rounds tells of each round that ended. Machines are not looked at: the nodes
// of this cluster have none.
type rounds struct {
	*observe.Observer
	ended chan facts.Snapshot
}

func (r rounds) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	want.Machines, want.Lines, want.Files, want.Meta = []int32{}, nil, false, false
	s := r.Observer.Round(ctx, want)
	select {
	case r.ended <- s:
	case <-ctx.Done():
	}
	return s
}

// idle performs nothing: nobody approves a plan.
type idle struct{}

func (idle) Do(context.Context, execute.Task) (execute.Result, error) {
	return execute.Result{}, errors.New("nothing is performed at rest")
}

func (idle) Probe(context.Context, execute.Task) (execute.Probed, string, error) {
	return execute.ProbedUnknown, "", nil
}
func (idle) Start(context.Context) error       { return nil }
func (idle) Stop(context.Context) error        { return nil }
func (idle) Run() (string, canary.Stats, bool) { return "", canary.Stats{}, false }
func (idle) Quiet(bool)                        {}
func (idle) SetPace(canary.Pace)               {}

// journalled is the size of all entries so far.
func journalled(b *testing.B, store *simcluster.Store) (size int) {
	b.Helper()
	all, err := store.Read()
	if err != nil {
		b.Fatal(err)
	}
	for _, e := range all {
		size += len(e.Body)
	}
	return size
}

// BenchmarkRest is a service that waits in dual-write: rounds at the poll
// interval, each judged, and a whole comparison of both stores every half minute.
func BenchmarkRest(b *testing.B) {
	m := inChild(b, thousand)
	m.Canary.Off = true
	store := simcluster.NewStore()
	if _, err := store.Append(string(record.KindMoved), "this benchmark", 1, record.Body{Moved: &record.Moved{From: cluster.Load, To: cluster.DualWrite}}, func(journal.Entry) error { return nil }); err != nil {
		b.Fatal(err)
	}
	eye := rounds{observer(b, m), make(chan facts.Snapshot)}
	machine, err := orchestrate.New(m, orchestrate.Deps{Observer: eye, Executor: idle{}, Journal: store, Blobs: store, Canary: idle{}, Now: time.Now, Log: slog.New(slog.DiscardHandler), Claim: func(string) error { return nil }})
	if err != nil {
		b.Fatal(err)
	}
	ctx, stop := context.WithCancel(b.Context())
	ended := make(chan error, 1)
	go func() { ended <- machine.Run(ctx) }()
	for s := <-eye.ended; !s.Log.Known() || !s.ZKTopics.Known() || !s.MinISR.Known(); s = <-eye.ended {
	}
	box, leave := machine.Subscribe()
	defer leave()
	resetPeak()
	since, written := spentNow(b), journalled(b, store)
	var decided time.Duration // from the end of a round to the status that rests on it
	b.ResetTimer()
	for range b.N {
		s := <-eye.ended
		seen := time.Now()
		for st := machine.Status(); st.ObservedAt == nil || st.ObservedAt.Before(s.Begun); st = machine.Status() {
			<-box
		}
		decided += time.Since(seen)
	}
	now := spentNow(b)
	b.StopTimer()
	b.ReportMetric(decided.Seconds()/float64(b.N), "decided-s")
	b.ReportMetric(float64(journalled(b, store)-written)/now.at.Sub(since.at).Hours(), "journal-B/h")
	report(b, "round", b.N, since, now)
	b.ReportMetric(100*(now.processor-since.processor).Seconds()/now.at.Sub(since.at).Seconds(), "%-of-a-core")
	b.ReportMetric(peak(b), "peak-MiB")
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		b.Error(err)
	}
}

func (i idle) CreateStates(ctx context.Context, t execute.Task) (execute.Result, error) {
	return i.Do(ctx, t)
}

func (i idle) RestoreTopicIDs(ctx context.Context, t execute.Task) error {
	_, err := i.Do(ctx, t)
	return err
}
