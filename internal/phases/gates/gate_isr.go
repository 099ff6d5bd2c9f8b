package gates

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// isrGapLimit is how long a partition may be short before the soak waits for it.
const isrGapLimit = time.Minute

const ISRWithout = "isr-without-batch"

var isrWithoutGate = availability(ISRWithout, "MIG143", "All partitions stay available while the batch is down.",
	"Another restart now would stop writes.", needsBroker(judgeISRWithout)).
	with(Profile{Traits: AboutISR | ProtectsWrites})

// judgeISRWithout asks what clients with acks=all need while the batch is
// down: as many in sync replicas as min.insync.replicas wants.
func judgeISRWithout(l *look) {
	l.todo = advice{"These partitions would reject writes while the batch is down.",
		"Wait for the ISR to recover, add replicas, or override the gate for the named partitions. If a batch holds too many replicas of one partition, use smaller batches (roll.batch: node), or reassign that partition if the step has already begun."}
	hosted, ok := l.hosted()
	if !ok {
		return
	}
	if len(hosted) > 0 {
		if _, ok = useAged(l, "effective min.insync.replicas", l.v.Snapshot.MinISR, minISRRule(l.v)); !ok {
			return
		}
	}
	announced := 0
	for _, hosting := range hosted {
		p := *hosting
		need, known := l.v.Snapshot.MinISRDuring(p.Topic, l.v.Step.MinISR)
		if !known {
			l.unsure("effective min.insync.replicas of topic %s", sanitize.Line(p.Topic))
			continue
		}
		if l.availableWithout(p, need) {
			continue
		}
		if slices.Contains(l.v.Step.Impact, partitionName(p.Topic, p.Partition)) && !p.SurvivesRestart(need) {
			announced++
			continue
		}
		l.tooFew(p, need)
	}
	for _, id := range l.v.Step.Batch {
		l.guardData(hosted, id)
	}
	l.pass("%s on the batch keep enough in-sync replicas without it", humanize.Count(len(hosted)-announced, "partition", "partitions"))
	if announced > 0 {
		l.note("%s unavailable during the restart, as stated in the plan", humanize.Count(announced, "partition is", "partitions are"))
	}
}

// availableWithout says that the batch's stop takes nothing away that was there.
func (l *look) availableWithout(p facts.Partition, need int) bool {
	left := p.ISRWithout(l.inBatch)
	if len(left) >= need || len(left) > 0 && len(left)+l.returning(p) >= need {
		return true
	}
	// Before the plan it refused such writes too; only going offline is worse.
	before, was := l.v.Short[partitionName(p.Topic, p.Partition)]
	recovered := p.HasLeader && len(p.ISR) >= need
	return was && before < need && !recovered && (len(left) > 0 || !p.HasLeader || before == 0)
}

func (l *look) tooFew(p facts.Partition, need int) {
	name := partitionName(p.Topic, p.Partition)
	text := fmt.Sprintf("%s: ISR %s would shrink to %d without the batch, but min.insync.replicas is %d", name, idList(p.ISR), len(p.ISRWithout(l.inBatch)), need)
	if p.SurvivesRestart(need) && len(l.without(p.Replicas)) < need {
		// One node at a time would be possible: no reason to accept this.
		l.bad("", "%s, and the batch holds too many of its %d replicas", text, len(p.Replicas))
		return
	}
	l.bad(name, "%s", text)
	if len(l.v.Settings.Inventory.Brokers) == 1 {
		l.todo = advice{"The approved plan does not list these partitions, and they are offline while the only broker restarts.", "Override the gate to accept their downtime."}
	}
	if _, frozen := l.frozen(p); frozen {
		l.frozenISRs++
		l.todo = advice{fmt.Sprintf("Broker %d leads these partitions and cannot expand their ISR until it is restarted (a Kafka bug that is triggered by a controller change), so waiting does not help.", p.Leader),
			"Override the gate for these partitions. They reject writes with acks=all until the plan has restarted their brokers, and are offline while their last in-sync replica restarts."}
	}
}

func (l *look) stepIs(kind plan.StepKind) bool { return l.v.Step != nil && l.v.Step.Kind == kind }

func (l *look) without(ids []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), l.inBatch)
}

// hosted are the partitions with a replica in the batch.
func (l *look) hosted() ([]*facts.Partition, bool) {
	if l.stepIs(plan.Copy) { // it affects every broker
		all, ok := l.partitions()
		out := make([]*facts.Partition, len(all))
		for i := range all {
			out[i] = &all[i]
		}
		return out, ok
	}
	if !l.needStep() {
		return nil, false
	}
	if !slices.ContainsFunc(l.batch(), func(n cluster.Node) bool { return n.Role == cluster.Broker }) {
		return nil, true
	}
	all, ok := l.partitions()
	if !ok {
		return nil, false
	}
	if l.round.hosted == nil {
		l.round.hosted = l.hostedOf(all)
	}
	return l.round.hosted, true
}

