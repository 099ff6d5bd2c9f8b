package orchestrate_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// withFourBrokers runs a test on four brokers whose soak has lasted for a minute.
func withFourBrokers(t *testing.T, test func(*fixture)) {
	t.Parallel()
	o := simcluster.Options{Seed: 1, Brokers: 4, Soak: 4 * time.Minute, Topics: []simcluster.Topic{{Name: "orders", Partitions: 4, Replicas: 3, MinISR: 2}}}
	simulate(t, o, func(h *fixture) {
		h.reach(func(s status.Status) bool { return s.Soak != nil && s.Soak.ElapsedSeconds > 60 })
		test(h)
	})
}

func (f *fixture) approveNode(kind string, id int32) (*status.Plan, error) {
	c := orchestrate.Command{Verb: orchestrate.Node, Kind: kind, Node: &id}
	var shown *orchestrate.Refusal
	if err := f.m.Do(f.t.Context(), c); !errors.As(err, &shown) || shown.Plan == nil {
		return nil, err
	}
	c.Digest = shown.Plan.Digest
	return shown.Plan, f.m.Do(f.t.Context(), c)
}

func (f *fixture) node(kind string, id int32) *status.Plan {
	f.t.Helper()
	p, err := f.approveNode(kind, id)
	if err != nil {
		f.t.Fatal(err)
	}
	return p
}

func soaks(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.SoakEnd }

func (f *fixture) keepsSoaking() {
	f.t.Helper()
	f.reach(soaks)
	if time.Sleep(10 * time.Second); f.m.Status().Soak.ElapsedSeconds <= 60 || f.m.Status().Blocked != nil {
		f.t.Fatalf("the soak is %+v: %s", f.m.Status().Soak, f.m.Status().Detail)
	}
}

// crashThroughPlan restarts the service after each entry of the running plan.
func (f *fixture) crashThroughPlan() {
	seen := map[string]bool{}
	for range 100 {
		f.kill()
		if fold(f.t, f.store).Suspended == nil {
			break
		}
		f.start(killedAt(afterEntry, func(_ uint64, kind string, b record.Body) bool {
			first := !seen[identity(kind, b)]
			seen[identity(kind, b)] = true
			return first
		}))
		f.await(time.Minute, hasRunStatus(status.Finished))
	}
	f.start()
}

func TestMember_EachPlanSurvivesCrashesAndKeepsTheRevert(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		h.c.Reinstall(2)
		h.node("replace", 2)
		h.crashThroughPlan()
		h.keepsSoaking()

		h.c.Evacuate(4)
		h.node("remove", 4)
		h.crashThroughPlan()
		h.keepsSoaking()

		h.c.Reinstall(4)
		if notes := h.node("add", 4).Steps[0].Warnings; !strings.Contains(notes[0], "brokers 1, 2, 3") {
			t.Errorf("the plan does not show the derivation: %q", notes)
		}
		h.crashThroughPlan()
		h.keepsSoaking()
		h.must(turnBack(h.t.Context(), h.m, "simulated", cluster.Initial))
		if s := h.reach(isOffered("initial")); len(s.BrokersIn(cluster.ZK)) != 4 {
			t.Errorf("in ZooKeeper mode are %v", s.BrokersIn(cluster.ZK))
		}
	})
}

func TestMember_TheLastInSyncReplicaIsNotStartedEmpty(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		h.c.Lag(2, true)
		h.c.Lag(3, true)
		h.c.Reinstall(1)
		starts := h.c.Starts()[1]
		h.node("replace", 1)
		time.Sleep(5 * time.Minute)
		s := h.m.Status()
		if h.c.Starts()[1] != starts || !slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.NotInISR && g.Verdict == "fail" }) {
			h.t.Fatalf("the gate does not hold the broker: %s", s.Detail)
		}
		if !strings.Contains(s.Story.ToDo, "elect a surviving replica") {
			t.Errorf("the advice is %+v", s.Story)
		}
		if err := h.m.Do(h.t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.NotInISR, Reason: "hurry"}); err == nil {
			t.Error("the gate was overridden")
		}
		h.do(orchestrate.Command{Verb: orchestrate.Abandon})
		h.reach(soaks)
	})
}

func TestMember_RejectsWhatDoesNotFit(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		for _, c := range []struct {
			kind string
			id   int32
			want string
		}{{"add", 9, "list it in migrations.yaml"}, {"replace", 3001, "quorum replace"}, {"replace", 1, "is running"}, {"remove", 1, "still has replicas"}, {"move", 1, "add, replace, remove"}} {
			if _, err := h.approveNode(c.kind, c.id); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s %d: %v", c.kind, c.id, err)
			}
		}
	})
}

func TestMember_APauseHoldsItsPlanAndARevertReplacesBothPlans(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		h.c.Evacuate(4)
		h.c.Crash(1, false) // so that the plan cannot begin before the pause
		time.Sleep(30 * time.Second)
		h.node("remove", 4)
		h.do(orchestrate.Command{Verb: orchestrate.Pause})
		h.c.StartByHand()
		if time.Sleep(time.Minute); h.m.Status().RunStatus != status.Paused || h.m.Status().Plan.Name != plan.NodeRemove {
			h.t.Fatalf("not paused: %s", h.m.Status().Detail)
		}
		h.must(turnBack(h.t.Context(), h.m, "simulated", cluster.Load))
		h.reach(isOffered("hybrid"))
	})
}

func TestMember_TwoReinstalledHostsAreReplacedInTurn(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		h.c.Reinstall(1)
		h.c.Reinstall(2)
		time.Sleep(time.Minute)
		for id := int32(1); id <= 2; id++ {
			h.node("replace", id)
			h.reach(soaks)
		}
		h.reach(isOffered("finalize"))
	})
}

func TestMember_AReplacedBrokerGetsTheCurrentRetention(t *testing.T) {
	withFourBrokers(t, func(h *fixture) {
		h.c.SetDynamic("log.retention.ms", "9999999999")
		h.c.WipeDisk(2)
		if diff := h.node("replace", 2).Steps[0].Diffs[0].Unified; !strings.Contains(diff, "+log.retention.ms=9999999999") {
			t.Errorf("the diff is:\n%s", diff)
		}
		h.reach(soaks)
	})
}
