package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/lists"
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
	s, recorded := &in.Snapshot, in.State.Nodes[n.ID]
	mode, holder := s.Mode(n), orZero(s.Holder)
	leader, hasLeader := in.leader.Get()
	out := Node{ID: n.ID, Role: n.Role, Host: n.Host, Rack: n.Rack, Registered: registered(s, n), Lag: lag(leader, n),
		Mode: pointerIf(mode.Get()), Unknown: mode.Cause(), WantedMode: wanted(in, n), Running: pointerIf(s.Running[n.ID].Get()),
		Kafka: textIf(in.Config.Journey(), orZero(s.API[n.ID]).Series), LastRestart: stamp(recorded.Restarted),
		Restore: textIf(in.fileChanged(n.ID), fileAt(in.Name, recorded.File)), RestartPending: in.restartPending(n.ID),
		Idle: !watched(in, n) && !stuck(in, n), CanaryLatencyMS: float64(orZero(s.CanaryStats).Latency[n.ID].Microseconds()) / 1000}
	holdsZnode := holder.Present && !holder.KRaft() && holder.ID == n.ID
	out.Leader = hasLeader && leader.ID == n.ID || holdsZnode
	if slices.Contains(in.Inventory.Lost, n) {
		out.Lost, out.Absent = true, recorded.Absent
	}
	if r := replicas[n.ID]; n.Role == cluster.Broker && replicas != nil {
		out.Replicas, out.ISRFull = &r, new(r.InSync == r.Total)
	}
	return out
}

// wanted is the mode the open or next unfinished step of the plan gives the
// node, else the mode it has by its file.
func wanted(in *Input, n cluster.Node) *cluster.Mode {
	run, mode := cmp.Or(in.State.Run, &record.Run{}), fileMode(in, n.ID)
	for i := range run.Plan.Steps { // for each node: a thousand steps are not copied a thousand times
		if st := &run.Plan.Steps[i]; st.Mode != "" && slices.Contains(st.Batch, n.ID) {
			if mode = st.Mode; run.Done[st.ID].IsZero() {
				break
			}
		}
	}
	return optional(mode)
}

// registered: in /brokers/ids or in the metadata log; nil when neither is known.
func registered(s *facts.Snapshot, n cluster.Node) *bool {
	log, logKnown := s.Log.Get()
	if n.Role == cluster.Controller {
		_, listed := log.Image.Controllers[n.ID]
		return pointerIf(listed, logKnown)
	}
	b, inLog := log.Image.Brokers[n.ID]
	found := inLog && !b.Fenced || slices.ContainsFunc(orZero(s.Registered), func(r facts.Registration) bool { return r.ID == n.ID })
	return pointerIf(found, found || s.Registered.Known())
}

func lag(leader facts.LeaderView, n cluster.Node) *int64 {
	ofNode := func(r facts.Replica) bool { return r.ID == n.ID }
	r, ok := lists.Find(leader.Voters, ofNode)
	if !ok {
		r, ok = lists.Find(leader.Observers, ofNode)
	}
	return pointerIf(max(leader.HighWatermark-r.LogEndOffset, 0), ok)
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
	k, c := in.State.Soak, in.Clock
	if k == nil {
		return nil
	}
	out := &Soak{Phase: k.Phase, RequiredSeconds: k.Required.Seconds(), ElapsedSeconds: max(k.Elapsed, c.Elapsed).Seconds(),
		RestartedBecause: optional(c.RestartedBecause), PausedBecause: optional(c.PausedBecause)}
	if out.RestartedBecause != nil {
		out.ResetBy, out.ElapsedSeconds = c.ResetBy, c.Elapsed.Seconds()
	}
	if out.PausedBecause != nil {
		out.PausedBy = c.PausedBy
	}
	return out
}

func drillOf(in Input) *Drill {
	runs, passed := in.State.Drills, in.State.PassedDrills(in.Config.Drill.Counted(cluster.DualWrite))
	out := Drill{Verdict: "pending", Runs: append([]facts.Drill{}, lists.Map(runs, facts.Drill.Shown)...)}
	switch {
	case len(passed) > 0 && len(lists.Without(in.Config.Drill.Kinds, passed)) == 0:
		out.Verdict = "pass"
	case slices.ContainsFunc(runs, func(d facts.Drill) bool { return !d.Passed && !d.Baseline }):
		out.Verdict = "fail"
	}
	return pointerIf(out, len(runs) > 0 || in.State.Soak != nil)
}

// revertOf says what going back would take from what the facts show now.
func revertOf(in Input) Revert {
	switch {
	case in.State.Phase == "" || !in.Seen:
		return Revert{Why: "the phase is not known yet"}
	case in.State.Finished: // the facts may still show a route, when the quorum cannot be read
		return Revert{Safe: new(false), Why: "the migration is past the point of no return"}
	}
	var r Revert
	var last revert.Choice
	for _, to := range []cluster.Phase{cluster.Load, cluster.Initial} {
		if last = revert.Choose(in.Snapshot, in.Inventory, to, in.State); last.Refused == "" && len(last.Steps) > 0 {
			r.Possible, r.Targets, r.NeedsQuorum = true, append(r.Targets, to), r.NeedsQuorum || last.NeedsQuorum
		}
	}
	if !r.Possible {
		why := cmp.Or(last.Refused, "the cluster is in ZooKeeper mode, so there is nothing to revert")
		return Revert{Safe: new(false), Unknown: last.Unknown, Why: why}
	}
	r.Safe, r.Why = safe(in)
	return r
}

// safe reads the gate that looks for what would make a revert crash.
func safe(in Input) (*bool, string) {
	v, _ := in.Judgement.Verdict(gates.WayBack)
	switch margin := cmp.Or(epochsOf(in), &Epochs{}).Margin; {
	case v.Result == gates.Fail:
		return new(false), v.Evidence
	case margin == nil:
		return nil, "the epoch margin is not known yet"
	case *margin < 0:
		return new(true), fmt.Sprintf("needs one extra step: the epoch margin is %d, so /controller_epoch is raised before /controller is deleted (KAFKA-20488)", *margin)
	default:
		return new(true), fmt.Sprintf("the epoch margin is %d", *margin)
	}
}

func epochsOf(in Input) *Epochs {
	zk := orZero(in.Snapshot.ZKEpoch)
	log, known := in.Snapshot.Log.Get()
	largest := int(log.Epoch)
	for _, t := range orZero(in.Snapshot.ZKTopics).Topics {
		for _, p := range t.Partitions {
			if p.HasState {
				largest = max(largest, int(p.ControllerEpoch))
			}
		}
	}
	return pointerIf(Epochs{zk.Value, pointerIf(int(log.Epoch), known), pointerIf(zk.Value+1-largest, known)}, zk.Present)
}

// canaryOf is the running client's figures added to those of earlier runs.
func canaryOf(in Input) *facts.Felt {
	c, ok := in.Snapshot.CanaryStats.Get()
	return pointerIf(in.State.CanaryTotals().Most(c.Client).Shown(), ok || len(in.State.Canary) > 0)
}

// clientStallOf is 0 while records get through.
func clientStallOf(in Input) *float64 {
	c, ok := in.Snapshot.CanaryStats.Get()
	return pointerIf(c.Stall.Seconds(), ok)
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
	out.Steps = append(out.Steps, lists.Map(p.Steps, func(st plan.Step) StepView {
		return StepView{Step: st, State: "planned", Actions: []Action{}}
	})...)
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
	if s.Run.Open != st.ID {
		v.State = cmp.Or(textIf(v.Finished != nil, "done"), v.State)
		return v
	}
	v.State = "running"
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
