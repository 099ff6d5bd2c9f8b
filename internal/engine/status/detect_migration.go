package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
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
	log, read := in.Snapshot.Log.Get()
	step, stepping := activeStep(in)
	// These steps change the active controller on purpose.
	failsOver := step.Kind == plan.Copy || drilling(in) || anyController(in, step.Batch)
	switch {
	case in.State.Phase.Index() < cluster.Load.Index(), in.State.Phase == cluster.Finalize, !quorumRequired(in):
		return false, true
	case !read, in.Judgement.Sync.Running(), stepping && failsOver && in.Judgement.Sync.State != gates.SyncStalled:
		return false, false
	default:
		return log.Image.HasState && log.Image.State == cluster.StateMigration, true
	}
}

// findDualWriteStall makes the version of /migration the subject: a controller that lags
// but still writes changes it, and never outlasts the delay.
func findDualWriteStall(in *Input) reading {
	if in.Judgement.Sync.State == gates.SyncStalled {
		return when(true).duringDualWrite(in)
	}
	znode, ok := in.Snapshot.Migration.Get()
	outdated := in.Snapshot.Log.Begun().Sub(in.Snapshot.Migration.Begun()) > raiseAfter/2 // an old read always looks stalled
	r := reading{unknown: !ok || outdated}
	// The high watermark is the offset after the last record.
	if behind, written := znode.Behind(orZero(in.Snapshot.Log).HighWatermark); !written || behind > 1 {
		r.affected = []subject{{id: znode.Version}}
	}
	return r.duringDualWrite(in)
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
		return !api.ZkMigrationReady || in.fileChanged(n.ID) || !in.Snapshot.Files[n.ID].Known()
	})
}

// findDivergence leaves the accepted differences to the problem of their gate.
func findDivergence(in *Input) reading {
	all := in.Monitor.differences
	return reading{affected: unaccepted(in, all), untracked: len(all) > 0}.duringDualWrite(in)
}

// directChanges are shown at once, because the next approval may lead to a failover.
func directChanges(in *Input) []subject {
	return reading{affected: unaccepted(in, in.Monitor.resync.Direct)}.duringDualWrite(in).affected
}

func unaccepted(in *Input, differences []string) []subject {
	overrides := lists.Filter(in.State.Accepted, func(a gates.Acceptance) bool { return a.Gate == gates.Parity })
	return namedSubjects(lists.Without(differences, lists.FlatMap(overrides, func(a gates.Acceptance) []string { return a.Subjects })))
}

func describeDivergence(in *Input, subjects []subject) Problem {
	p := Problem{Headline: "ZooKeeper and the KRaft metadata log have diverged.", Gates: gates.Divergence.Gates(),
		Cause: humanize.Sample([]string{truncateReason(subjects[0].name)}, len(subjects))}
	if len(in.Monitor.differences) > 0 { // they are reported only after that time
		p.Since = in.Now.Add(-divergedAfter)
	}
	if len(in.Monitor.resync.Direct) > 0 { // a failover would discard them
		p.revert, p.traits = obstacle{availability: RevertUnsafe, note: "ZooKeeper has changes that the metadata log lacks"}, forbidsStops
	}
	return p.aboutDifferences(in)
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

func findSafetyAlarms(in *Input) reading {
	canary, canWait := cmp.Or(canaryOf(*in), &facts.Felt{}), unlistedCanWait(in)
	failing := gateNames(phases.FailingAlarms(in.State, in.Judgement))
	// A block is lifted only when its gate passes, so it outlasts a gate that reads unknown.
	if b := in.State.Blocked; b != nil && slices.Contains(phases.Alarms(), b.Gate) {
		failing = append(failing, b.Gate)
	}
	if in.State.Phase == cluster.Initial || canWait { // before the first roll, a broker that is merely down is no alarm
		failing = lists.Without(failing, gates.With(gates.FailsWithNode))
	}
	names := slices.Concat([]string{
		textIf((in.CanaryRunning || in.State.CanaryTopic) && canary.Lost+canary.Violations > 0, lostRecords),
		textIf(in.Located.Emergency != "" && !(canWait && len(in.Located.Unlisted) > 0), impossibleState),
	}, failing, []string{textIf(len(awaitingFlag(in)) > 0, flagPending)})
	return reading{affected: namedSubjects(lists.Distinct(names))}.while(!in.State.Finished) // files and nodes are the operator's again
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
		p := gateProblem(in, v.Verdict)
		if slices.Contains(p.Gates, gates.NoKRaftBroker) {
			p.harm = gates.DataLoss
		}
		return p
	}
}

// furtherAlarms lists the failing alarms that neither the condition nor the block describes.
func furtherAlarms(in *Input, found []Problem) []Problem {
	alarm, ok := lists.Find(found, current(SafetyAlarm))
	described := slices.Concat(gates.With(gates.FailsWithNode), alarm.Gates, []string{in.block().Gate})
	further := lists.Filter(phases.FailingAlarms(in.State, in.Judgement), func(v gates.Judged) bool {
		return ok && !slices.Contains(described, v.Gate)
	})
	return lists.Map(further, func(v gates.Judged) Problem {
		p := gateProblem(in, v.Verdict)
		p.ID, p.Severity, p.rank = ConditionID(v.Gate), SeverityCritical, urgent
		return p
	})
}

func (r reading) duringDualWrite(in *Input) reading {
	writing, known := dualWriting(in)
	r = r.while(writing)
	r.unknown = r.unknown || !known
	return r
}
