package recovery

import (
	"fmt"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// Abortable reports whether an unfinished plan has not yet seen its forced quorum commit.
// done is the number of its finished steps.
func Abortable(p Plan, done int) bool {
	return p.Verb == VerbRecover && p.Aborts == "" && !slices.ContainsFunc(p.Steps[:done], func(s Step) bool { return s.Kind == Await })
}

// Abort plans how a failed recovery is undone. done has the details of its finished steps.
// Until the forced quorum commits, a recovery has changed only its seed.
func Abort(s Survey, w Options, failed Plan, done []string) (Plan, error) {
	force := slices.IndexFunc(failed.Steps, func(s Step) bool { return s.Kind == Force })
	if failed.Verb != VerbRecover || force < 0 {
		return Plan{}, Refuse("plan %s is not a recovery, so it cannot be aborted. Resume it with %s, or plan again with --replan", failed.Digest, w.command(Command(failed.Verb)))
	}
	seed := s.Machine(failed.Steps[force].Node)
	if evidence := commitEvidence(s, failed, seed, len(done)); evidence != "" {
		return Plan{}, Refuse("the recovery cannot be aborted, because the forced quorum has committed: %s. Restoring the backups would lose that history. Fix the cause of the failure, and resume with %s", evidence, w.command(VerbRecover))
	}
	if seed.Unread != "" {
		return Plan{}, Refuse("the host of %s was not read (%s), so it is unknown whether the forced quorum has committed. Make it reachable. If it is permanently lost, run %s", seed.Name(), seed.Unread, w.command(VerbRecover, "--replan", "--lost", fmt.Sprint(seed.ID)))
	}
	p := Plan{Verb: VerbRecover, Aborts: failed.Digest, ClusterID: failed.ClusterID, Dynamic: failed.Dynamic, Listener: failed.Listener, Epoch: failed.Epoch,
		Places: map[int32]Place{seed.ID: failed.Places[seed.ID]}}
	p.Found = []string{fmt.Sprintf("Plan %s stopped at step %d. No node that was read holds metadata that its quorum committed.", failed.Digest, len(done)+1)}
	add := func(step Step) { step.Node = seed.ID; p.Steps = append(p.Steps, step) }
	var backup string
	var changed bool
	var files []Step
	for i, step := range failed.Steps[:len(done)+1] { // the last one may be half done
		switch {
		case step.Node != seed.ID:
		case step.Kind == Backup && i < len(done):
			backup = done[i]
		case step.Kind == Configure:
			files = append(files, Step{Kind: RestoreFile, Before: step.After, After: step.Before, Text: "restore " + seed.Properties + " of " + seed.Name()})
		case slices.Contains([]Kind{SetAside, Copy, Format, Force}, step.Kind):
			changed = true
		}
	}
	if changed {
		p.watchBrokers(s, seed)
		text := fmt.Sprintf("stop %s, move its metadata log into %s", seed.Name(), p.Places[seed.ID].Keep)
		if backup != "" {
			text += ", and restore " + backup
		}
		add(Step{Kind: Restore, Backup: backup, Text: text})
		for _, step := range slices.Backward(files) {
			add(step)
		}
		if backup != "" { // without a log it must stay unable to start
			add(Step{Kind: Format, Text: "restore the meta.properties of " + seed.Name()})
		}
	}
	p.Price = []string{"Nothing is deleted. The quorum has no leader afterward, as before the recovery, and the stopped controllers stay stopped."}
	p.Left = []string{"Plan again with " + w.command(VerbRecover) + "."}
	p.computeDigest()
	return p, nil
}

// commitEvidence returns evidence that the forced quorum has committed, or "".
func commitEvidence(s Survey, failed Plan, seed Host, done int) string {
	if !Abortable(failed, done) {
		return "the journal shows that its high watermark advanced"
	}
	for _, leader := range s.Observation.Leaders() {
		if leader.Answer.Epoch >= failed.Epoch {
			return "controller " + leader.Name() + " is its leader"
		}
	}
	for _, m := range s.Machines {
		if HoldsCommitted(m.Folder.Log, failed.Epoch, m.ID == seed.ID) {
			return fmt.Sprintf("%s has %s", m.Name(), m.Folder.Position())
		}
	}
	return ""
}

// HoldsCommitted reports whether a log has something that a quorum forced at an epoch
// committed. On the seed, the forced records and a bare election do not count: no other
// node depends on them unless it has fetched them.
func HoldsCommitted(log *kraftlog.Stored, epoch int32, isSeed bool) bool {
	return log != nil && log.Epoch >= epoch && (!isSeed || log.HasMetadataAfter(epoch))
}

// watchBrokers lists the brokers to check again once the seed is stopped. The operator
// must vouch for those that cannot be read, if the seed was ever the leader.
func (p *Plan) watchBrokers(s Survey, seed Host) {
	for _, m := range s.hostsWithRole(cluster.Broker) {
		switch {
		case m.Unread == "" && len(m.Dirs) > 0:
			p.Places[m.ID] = Place{Bound: Bound(m.Node), Dirs: m.Dirs}
		case seed.Folder.Position().Epoch > p.Epoch || seed.Folder.Damage != "":
			p.Found = append(p.Found, fmt.Sprintf("%s was not read (%s). If it was running, it may have fetched from the forced quorum.", m.Name(), m.Unread))
			p.Sentences = append(p.Sentences, fmt.Sprintf("%d was off during the recovery", m.ID))
		}
	}
}
