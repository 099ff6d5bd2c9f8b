package status

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// divergedAfter is far beyond the lag of dual write, which is asynchronous.
const divergedAfter = 20 * time.Second

// dualWriting reports whether ZooKeeper is currently expected to follow the metadata log.
func dualWriting(in *Input) (writing, known bool) {
	if in.State.Phase.Index() < cluster.Load.Index() || in.State.Phase == cluster.Finalize || !quorumRequired(in) {
		return false, true
	}
	log, ok := in.Snapshot.Log.Get()
	if !ok {
		return false, false
	}
	if in.Judgement.Sync.Running() {
		return false, false
	}
	if step, stepping := activeStep(in); stepping && in.Judgement.Sync.State != gates.SyncStalled {
		// These steps change the active controller on purpose.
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
	if in.Judgement.Sync.State == gates.SyncStalled {
		return when(true)
	}
	znode, ok := in.Snapshot.Migration.Get()
	if outdated := in.Snapshot.Log.Begun().Sub(in.Snapshot.Migration.Begun()) > raiseAfter/2; !ok || outdated { // an old read always looks stalled
		return nil, false
	}
	log, _ := in.Snapshot.Log.Get()
	// The high watermark is the offset after the last record.
	if behind, written := znode.Behind(log.HighWatermark); written && behind <= 1 {
		return nil, true
	}
	return []subject{{id: znode.Version}}, true
}

func describeDualWriteStall(in *Input, _ []subject) Problem {
	log, _ := in.Snapshot.Log.Get()
	action := "Check ZooKeeper and the active controller's server log: %s."
	if len(gates.MissingStates(in.Snapshot, in.Judgement.Sync)) > 0 {
		action += " ZooKeeper lacks the state of a new partition. " + gates.MissingStateAction
	} else if in.Judgement.Sync.State == gates.SyncStalled {
		action += " Its full sync makes no progress, or elections keep interrupting it. If ZooKeeper is only slow, raise gates.sync_stall_timeout."
	}
	p := Problem{Nodes: []int32{log.Leader}, Headline: fmt.Sprintf("Dual write has stopped on controller %d.", log.Leader),
		Cause: "metadata changes are kept in KRaft but no longer reach ZooKeeper, which needs them for a revert", Gates: gates.DualWriteLag.Gates()}.
		running(action, logsAct(in, log.Leader))
	// Kafka 3.9 rereads the version of /migration only after an election.
	if writable, _ := in.Snapshot.Writable.Get(); writable && mayFailOver(in) {
		p.Action += fmt.Sprintf(" If it repeats “%s” and no controller from an earlier attempt is running, restart controller %d.", staleMigrationVersion, log.Leader)
		if in.Judgement.Sync.State != gates.SyncStalled { // a sync usually stalls for a cause that outlasts a failover
			return p.offeringRestart(in, log.Leader)
		}
	}
	return p
}

// staleMigrationVersion is from Kafka's log, after the response to a ZooKeeper write was lost.
const staleMigrationVersion = "KRaft Migration ZNode failed"

// mayFailOver reports whether a restart of the active controller keeps the majority (a sole
// controller has none to keep) and cannot finalize the migration, as the election of a controller
// without the migration flag would.
func mayFailOver(in *Input) bool {
	leader, known := in.leader.Get()
	if !known || in.State.Finalizing() || slices.ContainsFunc(leader.Voters, func(r facts.Replica) bool { return !gates.HealthyVoter(leader, r) }) {
		return false
	}
	return len(in.Inventory.Controllers) != 2 && !slices.ContainsFunc(in.Inventory.Controllers, func(n cluster.Node) bool {
		api, _ := in.Snapshot.API[n.ID].Get()
		_, edited := in.changedFile(n.ID)
		return !api.ZkMigrationReady || edited || !in.Snapshot.Files[n.ID].Known()
	})
}

func findDivergence(in *Input) ([]subject, bool) {
	if writing, known := dualWriting(in); !writing {
		return nil, known
	}
	return unaccepted(in, in.Monitor.differences), true
}

// directChanges are shown at once, because the next approval may lead to a failover.
func directChanges(in *Input) []subject {
	if writing, _ := dualWriting(in); !writing {
		return nil
	}
	return unaccepted(in, in.Monitor.resync.Direct)
}

func unaccepted(in *Input, differences []string) (out []subject) {
	for _, d := range differences {
		if !slices.ContainsFunc(in.State.Accepted, func(a gates.Acceptance) bool { return a.Gate == gates.Parity && slices.Contains(a.Subjects, d) }) {
			out = append(out, subject{name: d})
		}
	}
	return out
}

func describeDivergence(in *Input, subjects []subject) Problem {
	return Problem{Headline: "ZooKeeper and the KRaft metadata log have diverged.", Cause: humanize.Sample([]string{truncateReason(subjects[0].name)}, len(subjects)),
		Gates: gates.Divergence.Gates()}.aboutDifferences(in)
}

// diverged reports that the gate parity fails for more than stale quotas.
func diverged(in *Input) bool {
	v, _ := in.Judgement.Verdict(gates.Parity)
	return v.Result == gates.Fail && !v.Harmless
}

func (p Problem) aboutDifferences(in *Input) Problem {
	warning := "Do not revert or finalize. "
	if in.reverts() {
		warning = "Nothing is lost meanwhile: the revert waits before it stops the controllers. "
	} else if len(in.Monitor.resync.StaleQuotas) > 0 {
		warning = ""
	}
	if len(in.Monitor.resync.Direct) > 0 {
		warning += "Do not restart the active controller: a failover discards what only ZooKeeper has. "
	}
	if len(in.Monitor.resync.Configs) > 0 {
		p.needsOperator = true
		return p.running(warning+"Apply the configs through the brokers with %s.", repairAct(in))
	}
	if repair, offered := p.running(warning+"%s lists the differences.", compareAct(in)).offeringResync(in); offered {
		return repair
	}
	return p.running(warning+"List the differences with %s, and apply the remedy that it prints.", compareAct(in))
}

// Subjects of a safety alarm that are not gates.
const (
	lostRecords     = "lost records"
	impossibleState = "impossible state"
	flagPending     = "pending migration flag"
)

func findSafetyAlarms(in *Input) ([]subject, bool) {
	if in.State.Finished {
		return nil, true // files and nodes are the operator's again
	}
	var out []subject
	if c := canaryOf(*in); c != nil && (in.CanaryRunning || in.State.CanaryTopic) && c.Lost+c.Violations > 0 {
		out = append(out, subject{name: lostRecords})
	}
	canWait := unlistedCanWait(in)
	if in.Located.Emergency != "" && !(canWait && len(in.Located.Unlisted) > 0) {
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
		// Before the first roll, a broker that is merely down is no alarm.
		if !gates.ProfileOf(gate).Has(gates.FailsWithNode) || in.State.Phase != cluster.Initial && !canWait {
			out = append(out, subject{name: gate})
		}
	}
	if len(awaitingFlag(in)) > 0 {
		out = append(out, subject{name: flagPending})
	}
	return out, true
}

func describeSafetyAlarms(in *Input, subjects []subject) Problem {
	switch name := subjects[0].name; name {
	case lostRecords:
		c, _ := in.Snapshot.CanaryStats.Get()
		c.Lost = canaryOf(*in).Lost
		lost := Problem{Headline: "Acknowledged records were lost.", Cause: fmt.Sprintf("the canary cannot read back %d of its records", c.Lost),
			Action: "Do not approve another plan. Check the server logs for unclean leader elections and log truncation."}
		if i := slices.IndexFunc(c.ProbeStates, func(p facts.ProbeState) bool { return p.Violation != "" }); i >= 0 && c.Lost == 0 {
			lost.Headline, lost.Cause = "A guarantee of "+c.ProbeStates[i].Name+" was violated.", truncateReason(c.ProbeStates[i].Violation)
		}
		return lost
	case flagPending:
		return describeAwaitingFlag(in)
	case impossibleState:
		action := "Do not restart nodes. Check the named nodes, then run " + cmdline.For(in.Name, "migrator retry").Code() + "."
		if in.Snapshot.Ended() && len(in.Located.Unlisted) == 0 {
			action = "Keep the controllers running. Move the remaining brokers to KRaft mode by hand, one at a time, then run " + cmdline.For(in.Name, "migrator retry").Code() + "."
		}
		return Problem{Headline: "The cluster is in a state that migrator cannot handle.", Cause: truncateReason(in.Located.Emergency), Action: action}
	default:
		v, _ := in.Judgement.Verdict(name)
		if v.Result != gates.Fail && in.State.Blocked != nil {
			return recordedBlock(in)
		}
		return gateProblem(in, v.Verdict)
	}
}

// furtherAlarms lists the failing alarms that neither the condition nor the block describes.
func furtherAlarms(in *Input, found []Problem) (out []Problem) {
	i := slices.IndexFunc(found, func(p Problem) bool { return p.ID == SafetyAlarm && !p.Recovering })
	if i < 0 {
		return nil
	}
	described := append(gates.With(gates.FailsWithNode), found[i].Gates...)
	if b := in.State.Blocked; b != nil {
		described = append(described, b.Gate)
	}
	for _, v := range phases.FailingAlarms(in.State, in.Judgement) {
		if !slices.Contains(described, v.Gate) {
			p := gateProblem(in, v.Verdict)
			p.ID, p.Severity, p.rank = ConditionID(v.Gate), SeverityCritical, urgent
			out = append(out, p)
		}
	}
	return out
}

func findSlowStep(in *Input) ([]subject, bool) {
	step, stepping := activeStep(in)
	manual := step.Untimed() || slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.Manual }) || in.Asked != nil
	if !stepping || manual || step.Kind.Soaks() {
		return nil, true
	}
	_, _, slow := checkSlowStep(*in, step)
	return when(slow)
}

