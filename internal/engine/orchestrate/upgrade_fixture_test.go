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

// upgradeFixture is a service on a simulated cluster with an upgrade configured, by default from
// Kafka 3.7.2.
type upgradeFixture struct {
	*run
	t *testing.T
	c *simcluster.Cluster
	s *simcluster.Store
}

// runUpgradeTest runs a test in virtual time. edit may change the configuration.
func runUpgradeTest(t *testing.T, o simcluster.Options, edit func(*config.Migration), test func(*upgradeFixture)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if o.Seed, o.Soak = 1, time.Second; o.From == "" {
			o.From = "3.7.2"
		}
		tr := &upgradeFixture{t: t, c: simcluster.New(o), s: simcluster.NewStore()}
		tr.start(edit)
		defer func() { tr.end() }()
		test(tr)
	})
}

func (tr *upgradeFixture) start(edit func(*config.Migration)) {
	m := tr.c.Migration()
	if m.Nodes = slices.Clone(m.Nodes); edit != nil {
		edit(&m)
	}
	tr.run = beginWith(tr.t, m, tr.c, tr.s, afterEntry, nil)
}

// advanceUntil approves each offered plan until the status matches.
func (tr *upgradeFixture) advanceUntil(matches func(status.Status) bool) status.Status {
	tr.t.Helper()
	ok, last := tr.attend(3*time.Hour, func(s status.Status) bool { return matches(s) || s.RunStatus == status.Blocked }, func(s status.Status) deed {
		if s.RunStatus == status.NeedsApproval {
			return tr.advance(s)
		}
		return nil
	})
	if violations := tr.c.Violations(); !ok || !matches(last) || len(violations) > 0 {
		tr.t.Fatalf("%s %q\nviolations: %v\n%s\n%s", last.RunStatus, last.Detail, violations, notPassing(last), tail(tr.s, 8))
	}
	return last
}

func isOffered(name string) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name }
}

func hasRunStatus(want status.RunStatus) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == want }
}

func (tr *upgradeFixture) do(c orchestrate.Command) {
	tr.t.Helper()
	if err := tr.m.Do(tr.t.Context(), c); err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *upgradeFixture) revertTo(to cluster.Phase) {
	tr.t.Helper()
	if err := turnBack(tr.t.Context(), tr.m, "simulated", to); err != nil {
		tr.t.Fatal(err)
	}
}

func (tr *upgradeFixture) assertRejected(err error, want string) {
	tr.t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		tr.t.Errorf("got %v, want an error containing %q", err, want)
	}
}

// pauseAfterFirstBroker pauses the named plan after its first broker.
func (tr *upgradeFixture) pauseAfterFirstBroker(name string) {
	tr.t.Helper()
	tr.advanceUntil(func(s status.Status) bool {
		return s.Step != nil && s.Plan.Name == name && s.Step.Kind == plan.Roll && s.Step.Batch[0] < 3000 && s.Step.StoppedNode()
	})
	tr.do(orchestrate.Command{Verb: orchestrate.Pause})
	tr.advanceUntil(hasRunStatus(status.Paused))
}

func (tr *upgradeFixture) assertVersions(versions ...string) {
	tr.t.Helper()
	if got := tr.c.Arrived().Versions; !slices.Equal(got, versions) {
		tr.t.Errorf("nodes run %v, want %v", got, versions)
	}
}

// finishUpgrade runs all remaining plans and checks the final state.
func (tr *upgradeFixture) finishUpgrade() {
	tr.t.Helper()
	judge(tr.t, tr.c, tr.s, true, tr.advanceUntil(hasRunStatus(status.Finished)))
	want := simcluster.Arrived{Versions: []string{release.Newest}, Features: map[string]int16{"metadata.version": release.NewestLevel, "kraft.version": 1, "group.version": 1, "transaction.version": 2}}
	if diff := cmp.Diff(want, tr.c.Arrived()); diff != "" {
		tr.t.Errorf("final state differs (-want +got):\n%s", diff)
	}
}

func (tr *upgradeFixture) assertBrokerRestarts(want int) {
	tr.t.Helper()
	for id, starts := range tr.c.Starts() {
		if id < 3000 && starts-1 != want {
			tr.t.Errorf("broker %d was restarted %d times, want %d", id, starts-1, want)
		}
	}
}