func (l *look) hostedOf(all []facts.Partition) []*facts.Partition {
	out := []*facts.Partition{}
	if l.round.byBroker == nil {
		for i := range all {
			if slices.ContainsFunc(all[i].Replicas, l.inBatch) {
				out = append(out, &all[i])
			}
		}
		return out
	}
	var places []int32
	for _, id := range l.v.Step.Batch {
		places = append(places, l.round.byBroker[id]...)
	}
	slices.Sort(places)
	for _, i := range slices.Compact(places) {
		out = append(out, &all[i])
	}
	return out
}

const ISRFull = "isr-full"

var isrFullGate = availability(ISRFull, "MIG144", "No partition on the batch is under-replicated.",
	"Some partitions are still under-replicated.", needsBroker(judgeISRFull)).
	with(Profile{Traits: AboutISR})

func judgeISRFull(l *look) {
	l.todo = advice{"One replica is already out of the ISR, and restarting the batch would remove a second one.",
		"Wait for it to catch up, or bring back its broker."}
	if l.stepIs(plan.Copy) {
		l.todo.impact = "No ISR can change during the metadata migration, so these partitions would stay under-replicated."
	}
	l.wholeISR()
}

const ISRAsBefore = "isr-as-before"

var isrAsBeforeGate = aboutBatch("broker", availability(ISRAsBefore, "MIG155", "The ISR of the batch's partitions has recovered.",
	"has not rejoined the ISR yet.", judgeISRAsBefore, Running, NoControllerFault, Restarted)).
	with(Profile{Traits: AboutISR | ProvesRejoin})

func judgeISRAsBefore(l *look) {
	l.todo = advice{"The batch is running, but its replicas have not caught up, so the next batch would remove a second replica.",
		"Wait. If there is no progress, check the broker's server log for replica fetcher errors, " +
			"and the logs of the partitions' leaders for errors of the alter-partition channel."}
	l.wholeISR()
}

// wholeISR lets only that count which got worse since the plan began.
func (l *look) wholeISR() {
	hosted, ok := l.hosted()
	if !ok {
		return
	}
	short, frozen := 0, 0
	for _, hosting := range hosted {
		p := *hosting
		switch {
		case isrHolds(l.v, p):
			if p.UnderReplicated() {
				short++
			}
		case l.thawsLater(p):
			frozen++
		default:
			name := partitionName(p.Topic, p.Partition)
			l.bad(name, "%s: ISR %s of replicas %s", name, idList(p.ISR), idList(p.Replicas))
			l.sayFrozen(p)
		}
	}
	l.pass("the ISR is complete for the %s on the batch", humanize.Count(len(hosted), "partition", "partitions"))
	if short > 0 {
		l.note("%s already under-replicated before the plan, and no worse now", humanize.Count(short, "was", "were"))
	}
	if frozen > 0 {
		l.note("%s under-replicated until this plan restarts a leader that can no longer change its ISRs", humanize.Count(frozen, "stays", "stay"))
	}
}

// frozen: the partition's leader can no longer ask the controller for a change of
// the ISR. Some brokers of a large cluster end so as it goes back to a ZooKeeper
// controller (seen on 3.9.2), and the roll that follows meets several at once.
func (l *look) frozen(p facts.Partition) (facts.Lines, bool) {
	lines, _ := peek(l, l.v.Snapshot.Lines[p.Leader])
	if len(lines.DeadChannels) == 0 {
		lines.DeadChannels = l.deadBeforeStep(p.Leader)
	}
	return lines, p.HasLeader && lines.FreezesISR()
}

// deadBeforeStep returns the channels that a broker of the batch had lost when its step
// began, as long as it is the same process. The step reads its log only from that point on.
func (l *look) deadBeforeStep(id int32) []string {
	if l.v.Step == nil || len(l.v.Step.Baseline.DeadChannels[id]) == 0 {
		return nil
	}
	registered, _ := peek(l, l.v.Snapshot.Registered)
	for _, r := range registered {
		if r.ID == id && r.Czxid == l.v.Step.Baseline.Czxid[id] {
			return l.v.Step.Baseline.DeadChannels[id]
		}
	}
	return nil
}

// thawsLater: nothing but the restart of the leader brings the missing replicas
// back, and the plan restarts it, now or later.
func (l *look) thawsLater(p facts.Partition) bool {
	_, frozen := l.frozen(p)
	return frozen && (l.inBatch(p.Leader) || slices.Contains(l.v.Step.Later, p.Leader)) && l.restartedOut(p) == len(p.OutOfSync())
}

