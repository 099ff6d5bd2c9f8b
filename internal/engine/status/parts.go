package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/revert"
)

func nodeOf(in *Input, n cluster.Node, replicas map[int32]Replicas) Node {
	out := Node{ID: n.ID, Role: n.Role, Host: n.Host, Rack: n.Rack, WantedMode: wanted(in, n), LastRestart: stamp(in.State.Nodes[n.ID].Restarted), Idle: !watched(in, n) && !stuck(in, n)}
	if sha, changed := in.changedFile(n.ID); changed {
		out.Restore = fileAt(in.Name, sha)
	}
	out.RestartPending = in.State.Nodes[n.ID].BeforeEdit != "" && !in.State.Finished
	mode := in.Snapshot.Mode(n)
	if m, ok := mode.Get(); ok {
		out.Mode = &m
	} else {
		out.Unknown = mode.Cause()
	}
	if v, ok := in.Snapshot.Running[n.ID].Get(); ok {
		out.Running = &v
	}
	if api, _ := in.Snapshot.API[n.ID].Get(); in.Config.Journey() {
		out.Kafka = api.Series
	}
	canary, _ := in.Snapshot.CanaryStats.Get()
	out.CanaryLatencyMS = float64(canary.Latency[n.ID].Microseconds()) / 1000
	out.Registered = registered(&in.Snapshot, n)
	leader, hasLeader := in.leader.Get()
	if hasLeader {
		out.Lag = lag(leader, n)
		out.Leader = leader.ID == n.ID
	}
	if h, ok := in.Snapshot.Holder.Get(); ok && h.Present && !h.KRaft() && h.ID == n.ID {
		out.Leader = true
	}
	if r := replicas[n.ID]; n.Role == cluster.Broker && replicas != nil {
		out.Replicas, out.ISRFull = &r, new(r.InSync == r.Total)
	}
	return out
}

// wanted is the mode the open or next unfinished step of the plan gives the
// node, else the mode it has by its file.
func wanted(in *Input, n cluster.Node) *cluster.Mode {
	if run := in.State.Run; run != nil {
		var mode *cluster.Mode
		for i := range run.Plan.Steps { // for each node: a thousand steps are not copied a thousand times
			if st := &run.Plan.Steps[i]; st.Mode != "" && slices.Contains(st.Batch, n.ID) {
				if mode = new(st.Mode); run.Done[st.ID].IsZero() {
					break
				}
			}
		}
		if mode != nil {
			return mode
		}
	}
	if f, ok := in.Snapshot.Files[n.ID].Get(); ok && f.Mode != "" {
		return &f.Mode
	}
	return nil
}

// registered: in /brokers/ids or in the metadata log; nil when neither is known.
func registered(s *facts.Snapshot, n cluster.Node) *bool {
	yes, no := true, false
	regs, zkKnown := s.Registered.Get()
	l, logKnown := s.Log.Get()
	if n.Role == cluster.Controller {
		if !logKnown {
			return nil
		}
		if _, ok := l.Image.Controllers[n.ID]; ok {
			return &yes
		}
		return &no
	}
	if zkKnown && slices.ContainsFunc(regs, func(r facts.Registration) bool { return r.ID == n.ID }) {
		return &yes
	}
	if b, ok := l.Image.Brokers[n.ID]; logKnown && ok && !b.Fenced {
		return &yes
	}
	if zkKnown {
		return &no
	}
	return nil
}

func lag(leader facts.LeaderView, n cluster.Node) *int64 {
	for _, list := range [][]facts.Replica{leader.Voters, leader.Observers} {
		for _, r := range list {
			if r.ID == n.ID {
				behind := max(leader.HighWatermark-r.LogEndOffset, 0)
				return &behind
			}
		}
	}
	return nil
}

