package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// divergedAfter is far beyond the lag of dual write, which is asynchronous.
const divergedAfter = 20 * time.Second

// dualWriting says whether ZooKeeper is meant to follow the metadata log now.
func dualWriting(in *Input) (writing, known bool) {
	if in.State.Phase.Index() < cluster.Load.Index() || in.State.Phase == cluster.Finalize || !quorumRequired(in) {
		return false, true
	}
	log, ok := in.Snapshot.Log.Get()
	if !ok {
		return false, false
	}
	if step, stepping := activeStep(in); stepping {
		// After the metadata migration and after a failover, the active controller compares
		// all of ZooKeeper before it writes again, which takes minutes on a large cluster.
		restartsController := slices.ContainsFunc(in.Inventory.Controllers, func(n cluster.Node) bool { return slices.Contains(step.Batch, n.ID) })
		if step.Kind == plan.Copy || drilling(in) || restartsController {
			return false, false
		}
	}
	return log.Image.HasState && log.Image.State == cluster.StateMigration, true
}

// findDualWriteStall makes the version of /migration the subject: a controller that lags
// but still writes changes it, and never outlasts the delay.
func findDualWriteStall(in *Input) ([]subject, bool) {
	if writing, known := dualWriting(in); !writing {
		return nil, known
	}
	znode, ok := in.Snapshot.Migration.Get()
	if !ok {
		return nil, false
	}
	log, _ := in.Snapshot.Log.Get()
	// The high watermark is the offset after the last record.
	if behind, written := znode.Behind(log.HighWatermark); written && behind <= 1 {
		return nil, true
	}
	return []subject{{id: znode.Version}}, true
}

func describeDualWriteStall(in *Input, _ []subject) Condition {
	log, _ := in.Snapshot.Log.Get()
	return Condition{Nodes: []int32{log.Leader}, Headline: fmt.Sprintf("Dual write has stopped on controller %d.", log.Leader),
		Cause:  "metadata changes no longer reach ZooKeeper, so a revert would lose them",
		Action: fmt.Sprintf("Check ZooKeeper and the active controller's server log: `migrator logs %s --node %d`.", in.Name, log.Leader)}
}

func findDivergence(in *Input) ([]subject, bool) {
	if writing, known := dualWriting(in); !writing {
		return nil, known
	}
	var out []subject
	for _, d := range in.memory.LastingDifferences(divergedAfter) {
		if !slices.ContainsFunc(in.State.Accepted, func(a gates.Acceptance) bool { return a.Gate == gates.Parity && slices.Contains(a.Subjects, d) }) {
			out = append(out, subject{name: d})
		}
	}
	return out, true
}

func describeDivergence(in *Input, subjects []subject) Condition {
	return Condition{Headline: "ZooKeeper and the KRaft metadata log have diverged.", Cause: humanize.Sample([]string{clip(subjects[0].name)}, len(subjects)),
		Action: "Do not revert or finalize. List the differences with `migrator compare " + in.Name + "`."}
}

// Subjects of a safety alarm that are not gates.
const (
	lostRecords     = "lost records"
	impossibleState = "impossible state"
)

func findSafetyAlarms(in *Input) ([]subject, bool) {
	if in.State.Finished {
		return nil, true // files and nodes are the operator's again
	}
	var out []subject
	if c, ok := in.Snapshot.CanaryStats.Get(); ok && in.CanaryRunning && c.Lost+c.Violations > 0 {
		out = append(out, subject{name: lostRecords})
	}
	if in.Located.Emergency != "" {
		out = append(out, subject{name: impossibleState})
	}
	var failing []string
	for _, v := range phases.FailingAlarms(in.State, in.Judgement) {
		failing = append(failing, v.Gate)
	}
	// A block is lifted only when its gate passes, so it outlasts a gate that reads unknown.
	if b := in.State.Blocked; b != nil && slices.Contains(phases.Alarms(), b.Gate) && !slices.Contains(failing, b.Gate) {
		failing = append(failing, b.Gate)
	}
	for _, gate := range failing {
		// Before the first roll, this gate also fails for a broker that is merely down.
		if gate != gates.Inventory || in.State.Phase != cluster.Initial {
			out = append(out, subject{name: gate})
		}
	}
	return out, true
}

func describeSafetyAlarms(in *Input, subjects []subject) Condition {
	switch name := subjects[0].name; name {
	case lostRecords:
		c, _ := in.Snapshot.CanaryStats.Get()
		lost := Condition{Headline: "Acknowledged records were lost.", Cause: fmt.Sprintf("the canary cannot read back %d of its records", c.Lost),
			Action: "Do not approve another plan. Check the server logs for unclean leader elections and log truncation."}
		if i := slices.IndexFunc(c.ProbeStates, func(p facts.ProbeState) bool { return p.Violation != "" }); i >= 0 && c.Lost == 0 {
			lost.Headline, lost.Cause = "A guarantee of "+c.ProbeStates[i].Name+" was violated.", clip(c.ProbeStates[i].Violation)
		}
		return lost
	case impossibleState:
		return Condition{Headline: "The cluster is in a state that migrator cannot handle.", Cause: clip(in.Located.Emergency),
			Action: "Do not restart nodes. Check the named nodes, then run `migrator retry " + in.Name + "`."}
	default:
		v, _ := in.Judgement.Verdict(name)
		if b := in.State.Blocked; v.Result != gates.Fail && b != nil {
			v.Evidence, v.ToDo = cmp.Or(b.Why, b.What), b.ToDo
		}
		c := Cause{Headline: faultOf(name), Why: clip(v.Plain()), ToDo: v.ToDo}.namingEdits(*in, name).withImperative()
		return Condition{Headline: c.Headline, Cause: c.Why, Action: c.ToDo, Nodes: c.Nodes}
	}
}

func findSlowStep(in *Input) ([]subject, bool) {
	step, stepping := activeStep(in)
	manual := step.Untimed() || slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.Manual }) || in.Asked != nil
	if !stepping || manual || step.Kind == plan.SoakBegin || step.Kind == plan.SoakEnd {
		return nil, true
	}
	_, _, slow := tooLong(*in, step)
	return when(slow)
}

func describeSlowStep(in *Input, _ []subject) Condition {
	step, _ := in.State.OpenStep()
	spent, usual, _ := tooLong(*in, step)
	c := Condition{Nodes: step.Batch, Headline: "The step " + step.ID + " is taking longer than usual.",
		Cause: fmt.Sprintf("it has run for %s; %s was expected", long(spent), long(usual)), Action: "Check what it waits for: `migrator status " + in.Name + " --all`."}
	if step.Kind == plan.Roll && len(step.Batch) > 0 {
		c.Headline = "The restart of " + nodeList(*in, step.Batch) + " is taking longer than usual."
		c.Action = fmt.Sprintf("Check the server log: `migrator logs %s --node %d`.", in.Name, step.Batch[0])
	}
	if backlog, shrinking := describeCatchUp(*in); shrinking {
		c.Cause, c.Action = "replicas are catching up,"+backlog, "Wait. The step does not time out while the backlog shrinks."
	}
	return c
}

func findStalledSoak(in *Input) ([]subject, bool) {
	stalled, soaking := in.Clock.Stands(in.State, in.Now)
	return when(soaking && stalled)
}

func describeStalledSoak(in *Input, _ []subject) Condition {
	return Condition{Headline: "The soak clock has stopped.", Cause: clip(gates.Explain(cmp.Or(in.Clock.PausedBecause, in.Clock.RestartedBecause))),
		Action: "Fix the gates that `migrator status " + in.Name + " --all` lists. The soak then continues automatically."}
}
