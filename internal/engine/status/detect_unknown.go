package status

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// overdueUnknowns are the gates that the migration has been waiting for in vain.
func overdueUnknowns(in *Input) (out []subject) {
	step, _ := in.State.OpenStep()
	idle := in.State.Finished || in.Decision.Verb == phases.Ask
	if idle || delayedBySync(in) || step.Kind == plan.SoakEnd { // a stalled soak has its own warning
		return nil
	}
	for _, v := range in.Judgement.Verdicts {
		holds := func(key string) bool {
			return key != phases.RevertSet && (key != phases.WatchSet || slices.Contains(in.Decision.Awaits, key) || in.State.Run != nil && in.State.Run.Open == "")
		}
		unreadable := v.Result == gates.Unknown && v.WaitsFor == "" && len(v.Blocks) > 0 && slices.ContainsFunc(v.Sets, holds)
		if !unreadable || in.Now.Sub(polledSince(in, v)) < v.UnknownLimit() {
			continue
		}
		// A restart hides its nodes, and is reported if it is slow. A step without a time limit is not.
		expected := underWay(in, v) && (!step.Untimed() || v.Unread == "")
		if !later(in, v) && !expected {
			out = append(out, subject{name: v.Gate})
		}
	}
	return out
}

// findUnobserved raises no second alert for a fault that has one, and that hides the facts.
func findUnobserved(in *Input) reading {
	explained := in.State.Blocked != nil || in.Monitor.lasting(in.Snapshot.Begun, func(k *kind) bool {
		return k.severity == SeverityCritical || ofKinds(NodeDown, StepSlow)(k)
	})
	return when(len(overdueUnknowns(in)) > 0).while(!explained)
}

func describeUnobserved(in *Input, _ []subject) Problem {
	v, _ := in.Judgement.Verdict(overdueUnknowns(in)[0].name)
	p := unknownGate(in, v.Verdict)
	p.causeID, p.Since, p.Headline = string(Unobserved), v.Since, "The migration is waiting for data that migrator cannot read."
	return p
}

// polledSince leaves out a pause for the gates whose facts are read only for a step that can start.
func polledSince(in *Input, v gates.Judged) time.Time {
	switch {
	case !v.Profile().Has(gates.ReadOnDemand):
		return v.Since
	case phases.Paused(in.State):
		return in.Now
	default:
		return phases.Latest(v.Since, in.State.UnpausedAt)
	}
}

func unknownGate(in *Input, v gates.Verdict) Problem {
	if advice := v.Profile().WhenUnknown; advice != "" {
		return Problem{Gates: []string{v.Gate}, Cause: v.Reason().Summary, Action: advice}
	}
	s, znode := &in.Snapshot, "ZooKeeper, where it reads "+sanitize.Line(v.Unread)
	targets := map[string]string{
		s.ClusterID.Source(): znode, s.Holder.Source(): znode, s.Migration.Source(): znode, s.Registered.Source(): znode,
		s.Metadata.Source(): "the brokers", s.MinISR.Source(): "the brokers", s.Reassigning.Source(): "the brokers",
		s.CanaryStats.Source(): "the topic " + in.Config.Canary.Topic,
	}
	target := cmp.Or(targets[v.Unread], "this source: "+sanitize.Line(v.Unread))
	if len(v.Machines) > 0 {
		target = humanize.Plural(len(v.Machines), "the host of ", "the hosts of ") + nodeList(*in, v.Machines)
	}
	action := "Check migrator's connection and permissions for " + target + "."
	if v.Unread == "" && len(v.Machines) == 0 { // the cause can also be data that was read, but is invalid
		action = "Fix what the cause names: the data itself, or migrator's access to it."
	}
	return Problem{Nodes: v.Machines, Gates: []string{v.Gate}, Cause: humanize.Sentences(v.Reason().Summary, canaryWrites(in)),
		Action: action, Command: gatesAct(in)}
}
