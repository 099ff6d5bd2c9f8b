package status

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/phases/gates"
)

const (
	// raiseAfter outlasts a controller election and a broker's fencing, which the cluster
	// gets over by itself, and leaves Prometheus time to alert within a minute.
	raiseAfter = 15 * time.Second
	// clearAfter keeps a condition that flaps from being resolved and raised again.
	clearAfter = 5 * time.Second
)

// subject is what a condition is about: a node (id), a partition (name and id) or a gate (name).
type subject struct {
	name string
	id   int32
}

// detector finds one kind of condition in a snapshot.
type detector struct {
	id ConditionID
	// delay is how long one and the same subject must be affected. On a busy cluster some
	// partition is always being created, and that adds up to no outage.
	delay time.Duration
	// find returns the affected subjects. known is false when the facts do not tell.
	find func(in *Input) (subjects []subject, known bool)
	// describe fills in the text and nodes for subjects that have outlasted the delay.
	describe func(in *Input, subjects []subject) Condition
}

// detectors are in the order of ConditionIDs.
func detectors() []detector {
	return []detector{
		{SectionInterrupted, 0, findInterruptedHandover, describeInterruptedHandover},
		{QuorumUnavailable, raiseAfter, findQuorumOutage, describeQuorumOutage},
		{ZooKeeperUnavailable, raiseAfter, findZooKeeperOutage, describeZooKeeperOutage},
		{BrokersUnavailable, raiseAfter, findBrokerOutage, describeBrokerOutage},
		{PartitionsOffline, raiseAfter, findOfflinePartitions, describeOfflinePartitions},
		{UnderMinISR, raiseAfter, findUnderMinISR, describeUnderMinISR},
		{CanaryCannotWrite, 0, findCanaryStall, describeCanaryStall},
		{CanaryCannotWrite, raiseAfter, findCanaryStartFailure, describeCanaryStartFailure},
		{DualWriteStopped, raiseAfter, findDualWriteStall, describeDualWriteStall},
		{MetadataDiverged, 0, findDivergence, describeDivergence},
		{SafetyAlarm, 0, findSafetyAlarms, describeSafetyAlarms},
		{NodeDown, raiseAfter, findDownNodes, describeDownNodes},
		{ZooKeeperDown, raiseAfter, findStoppedZooKeeper, describeStoppedZooKeeper},
		{StepSlow, 0, findSlowStep, describeSlowStep},
		{SoakStalled, 2 * time.Minute, findStalledSoak, describeStalledSoak},
		{MirrorBehind, 0, findMirrorBehind, describeMirrorBehind},
	}
}

// Monitor turns a series of snapshots into conditions. It is a fold that starts empty;
// Observe never changes its receiver, so a published Monitor is safe to read.
type Monitor struct {
	tracks []track // one for each detector
	// minISR is the last known min.insync.replicas by topic. Brokers stop reporting it
	// in the very outage in which it is needed.
	minISR map[string]int
}

// track is what one detector has found so far.
type track struct {
	since    map[subject]time.Time
	active   *Condition
	clearing time.Time // since when the active condition has been absent
}

// Observe takes in the snapshot of in, with the gates' memory after that snapshot.
func (m Monitor) Observe(in Input, memory gates.Memory) Monitor {
	in.prepare()
	at := in.Snapshot.Begun
	next := Monitor{minISR: m.minISR}
	if minISR, ok := in.Snapshot.MinISR.Get(); ok {
		next.minISR = minISR
	}
	in.Monitor, in.memory = next, memory
	for i, d := range detectors() {
		var t track
		if i < len(m.tracks) {
			t = m.tracks[i]
		}
		next.tracks = append(next.tracks, t.observe(&in, d, at))
	}
	return next
}

func (t track) observe(in *Input, d detector, at time.Time) track {
	subjects, known := d.find(in)
	if !known {
		return t // unknown neither raises nor resolves
	}
	next := track{since: make(map[subject]time.Time, len(subjects))}
	var lasting []subject
	began := at
	for _, s := range subjects {
		since := cmp.Or(t.since[s], at)
		next.since[s] = since
		if at.Sub(since) >= d.delay {
			lasting = append(lasting, s)
			if since.Before(began) {
				began = since
			}
		}
	}
	switch {
	case len(lasting) > 0:
		c := d.describe(in, lasting)
		c.ID, c.Severity, c.Nodes, c.Since = d.id, d.id.Severity(), sampleIDs(c.Nodes), began
		if t.active != nil {
			c.Since = t.active.Since
		}
		next.active = &c
	case t.active != nil:
		if clearing := cmp.Or(t.clearing, at); at.Sub(clearing) < clearAfter {
			next.active, next.clearing = t.active, clearing
		}
	}
	return next
}

// conditions are the active ones, each kind once.
func (m Monitor) conditions() []Condition {
	out := []Condition{}
	for _, t := range m.tracks {
		if t.active != nil && !slices.ContainsFunc(out, func(c Condition) bool { return c.ID == t.active.ID }) {
			out = append(out, *t.active)
		}
	}
	return out
}

// Critical returns the most important critical condition.
func (m Monitor) Critical() (Condition, bool) {
	all := m.conditions()
	if len(all) == 0 || all[0].Severity != SeverityCritical {
		return Condition{}, false
	}
	return all[0], true
}

// when is the answer of a detector whose only subject is the cluster.
func when(affected bool) ([]subject, bool) {
	if affected {
		return []subject{{}}, true
	}
	return nil, true
}
