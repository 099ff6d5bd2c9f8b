package simwire

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/rehearse/simcluster"
)

// serveCluster serves a simulated cluster and returns it with its configuration.
func serveCluster(t testing.TB, o simcluster.Options) (*simcluster.Cluster, config.Migration) {
	t.Helper()
	c := simcluster.New(o)
	f, err := Serve(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	m := c.Migration()
	f.Describe(&m)
	return c, m
}

func newObserver(t testing.TB, m config.Migration) *observe.Observer {
	t.Helper()
	o, closeObserver := openObserver(t, m)
	t.Cleanup(closeObserver)
	return o
}

func openObserver(t testing.TB, m config.Migration) (o *observe.Observer, closeObserver func()) {
	t.Helper()
	o, err := observe.New(m, observe.Deps{})
	if err != nil {
		t.Fatal(err)
	}
	return o, func() {
		if err := o.Close(); err != nil {
			t.Error(err)
		}
	}
}

// wantAll requests every fact that can be read without host access.
func wantAll(m config.Migration) observe.Want {
	w := observe.Want{Topics: true, Quorum: true, Log: true, MinISR: true, Named: true, Machines: []int32{}}
	for _, n := range m.Inventory().Brokers {
		w.Settings = append(w.Settings, n.ID)
	}
	return w
}

// advanceToDualWrite advances the cluster and waits until it is in dual-write.
func advanceToDualWrite(t testing.TB, c *simcluster.Cluster) {
	t.Helper()
	c.Advance()
	deadline := time.Now().Add(time.Minute)
	for c.End().State != cluster.StateMigration {
		if time.Now().After(deadline) {
			t.Fatalf("the cluster did not reach dual-write; its state is %s", c.End().State)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func TestObserver_MatchesTheSimulatedCluster(t *testing.T) {
	for _, phase := range []string{"before", "dual-write"} {
		t.Run(phase, func(t *testing.T) {
			c, m := serveCluster(t, simcluster.Options{})
			if phase == "dual-write" {
				advanceToDualWrite(t, c)
			}
			o, want := newObserver(t, m), wantAll(m)
			simulated := c.Live(simcluster.NewStore(), simcluster.NewStore())
			before := simulated.Round(t.Context(), want)
			o.Round(t.Context(), want) // starts the slow background reads
			got := pollUntilComplete(t.Context(), o, want)
			after := simulated.Round(t.Context(), want)
			compare(t, after, got, phase != "before")
			// No-op records advance the offset between any two reads.
			if low, offset, high := scanOffset(before), scanOffset(got), scanOffset(after); offset < low || offset > high {
				t.Errorf("ZKTopics.Offset = %d, want %d to %d", offset, low, high)
			}
		})
	}
}

// scanOffset returns the offset in /migration at the time of the topic scan, or -1 if there is none.
func scanOffset(s facts.Snapshot) int64 {
	if topics, _ := s.ZKTopics.Get(); topics.Offset != nil {
		return *topics.Offset
	}
	return -1
}

// pollUntilComplete polls until the snapshot includes the results of the background reads.
func pollUntilComplete(ctx context.Context, o *observe.Observer, want observe.Want) facts.Snapshot {
	for {
		s := o.Round(ctx, want)
		if s.MinISR.Known() && s.ZKTopics.Known() || ctx.Err() != nil {
			return s
		}
	}
}

func compare(t *testing.T, want, got facts.Snapshot, quorum bool) {
	t.Helper()
	compareFact(t, "ClusterID", want.ClusterID, got.ClusterID)
	compareFact(t, "Holder", want.Holder, got.Holder)
	compareFact(t, "ZKEpoch", want.ZKEpoch, got.ZKEpoch)
	compareFact(t, "Migration", want.Migration, got.Migration, cmpopts.IgnoreFields(facts.MigrationZnode{}, "Version", "Offset")) // these fields keep advancing
	compareFact(t, "Registered", want.Registered, got.Registered, cmpopts.IgnoreFields(facts.Registration{}, "Host", "Port", "Endpoints"))
	compareFact(t, "Ensemble", want.Ensemble, got.Ensemble, cmpopts.IgnoreFields(facts.ZKMember{}, "Address", "Mode", "Version"))
	compareFact(t, "Deleting", want.Deleting, got.Deleting)
	compareFact(t, "ZKTopics", want.ZKTopics, got.ZKTopics, cmpopts.IgnoreFields(facts.ZKTopics{}, "Offset", "ProducerIDs", "Tokens"), cmp.Comparer(func(a, b facts.Fact[kraftlog.Settings]) bool { return a.Known() && b.Known() }))
	compareFact(t, "ZKMarker", want.ZKMarker, got.ZKMarker)
	compareFact(t, "Metadata", want.Metadata, got.Metadata, cmpopts.IgnoreFields(facts.Metadata{}, "From", "Controller"), cmpopts.IgnoreFields(facts.MetadataBroker{}, "Host", "Port"))
	compareFact(t, "MinISR", want.MinISR, got.MinISR)
	compareFact(t, "Reassigning", want.Reassigning, got.Reassigning)
	for id := range want.Settings {
		compareFact(t, "Settings", want.Settings[id], got.Settings[id], cmpopts.SortSlices(func(a, b facts.Setting) bool { return a.Name < b.Name }))
	}
	for id := range want.Named {
		if !got.Named[id].Known() {
			t.Errorf("Named of %d: %s", id, got.Named[id].Cause())
		}
	}
	for id := range want.API {
		if want.API[id].Known() {
			compareFact(t, "API", want.API[id], got.API[id])
		}
	}
	if !quorum {
		return
	}
	for id, f := range want.Quorum {
		if q, _ := f.Get(); !q.IsLeader { // a follower returns nothing over the wire, while the simulator names the leader
			want.Quorum[id] = facts.Known(facts.Quorum{}, f.Source(), f.Begun())
		}
		compareFact(t, "Quorum", want.Quorum[id], got.Quorum[id], cmpopts.IgnoreFields(facts.Quorum{}, "HighWatermark"),
			cmpopts.IgnoreFields(facts.Replica{}, "LogEndOffset", "LastFetch", "LastCaughtUp"))
	}
	// Ignore offsets: generated records are placed wherever they fit, and later ones are no-ops.
	compareFact(t, "Log", want.Log, got.Log, cmpopts.IgnoreFields(facts.Log{}, "HighWatermark"),
		cmpopts.IgnoreFields(kraftlog.Image{}, "Offset", "StateOffset", "LastChange", "Recent", "Other"), cmpopts.IgnoreFields(kraftlog.Broker{}, "RegisteredAt", "Endpoints"),
		cmpopts.IgnoreFields(kraftlog.Controller{}, "Offset", "Record"))
}

// compareFact compares the values of two facts and ignores their time and source.
func compareFact[T any](t *testing.T, name string, want, got facts.Fact[T], opts ...cmp.Option) {
	t.Helper()
	w, known := want.Get()
	g, ok := got.Get()
	if !known || !ok {
		t.Errorf("%s: known to the simulator: %v %s, known to the observer: %v %s", name, known, want.Cause(), ok, got.Cause())
		return
	}
	if diff := cmp.Diff(w, g, append(opts, cmpopts.EquateEmpty())...); diff != "" {
		t.Errorf("%s differs (-simulated +observed):\n%.3000s", name, diff)
	}
}
