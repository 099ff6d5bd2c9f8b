package simwire

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/service"
)

// notifyingObserver sends the snapshot of each completed poll to a channel. It skips host checks,
// because this cluster has no hosts.
type notifyingObserver struct {
	*observe.Observer
	ended chan facts.Snapshot
}

func (r notifyingObserver) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	want.Machines, want.Lines, want.Files, want.Meta = []int32{}, nil, false, false
	s := r.Observer.Round(ctx, want)
	select {
	case r.ended <- s:
	case <-ctx.Done():
	}
	return s
}

// idle is a stub executor and canary. The benchmark never approves a plan.
type idle struct{}

func (idle) Do(context.Context, execute.Task) (execute.Result, error) {
	return execute.Result{}, errors.New("unexpected action in an idle service")
}

func (idle) Probe(context.Context, execute.Task) (execute.Probed, string, error) {
	return execute.ProbedUnknown, "", nil
}
func (idle) Start(context.Context) error       { return nil }
func (idle) Stop(context.Context) error        { return nil }
func (idle) Run() (string, canary.Stats, bool) { return "", canary.Stats{}, false }
func (idle) Quiet(bool)                        {}
func (idle) SetPace(canary.Pace)               {}

// journalSize returns the total size of all journal entries.
func journalSize(b *testing.B, store *simcluster.Store) (size int) {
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

// BenchmarkService_Idle measures an idle service in dual-write. It polls, evaluates the gates, and
// compares ZooKeeper with the metadata log, with the default limits.
func BenchmarkService_Idle(b *testing.B) {
	b.Run("wide-topics", func(b *testing.B) { measureIdle(b, size{Brokers: 1000, Topics: 2000, Partitions: 100, KRaft: true}) })
	b.Run("many-topics", func(b *testing.B) { measureIdle(b, size{Brokers: 150, Topics: 40_000, Partitions: 5, KRaft: true}) })
}

// idlePolls span the intervals of all reads that are not part of each poll.
const idlePolls = 10

func measureIdle(b *testing.B, of size) {
	service.SaveMemory()
	m, zooKeeperRequests := startChild(b, of)
	m.Canary.Off, m.Gates.DerivesFactAge = true, true
	store := simcluster.NewStore()
	if _, err := store.Append(string(record.KindMoved), "this benchmark", 1, record.Body{Moved: &record.Moved{From: cluster.Load, To: cluster.DualWrite}}, func(journal.Entry) error { return nil }); err != nil {
		b.Fatal(err)
	}
	obs := notifyingObserver{newObserver(b, m), make(chan facts.Snapshot)}
	machine, err := orchestrate.New(m, orchestrate.Deps{Observer: obs, Executor: idle{}, Journal: store, Blobs: store, Canary: idle{}, Now: time.Now, Log: slog.New(slog.DiscardHandler), Claim: func(string) error { return nil }})
	if err != nil {
		b.Fatal(err)
	}
	ctx, stop := context.WithCancel(b.Context())
	ended := make(chan error, 1)
	go func() { ended <- machine.Run(ctx) }()
	agrees := func(g status.Gate) bool { return g.Name == gates.Parity && g.Verdict == gates.Pass.String() }
	for s := <-obs.ended; !s.MinISR.Known() || !s.Offsets.Known() || !slices.ContainsFunc(machine.Status().Gates, agrees); s = <-obs.ended {
	}
	updates, unsubscribe := machine.Subscribe()
	defer unsubscribe()
	resetPeak()
	since, written, asked := currentUsage(b), journalSize(b, store), zooKeeperRequests()
	var decided time.Duration // from the end of a poll until its status is published
	b.ResetTimer()
	for range idlePolls {
		s := <-obs.ended
		seen := time.Now()
		for st := machine.Status(); st.ObservedAt == nil || st.ObservedAt.Before(s.Begun); st = machine.Status() {
			<-updates
		}
		decided += time.Since(seen)
	}
	now := currentUsage(b)
	b.StopTimer()
	b.ReportMetric(decided.Seconds()/idlePolls, "decided-s")
	b.ReportMetric(float64(journalSize(b, store)-written)/now.at.Sub(since.at).Hours(), "journal-B/h")
	report(b, "round", idlePolls, since, now)
	b.ReportMetric(100*(now.cpu-since.cpu).Seconds()/now.at.Sub(since.at).Seconds(), "%-of-a-core")
	b.ReportMetric(float64(now.read-since.read)/(1<<20)/now.at.Sub(since.at).Seconds(), "wire-MiB/s")
	b.ReportMetric(float64(zooKeeperRequests()-asked)/now.at.Sub(since.at).Seconds(), "zk-requests/s")
	b.ReportMetric(peakRSS(b), "peak-MiB")
	if phase := machine.Status().Phase; *phase != cluster.DualWrite {
		b.Errorf("the phase is %s", *phase)
	}
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		b.Error(err)
	}
}

func (i idle) CreateStates(ctx context.Context, t execute.Task) (execute.Result, error) {
	return i.Do(ctx, t)
}

func (idle) RemoveLimit(context.Context, int32, map[string]*string) error {
	return errors.New("an idle cluster has no connection limit")
}

func (i idle) RestoreTopicIDs(ctx context.Context, t execute.Task) error {
	_, err := i.Do(ctx, t)
	return err
}

func (i idle) ApplyConfigs(ctx context.Context, _ []gates.DirectConfigs) error {
	_, err := i.Do(ctx, execute.Task{})
	return err
}

func (i idle) NotifyTokens(ctx context.Context, _ []string) error {
	_, err := i.Do(ctx, execute.Task{})
	return err
}

func (i idle) Elect(ctx context.Context, t execute.Task) (execute.Result, error) { return i.Do(ctx, t) }

func (i idle) CreateScramGuards(ctx context.Context, _ facts.Snapshot, _ []string) error {
	_, err := i.Do(ctx, execute.Task{})
	return err
}