// slowRestart includes a manual restart, which is shown but raises no alert.
func slowRestart(in *Input) []subject {
	step, stepping := activeStep(in)
	_, _, slow := checkSlowStep(*in, step)
	return clusterIf(stepping && slow && (step.Kind == plan.Roll || step.Kind == plan.FlagBack))
}

func describeSlowStep(in *Input, _ []subject) Problem {
	step, _ := in.State.OpenStep()
	spent, usual, _ := checkSlowStep(*in, step)
	p := Problem{Nodes: step.Batch, Headline: "The step " + step.ID + " is taking longer than usual.", Cause: fmt.Sprintf("it has run for %s; %s was expected", formatDuration(spent), formatDuration(usual))}
	if try, failed := phases.RepeatedRequest(in.State); failed {
		p.Cause += ". migrator is repeating a request that has failed: " + truncateReason(try.Detail)
	}
	if len(slowRestart(in)) == 0 {
		return p.running("Check what it waits for: %s.", gatesAct(in))
	}
	p.Headline = fmt.Sprintf("%s taking longer than usual to restart: %s instead of %s.", nodesAre(in, step.Batch), formatDuration(spent), formatDuration(usual))
	p.Cause = waitingFor(*in)
	if ids := stillStopping(*in, step); len(ids) > 0 {
		p.Headline = fmt.Sprintf("%s %s not stopped after %s.", humanize.Capitalize(nodeList(*in, ids)), humanize.Plural(len(ids), "has", "have"), formatDuration(spent))
		p.Nodes, p.Cause, p.Gates, p.rank = ids, "the process has not been seen to exit since the stop command", step.Done, urgent
	}
	return p.running("Check the server log: %s.", logsAct(in, p.Nodes[0]))
}