// returning counts the replicas that another leader takes back at once, when the
// batch takes away the one that could not.
func (l *look) returning(p facts.Partition) int {
	if _, frozen := l.frozen(p); !frozen || !l.inBatch(p.Leader) {
		return 0
	}
	// Kafka elects the first replica that remains in the ISR.
	left := p.ISRWithout(l.inBatch)
	if i := slices.IndexFunc(p.Replicas, func(id int32) bool { return slices.Contains(left, id) }); i >= 0 {
		p.Leader = p.Replicas[i]
	}
	if _, frozen := l.frozen(p); frozen {
		return 0
	}
	return l.restartedOut(p)
}

// restartedOut counts the replicas that are out of the ISR by a restart of this plan,
// and whose brokers live again: they were in sync right before it.
func (l *look) restartedOut(p facts.Partition) int {
	md, _ := peek(l, l.v.Snapshot.Metadata)
	count := 0
	for _, b := range md.Brokers {
		restarted := l.inBatch(b.ID) || slices.Contains(l.v.Step.Earlier, b.ID)
		if restarted && slices.Contains(p.OutOfSync(), b.ID) {
			count++
		}
	}
	return count
}

// sayFrozen says why waiting does not help.
func (l *look) sayFrozen(p facts.Partition) {
	lines, frozen := l.frozen(p)
	if !frozen || !l.replicasRun(p) {
		return
	}
	if !slices.Contains(l.frozenLeaders, p.Leader) {
		l.frozenLeaders = append(l.frozenLeaders, p.Leader)
	}
	l.todo = advice{fmt.Sprintf("Broker %d leads these partitions, and its channel to the controller has stopped working (%s; a Kafka bug that is triggered by a controller change). It cannot change any ISR until it is restarted.", p.Leader, listed(lines.DeadChannels, ", ")),
		fmt.Sprintf("Restart broker %d with its current configuration, and the step continues. Waiting does not help. "+
			"Partitions with no other in-sync replica are offline during the restart: first check that unclean.leader.election.enable is false for their topics.", p.Leader)}
}

// replicasRun reports whether every replica outside the ISR is on a live broker or a lost one.
// Otherwise, a restart of the leader would take down a second broker.
func (l *look) replicasRun(p facts.Partition) bool {
	md, _ := peek(l, l.v.Snapshot.Metadata)
	lost := cluster.IDs(l.v.Settings.Inventory.Lost)
	for _, id := range p.OutOfSync() {
		if !slices.Contains(lost, id) && !slices.ContainsFunc(md.Brokers, func(b facts.MetadataBroker) bool { return b.ID == id }) {
			return false
		}
	}
	return true
}

const ISRWhole = "isr-whole"

var isrWholeGate = availability(ISRWhole, "MIG169", "No partition has been under-replicated for a minute or more.",
	"A partition has been under-replicated for a minute or more.", judgeISRWhole).
	with(Profile{Traits: AboutISR | Overdue})

func judgeISRWhole(l *look) {
	l.todo = advice{"The soak clock is paused while partitions are under-replicated, because the soak must test a healthy cluster.",
		"Bring back the brokers of the missing replicas."}
	partitions, ok := l.partitions()
	if !ok {
		return
	}
	brief := 0
	for _, p := range partitions {
		if isrHolds(l.v, p) {
			continue
		}
		name := partitionName(p.Topic, p.Partition)
		since, isShort := l.v.Memory.short[name]
		switch {
		case !isShort || l.oldest.Sub(since) < isrGapLimit:
			brief++
		default:
			l.bad(name, "%s: ISR %s of replicas %s for %s", name, idList(p.ISR), idList(p.Replicas), humanize.Duration(l.oldest.Sub(since)))
			l.sayFrozen(p)
		}
	}
	l.pass("%d of %d partitions have a complete ISR", len(partitions)-brief, len(partitions))
	if brief > 0 {
		l.note("%s under-replicated for less than %s", humanize.Count(brief, "is", "are"), humanize.Duration(isrGapLimit))
	}
}

const NoOffline = "no-offline-partition"

var noOfflineGate = availability(NoOffline, "MIG165", "Every partition has a leader.",
	"A partition is offline.", judgeNoOffline)

func judgeNoOffline(l *look) {
	l.todo = advice{"Clients can neither read nor write these partitions.",
		"Bring back a broker from their ISR, and do not restart other brokers in the meantime."}
	partitions, ok := l.partitions()
	if !ok {
		return
	}
	excused := 0
	for _, p := range partitions {
		if p.HasLeader {
			continue
		}
		name := partitionName(p.Topic, p.Partition)
		before, was := l.v.Short[name]
		switch {
		case was && before == 0, l.v.Step != nil && l.v.Step.Opened && slices.Contains(l.v.Step.Impact, name):
			excused++
		default:
			l.bad(name, "%s has no leader", name)
		}
	}
	l.pass("%s, none offline", humanize.Count(len(partitions), "partition", "partitions"))
	if excused > 0 {
		l.note("%s offline since before the plan, or as stated in the plan", humanize.Count(excused, "is", "are"))
	}
}
