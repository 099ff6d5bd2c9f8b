package status

import (
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/phases/gates"
)

// kind declares one kind of problem. A kind has either check, or find and describe.
type kind struct {
	id ConditionID
	// severity is that of its condition. A kind without one never alerts.
	severity Severity
	title    string // completes "Recovering from"
	manual   string // the section with its remedy; the default is that of its gate
	harm     gates.Harm
	traits   traits
	// follows lists the ways in which a higher-ranked problem can explain it.
	follows []relation
	revert  obstacle

	// check reads the current facts, and the problems of the kinds before it.
	check func(in *Input, found []Problem) []Problem

	// find runs for every snapshot, so that the monitor knows how long each subject has been affected.
	find func(in *Input) reading
	// delay is how long one subject must be affected. On a busy cluster some partition is always
	// being created, and that adds up to no outage.
	delay time.Duration
	// early returns the subjects that are certain enough to be shown before an alert is sent.
	early    func(in *Input) []subject
	describe func(in *Input, subjects []subject) Problem
}

type traits uint8

const (
	quotesLog        traits = 1 << iota // an error in a server log can be its cause
	forbidsStops                        // it must be over before a node is stopped
	allowsRevert                        // a revert's restarts do not wait for it
	repairedByRevert                    // its gates are no obstacle to one
	outlivesStep                        // no failed step causes it, so a retry does not end it
)

func (all traits) has(t traits) bool { return all&t != 0 }

// obstacle is what a problem means for a revert.
type obstacle struct {
	availability Availability
	note         string
	ofQuorum     bool // it applies only to a revert that needs the controllers
}

// subject is what a problem affects: a node (id), a partition (name and id), a gate (name) or the cluster (zero).
type subject struct {
	name string
	id   int32
}

func nodeSubjects(ids []int32) []subject {
	return lists.Map(ids, func(id int32) subject { return subject{id: id} })
}

func namedSubjects(names []string) []subject {
	return lists.Map(names, func(name string) subject { return subject{name: name} })
}

func nodesOf(subjects []subject) []int32 {
	return lists.Map(subjects, func(s subject) int32 { return s.id })
}

func clusterIf(affected bool) []subject {
	if affected {
		return []subject{{}}
	}
	return nil
}

// reading is what one snapshot shows of a kind. Only a subject that is in none of its lists has recovered.
type reading struct {
	affected []subject
	accepted []subject // affected, with an operator's consent: they are listed, but never alert
	planned  []subject // affected by the running step
	// unknown facts neither raise nor resolve a condition.
	unknown bool
	// untracked is set while the kind does not apply. It ends a condition without a recovery.
	untracked bool
}

func when(affected bool) reading { return reading{affected: clusterIf(affected)} }

// while limits a reading to the time in which its kind applies.
func (r reading) while(applies bool) reading {
	if !applies {
		return reading{untracked: true}
	}
	return r
}

// relation reports whether effect follows from cause.
type relation func(in *Input, cause, effect Problem) bool

func from(ids ...ConditionID) relation {
	return func(_ *Input, cause, _ Problem) bool { return slices.Contains(ids, cause.ID) }
}

func ofKinds(ids ...ConditionID) func(*kind) bool {
	return func(k *kind) bool { return slices.Contains(ids, k.id) }
}
