package phases

import (
	"migrator/internal/base/cmdline"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
	"time"
)

// ruleFinished rests, unless migrations.yaml has asked for an upgrade since.
func ruleFinished(s record.State, in Situation, _ time.Time) (Decision, bool) {
	if in.Course.Due {
		return Decision{Verb: Onward}, s.Finished
	}
	return Decision{Verb: Wait, Why: "finished: every broker and controller runs without ZooKeeper"}, s.Finished
}

// ruleDiscardedConfigs stops a broker before it deletes records, and keeps it stopped.
func ruleDiscardedConfigs(s record.State, in Situation, _ time.Time) (Decision, bool) {
	step, open := s.OpenStep()
	if !open {
		return Decision{}, false
	}
	if d, ok := drops(s, step, in); ok {
		return d, true
	}
	blockAsksForStart := s.Blocked != nil && s.Blocked.Ends != ""
	d, stopped := halted(s, step, in)
	return d, stopped && blockAsksForStart
}

// ruleWorkUnderWay precedes blocks, alarms and pauses, so that none of them leaves a node down.
func ruleWorkUnderWay(s record.State, in Situation, now time.Time) (Decision, bool) {
	step, open := s.OpenStep()
	if !open {
		return Decision{}, false
	}
	return actions(s, step, in, now)
}

// ruleBlocked lifts a block, restores a node, or continues the work that can end the block.
func ruleBlocked(s record.State, in Situation, now time.Time) (Decision, bool) {
	if s.Blocked == nil {
		return Decision{}, false
	}
	return whileBlocked(s, in, now), true
}

// ruleUnsafeCluster blocks for an alarm, an unlisted node, an unsupported state, or a broker that no plan restarts.
func ruleUnsafeCluster(s record.State, in Situation, _ time.Time) (Decision, bool) {
	if d, ok := alarm(s, in); ok {
		return d, true
	}
	unlisted := len(in.Located.Unlisted) > 0
	switch {
	case in.Located.Emergency != "" && !unlisted:
		return unsupportedState(in), true
	case s.Section().SpansSteps(): // another broker is no reason to stay without a controller
		return Decision{}, false
	case unlisted:
		return unlistedNode(s, in), true
	}
	return unplannedBroker(s, in)
}

func unsupportedState(in Situation) Decision {
	b := record.Blocked{What: in.Located.Emergency,
		ToDo: "no action runs automatically; check the named nodes, then run " + cmdline.For(in.Migration, "migrator retry").Code()}
	return Decision{Verb: Block, Why: b.What, Blocked: blocking(b, "The cluster is in a state that migrator cannot handle.", b.What)}
}

func unlistedNode(s record.State, in Situation) Decision {
	b := record.Blocked{What: in.Located.Emergency, Ends: ending(s, record.EndsWithPhase)}
	b.ToDo = thenRetry(in, b, "list the node in migrations.yaml and reload the service, or stop and unregister it")
	return Decision{Verb: Block, Why: b.What, Blocked: blocking(b, fault(gates.Inventory), b.What)}
}

// ruleOtherPhase records the observed phase, or reports drift. It does neither while a node plan or
// a broker outside the plans explains the difference.
func ruleOtherPhase(s record.State, in Situation, _ time.Time) (Decision, bool) {
	d, moved := move(s, in)
	if !moved || s.Suspended != nil {
		return Decision{}, false
	}
	_, unplanned := unplannedBroker(s, in)
	return d, !unplanned
}

// ruleNoOpenStep offers a plan, opens the next step, or closes the plan.
func ruleNoOpenStep(s record.State, in Situation, now time.Time) (Decision, bool) {
	switch _, open := s.OpenStep(); {
	case open:
		return Decision{}, false
	case s.HeldForRevert():
		return Decision{Verb: Wait, Why: "a revert needs a second approval"}, true
	case s.Run == nil:
		return rest(s, in), true
	}
	return between(s, in, now), true
}

// ruleOpenStep repeats the step's failed requests, admits its next actions, or waits for its final gates.
func ruleOpenStep(s record.State, in Situation, now time.Time) (Decision, bool) {
	switch step, _ := s.OpenStep(); {
	case len(failedActions(s, step)) > 0:
		return repeatRequests(s, step, in, now), true
	case unfinished(s, step):
		return proceed(s, step, in, now), true
	default:
		return blockAfterRestoration(await(s, step, in, now), s, in), true
	}
}