// replicasOf counts the replicas of each broker; nil when the partitions are unknown.
func replicasOf(s *facts.Snapshot) map[int32]Replicas {
	partitions, ok := s.Partitions().Get()
	if !ok {
		return nil
	}
	out := map[int32]Replicas{}
	for _, p := range partitions {
		behind := p.OutOfSync()
		for _, id := range p.Replicas {
			r := out[id]
			if r.Total++; !slices.Contains(behind, id) {
				r.InSync++
			}
			out[id] = r
		}
	}
	return out
}

func soakOf(in Input) *Soak {
	k := in.State.Soak
	if k == nil {
		return nil
	}
	out := &Soak{Phase: k.Phase, RequiredSeconds: k.Required.Seconds(), ElapsedSeconds: max(k.Elapsed, in.Clock.Elapsed).Seconds()}
	if in.Clock.RestartedBecause != "" {
		out.RestartedBecause, out.ResetBy = &in.Clock.RestartedBecause, in.Clock.ResetBy
		out.ElapsedSeconds = in.Clock.Elapsed.Seconds()
	}
	if in.Clock.PausedBecause != "" {
		out.PausedBecause, out.PausedBy = &in.Clock.PausedBecause, in.Clock.PausedBy
	}
	return out
}

func drillOf(in Input) *Drill {
	if len(in.State.Drills) == 0 && in.State.Soak == nil {
		return nil
	}
	out := &Drill{Verdict: "pending", Runs: []facts.Drill{}}
	failed := false
	for _, d := range in.State.Drills {
		out.Runs = append(out.Runs, d.Shown())
		failed = failed || !d.Passed && !d.Baseline
	}
	passed := in.State.PassedDrills(in.Config.Drill.Counted(cluster.DualWrite))
	missing := slices.ContainsFunc(in.Config.Drill.Kinds, func(k string) bool { return !slices.Contains(passed, k) })
	switch {
	case !missing && len(passed) > 0:
		out.Verdict = "pass"
	case failed:
		out.Verdict = "fail"
	}
	return out
}

// revertOf says what going back would take from what the facts show now.
func revertOf(in Input) Revert {
	var r Revert
	if in.State.Phase == "" || !in.Seen {
		r.Why = "the phase is not known yet"
		return r
	}
	var why []string
	unknown := false
	for _, to := range []cluster.Phase{cluster.Load, cluster.Initial} {
		c := revert.Choose(in.Snapshot, in.Inventory, to, in.State)
		if c.Refused == "" && len(c.Steps) > 0 {
			r.Possible, r.Targets = true, append(r.Targets, to)
			r.NeedsQuorum = r.NeedsQuorum || c.NeedsQuorum
		} else {
			why, unknown = append(why, c.Refused), c.Unknown
		}
	}
	if in.State.Finished || !r.Possible {
		no := false
		r.Possible, r.Targets, r.Safe, r.Unknown = false, nil, &no, unknown && !in.State.Finished
		// After the end the facts may still show a route, when the quorum cannot be read.
		if r.Why = "the migration is past the point of no return"; len(why) > 0 && !in.State.Finished {
			r.Why = cmp.Or(why[len(why)-1], "the cluster is in ZooKeeper mode, so there is nothing to revert")
		}
		return r
	}
	r.Safe, r.Why = safe(in)
	return r
}

// safe reads the gate that looks for what would make a revert crash.
func safe(in Input) (*bool, string) {
	yes, no := true, false
	if v, ok := in.Judgement.Verdict(gates.WayBack); ok && v.Result == gates.Fail {
		return &no, v.Evidence
	}
	e := epochsOf(in)
	switch {
	case e == nil || e.Margin == nil:
		return nil, "the epoch margin is not known yet"
	case *e.Margin < 0:
		return &yes, fmt.Sprintf("needs one extra step: the epoch margin is %d, so /controller_epoch is raised before /controller is deleted (KAFKA-20488)", *e.Margin)
	default:
		return &yes, fmt.Sprintf("the epoch margin is %d", *e.Margin)
	}
}

