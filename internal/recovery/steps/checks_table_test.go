package steps

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
)

func observing(o quorum.Observation, p recovery.Plan) *Runner {
	limits := config.Gates{MaxFactAge: time.Hour, StepTimeout: time.Hour}
	return &Runner{Plan: p, Waits: func(string) {}, Cluster: config.Migration{Gates: limits},
		observer: func(config.Migration) quorum.Observation { return o }}
}

func TestQuorumChecks_FollowTheReasonForTheStop(t *testing.T) {
	on := func(id int32, kind recovery.Kind) recovery.Step { return recovery.Step{Kind: kind, Node: id} }
	all := recovery.Step{Kind: recovery.Await, Voters: []int32{1, 2, 3}}
	joint := []recovery.Step{all, on(1, recovery.Stop), on(2, recovery.Stop), on(3, recovery.Stop)}
	healthy, degraded, leaderless := quorumOf(3, 2, 1, 2, 3), quorumOf(3, 2, 1, 2), quorumOf(3, 0, 1, 2, 3)
	const passes, isBack, peerFailed, noLeader = "<nil>", "healthy voter again", "controller 3 has failed", "no leader"
	for name, tt := range map[string]struct {
		steps []recovery.Step
		index int
		now   quorum.Observation
		want  string
	}{
		"forked voter is back":        {[]recovery.Step{on(1, recovery.SetForkAside)}, 0, healthy, isBack},
		"joiner is back":              {[]recovery.Step{on(1, recovery.SetAside), on(2, recovery.Start), on(1, recovery.Configure)}, 2, healthy, isBack},
		"joiner was started":          {[]recovery.Step{on(1, recovery.SetAside), on(1, recovery.Start), all, on(1, recovery.Configure)}, 3, healthy, passes},
		"rolling, a peer has failed":  {[]recovery.Step{on(1, recovery.Start), all, on(1, recovery.Configure)}, 2, degraded, peerFailed},
		"rolling, already down":       {[]recovery.Step{all, on(1, recovery.Configure)}, 1, quorumOf(3, 0, 2, 3), passes},
		"joint, all follow":           {joint, 1, healthy, passes},
		"joint, first in the plan":    {joint[1:], 0, degraded, peerFailed},
		"joint, first without leader": {joint, 1, leaderless, noLeader},
		"joint, a later peer failed":  {joint, 2, degraded, peerFailed},
		"joint, the outage has begun": {joint, 3, leaderless, passes},
		"joint, nothing is known":     {joint, 3, quorum.Observation{}, noLeader},
	} {
		q, step := observing(tt.now, recovery.Plan{Verb: recovery.VerbReplace, Steps: tt.steps}), tt.steps[tt.index]
		var m member
		q.Index, m.ID = tt.index, step.Node
		if _, err := q.grant(t.Context(), q.controllerChecks(m, step.Kind)(false)); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got %v, want %s", name, err, tt.want)
		}
	}
}

func TestQuorumChecks_AnAbortSparesAQuorumThatUsesTheSeed(t *testing.T) {
	for name, tt := range map[string]struct {
		epoch   int32 // of the recovery; the leader has 17
		up      []int32
		refused bool
	}{
		"the recovered quorum has another leader": {17, []int32{2, 3}, true},
		"the old quorum includes the seed":        {18, []int32{1, 2}, true},
		"the old quorum works without the seed":   {18, []int32{2, 3}, false},
	} {
		if err := observing(quorumOf(3, 2, tt.up...), recovery.Plan{Epoch: tt.epoch}).checkSeedUnused(1)(t.Context()); (err != nil) != tt.refused {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestQuorumChecks_ARepeatedUpgradeNeedsOnlyALeader(t *testing.T) {
	o := quorumOf(3, 1, 1, 2)
	o.Kind = configgen.DynamicQuorum
	if err := observing(o, recovery.Plan{}).checkAllVotersFollow(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestQuorumPermit_AnEffectWaitsForItsChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := observing(quorum.Observation{}, recovery.Plan{})
		for name, disrupt := range map[string]func(context.Context, []check, func() error) error{"once": q.disrupt, "until done": q.disruptUntilDone} {
			calls, effectAfter := 0, 0
			thirdPasses := q.recently(name, func(context.Context) error {
				if calls++; calls < 3 {
					return errors.New("not yet")
				}
				return nil
			})
			if err := disrupt(t.Context(), []check{thirdPasses}, func() error { effectAfter = calls; return nil }); err != nil || effectAfter != 3 {
				t.Errorf("%s: the effect followed check %d: %v", name, effectAfter, err)
			}
		}
	})
}

func TestQuorumPermit_ASlowStopEndsWithoutAKill(t *testing.T) {
	for role, kill := range map[cluster.Role][]string{cluster.Broker: {"kill"}, cluster.Controller: nil} {
		synctest.Test(t, func(t *testing.T) {
			h, q := &host{runs: true, stuck: true}, observing(quorumOf(1, 1, 1), recovery.Plan{})
			m := h.controller()
			m.Role, m.Commands.Kill = role, kill
			ctx, cancel := context.WithTimeout(t.Context(), 2*stopGrace)
			defer cancel()
			err := q.stop(ctx, m, func(bool) []check { return []check{q.checkLeader} })
			if !errors.Is(err, errStopInterrupted) || len(h.heard) != 1 || len(q.stopped) > 0 {
				t.Errorf("%s: commands %v, stopped %v, error %v", role, h.heard, q.stopped, err)
			}
		})
	}
}

func TestQuorumPermit_AStoppedNodeGetsNoCommand(t *testing.T) {
	h, q := &host{}, observing(quorumOf(1, 1, 1), recovery.Plan{})
	m := h.controller()
	if err := q.stop(t.Context(), m, func(bool) []check { return []check{q.checkLeader} }); err != nil || len(h.heard) > 0 {
		t.Errorf("commands %v, error %v", h.heard, err)
	}
}
