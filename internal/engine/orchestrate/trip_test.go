package orchestrate_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// trip is a service on a cluster of Kafka 3.7.2 whose nodes have software.
type trip struct {
	*run
	t *testing.T
	c *simcluster.Cluster
	s *simcluster.Store
}

// travel runs a test in virtual time; edit may change migrations.yaml.
func travel(t *testing.T, o simcluster.Options, edit func(*config.Migration), test func(*trip)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if o.Seed, o.Soak = 1, time.Second; o.From == "" {
			o.From = "3.7.2"
		}
		tr := &trip{t: t, c: simcluster.New(o), s: simcluster.NewStore()}
		tr.start(edit)
		defer func() { tr.end() }()
		test(tr)
	})
}

func (tr *trip) start(edit func(*config.Migration)) {
	m := tr.c.Migration()
	if m.Nodes = slices.Clone(m.Nodes); edit != nil {
		edit(&m)
	}
	tr.run = beginWith(tr.t, m, tr.c, tr.s, afterEntry, nil)
}

// to approves what is offered until the status is as wanted.
func (tr *trip) to(good func(status.Status) bool) status.Status {
	tr.t.Helper()
	ok, last := tr.attend(3*time.Hour, func(s status.Status) bool { return good(s) || s.RunStatus == status.Blocked }, func(s status.Status) deed {
		if s.RunStatus == status.NeedsApproval {
			return tr.advance(s)
		}
		return nil
	})
	if broken := tr.c.Violations(); !ok || !good(last) || len(broken) > 0 {
		tr.t.Fatalf("%s %q\nrules broken: %v\n%s\n%s", last.RunStatus, last.Detail, broken, notPassing(last), tail(tr.s, 8))
	}
	return last
}

func offers(name string) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name }
}

func stands(want status.RunStatus) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == want }
}

func (tr *trip) do(c orchestrate.Command) {
	tr.t.Helper()
	if err := tr.m.Do(tr.t.Context(), c); err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *trip) goesBack(to cluster.Phase) {
	tr.t.Helper()
	if err := turnBack(tr.t.Context(), tr.m, "simulated", to); err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *trip) refused(err error, says string) {
	tr.t.Helper()
	if err == nil || !strings.Contains(err.Error(), says) {
		tr.t.Errorf("%v, want a refusal with %q", err, says)
	}
}

// halfWay pauses a plan after its first broker.
func (tr *trip) halfWay(name string) {
	tr.t.Helper()
	tr.to(func(s status.Status) bool {
		return s.Step != nil && s.Plan.Name == name && s.Step.Kind == plan.Roll && s.Step.Batch[0] < 3000 && s.Step.StoppedNode()
	})
	tr.do(orchestrate.Command{Verb: orchestrate.Pause})
	tr.to(stands(status.Paused))
}

func (tr *trip) runs(versions ...string) {
	tr.t.Helper()
	if got := tr.c.Arrived().Versions; !slices.Equal(got, versions) {
		tr.t.Errorf("nodes run %v, want %v", got, versions)
	}
}

// arrives goes on to the end of all plans.
func (tr *trip) arrives() {
	tr.t.Helper()
	judge(tr.t, tr.c, tr.s, true, tr.to(stands(status.Finished)))
	want := simcluster.Arrived{Versions: []string{release.Newest}, Features: map[string]int16{"metadata.version": release.NewestLevel, "kraft.version": 1, "group.version": 1, "transaction.version": 2}}
	if diff := cmp.Diff(want, tr.c.Arrived()); diff != "" {
		tr.t.Errorf("the end (-want +got):\n%s", diff)
	}
}

func (tr *trip) restartedEach(want int) {
	tr.t.Helper()
	for id, starts := range tr.c.Starts() {
		if id < 3000 && starts-1 != want {
			tr.t.Errorf("broker %d was restarted %d times, want %d", id, starts-1, want)
		}
	}
}