func epochsOf(in Input) *Epochs {
	z, ok := in.Snapshot.ZKEpoch.Get()
	if !ok || !z.Present {
		return nil
	}
	out := &Epochs{ZooKeeper: z.Value}
	l, ok := in.Snapshot.Log.Get()
	if !ok {
		return out
	}
	k := int(l.Epoch)
	largest := k
	if topics, ok := in.Snapshot.ZKTopics.Get(); ok {
		for _, t := range topics.Topics {
			for _, p := range t.Partitions {
				if p.HasState {
					largest = max(largest, int(p.ControllerEpoch))
				}
			}
		}
	}
	margin := z.Value + 1 - largest
	out.KRaft, out.Margin = &k, &margin
	return out
}

// canaryOf is the running client's figures added to those of earlier runs.
func canaryOf(in Input) *facts.Felt {
	total := in.State.CanaryTotals()
	c, ok := in.Snapshot.CanaryStats.Get()
	if !ok && len(in.State.Canary) == 0 {
		return nil
	}
	felt := total.Most(c.Client).Shown()
	return &felt
}

// clientStallOf is 0 while records get through.
func clientStallOf(in Input) *float64 {
	c, ok := in.Snapshot.CanaryStats.Get()
	if !ok {
		return nil
	}
	waits := c.Stall.Seconds()
	return &waits
}

func planOf(in Input) (*Plan, *StepView) {
	if run := in.State.Run; run != nil {
		p := outline(run.Plan)
		p.Running, p.Restores = true, p.Restores && in.Config.Roll.Restores()
		if run.Plan.Is(plan.NodeRole) {
			p.Suspends = pendingPhase(in.State)
		}
		var open *StepView
		for _, st := range run.Plan.Steps {
			v := stepView(in.State, st)
			if st.ID == run.Open {
				v.Doing = strings.TrimLeft(doing(in, st), "; ")
				open = &v
			}
			p.Steps = append(p.Steps, v)
		}
		return p, open
	}
	if in.Offer == nil {
		return nil, nil
	}
	return Planned(*in.Offer, !phases.StartsUnattended(in.Config, in.State, *in.Offer)), nil
}

// Planned shows a plan that does not run.
func Planned(p plan.Plan, approval bool) *Plan {
	out := outline(p)
	out.Approval = approval
	for _, st := range p.Steps {
		out.Steps = append(out.Steps, StepView{Step: st, State: "planned", Actions: []Action{}})
	}
	return out
}

// outline is a plan without its steps.
func outline(p plan.Plan) *Plan {
	total, waits := p.Duration()
	return &Plan{Name: p.Called(), Phase: p.Phase, Digest: p.Digest, Revert: p.Revert, Restores: p.Restores, Steps: []StepView{}, BeyondGuide: changes.BeyondGuide(p.Steps),
		ExpectedSeconds: total.Seconds(), Waits: waits, SoakSeconds: p.Limits.Soak.Seconds()}
}

func stepView(s record.State, st plan.Step) StepView {
	v := StepView{Step: st, State: "planned", Opened: stamp(s.Run.OpenedAtOf[st.ID]), Finished: stamp(s.Run.Done[st.ID]), Actions: []Action{}}
	switch {
	case v.Finished != nil:
		v.State = "done"
	case s.Run.Open == st.ID:
		v.State = "running"
	}
	if s.Run.Open != st.ID {
		return v
	}
	for _, a := range st.Actions {
		act := s.Run.Actions[a.ID]
		out := Action{ID: a.ID, State: "planned", Begun: stamp(act.Begun), Ended: stamp(act.Ended)}
		switch {
		case act.AwaitsOutcome():
			out.State = "running"
		case act.Succeeded() && act.Failures > 0: // best effort, so the step continues
			out.State, out.Error = "failed", act.Detail
		case act.Succeeded():
			out.State = "done"
		case act.HasFailed():
			out.State, out.Error = "failed", act.Detail
			v.State = "failed"
		}
		v.Actions = append(v.Actions, out)
	}
	return v
}
