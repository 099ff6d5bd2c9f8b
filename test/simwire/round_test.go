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

// served is a cluster with its front, and how migrations.yaml describes them.
func served(t testing.TB, o simcluster.Options) (*simcluster.Cluster, config.Migration) {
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

func observer(t testing.TB, m config.Migration) *observe.Observer {
	t.Helper()
	o, err := observe.New(m, observe.Deps{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := o.Close(); err != nil {
			t.Error(err)
		}
	})
	return o
}

// everything is what can be read by protocols alone.
func everything(m config.Migration) observe.Want {
	w := observe.Want{Topics: true, Quorum: true, Log: true, MinISR: true, Named: true, Machines: []int32{}}
	for _, n := range m.Inventory().Brokers {
		w.Settings = append(w.Settings, n.ID)
	}
	return w
}

// dualWrite brings the cluster there and waits for it.
func dualWrite(t testing.TB, c *simcluster.Cluster) {
	t.Helper()
	c.Advance()
	deadline := time.Now().Add(time.Minute)
	for c.End().State != cluster.StateMigration {
		if time.Now().After(deadline) {
			t.Fatalf("no dual-write, but %s", c.End().State)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func TestRealReadersSeeWhatTheClusterIs(t *testing.T) {
	for _, phase := range []string{"before", "dual-write"} {
		t.Run(phase, func(t *testing.T) {
			c, m := served(t, simcluster.Options{})
			if phase == "dual-write" {
				dualWrite(t, c)
			}
			o, want := observer(t, m), everything(m)
			o.Round(t.Context(), want) // the first reading of what is slow begins
			got := settled(t.Context(), o, want)
			life := c.Live(simcluster.NewStore(), simcluster.NewStore())
			compare(t, life.Round(t.Context(), want), got, phase != "before")
		})
	}
}

// settled is a round that has what is read beside the rounds.
func settled(ctx context.Context, o *observe.Observer, want observe.Want) facts.Snapshot {
	for {
		s := o.Round(ctx, want)
		if s.MinISR.Known() && s.ZKTopics.Known() || ctx.Err() != nil {
			return s
		}
	}
}

func compare(t *testing.T, want, got facts.Snapshot, quorum bool) {
	t.Helper()
	same(t, "ClusterID", want.ClusterID, got.ClusterID)
	same(t, "Holder", want.Holder, got.Holder)
	same(t, "ZKEpoch", want.ZKEpoch, got.ZKEpoch)
	same(t, "Migration", want.Migration, got.Migration, cmpopts.IgnoreFields(facts.MigrationZnode{}, "Version", "Offset")) // they go on
	same(t, "Registered", want.Registered, got.Registered, cmpopts.IgnoreFields(facts.Registration{}, "Host", "Port", "Endpoints"))
	same(t, "Ensemble", want.Ensemble, got.Ensemble, cmpopts.IgnoreFields(facts.ZKMember{}, "Address", "Mode", "Version"))
	same(t, "Deleting", want.Deleting, got.Deleting)
	same(t, "ZKTopics", want.ZKTopics, got.ZKTopics, cmpopts.IgnoreFields(facts.ZKTopics{}, "ProducerIDs", "Tokens"), cmp.Comparer(func(a, b facts.Fact[kraftlog.Settings]) bool { return a.Known() && b.Known() }))
	same(t, "ZKMarker", want.ZKMarker, got.ZKMarker)
	same(t, "Metadata", want.Metadata, got.Metadata, cmpopts.IgnoreFields(facts.Metadata{}, "From", "Controller"), cmpopts.IgnoreFields(facts.MetadataBroker{}, "Host", "Port"))
	same(t, "MinISR", want.MinISR, got.MinISR)
	same(t, "Reassigning", want.Reassigning, got.Reassigning)
	for id := range want.Settings {
		same(t, "Settings", want.Settings[id], got.Settings[id], cmpopts.SortSlices(func(a, b facts.Setting) bool { return a.Name < b.Name }))
	}
	for id := range want.Named {
		if !got.Named[id].Known() {
			t.Errorf("Named of %d: %s", id, got.Named[id].Cause())
		}
	}
	for id := range want.API {
		if want.API[id].Known() {
			same(t, "API", want.API[id], got.API[id])
		}
	}
	if !quorum {
		return
	}
	for id, f := range want.Quorum {
		if q, _ := f.Get(); !q.IsLeader { // it knows nothing else, and the simulation's own answer names the leader
			want.Quorum[id] = facts.Known(facts.Quorum{}, f.Source(), f.Begun())
		}
		same(t, "Quorum", want.Quorum[id], got.Quorum[id], cmpopts.IgnoreFields(facts.Quorum{}, "HighWatermark"),
			cmpopts.IgnoreFields(facts.Replica{}, "LogEndOffset", "LastFetch", "LastCaughtUp"))
	}
	// Records lie where there was room for them, and later ones say nothing.
	same(t, "Log", want.Log, got.Log, cmpopts.IgnoreFields(facts.Log{}, "HighWatermark"),
		cmpopts.IgnoreFields(kraftlog.Image{}, "Offset", "StateOffset", "LastChange", "Recent", "Other"), cmpopts.IgnoreFields(kraftlog.Broker{}, "RegisteredAt", "Endpoints"),
		cmpopts.IgnoreFields(kraftlog.Controller{}, "Offset"))
}

// same compares what two facts say, not when and where it was read.
func same[T any](t *testing.T, name string, want, got facts.Fact[T], opts ...cmp.Option) {
	t.Helper()
	w, known := want.Get()
	g, ok := got.Get()
	if !known || !ok {
		t.Errorf("%s: expected %v %s, read %v %s", name, known, want.Cause(), ok, got.Cause())
		return
	}
	if diff := cmp.Diff(w, g, append(opts, cmpopts.EquateEmpty())...); diff != "" {
		t.Errorf("%s is not what was read (-cluster +read):\n%.3000s", name, diff)
	}
}
