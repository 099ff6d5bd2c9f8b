package orchestrate

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// A broker that hung right after its start was waited for for ever: the same
// log lines were counted again in each round, and looked like progress.
func TestOnlyWhatMovesIsProgress(t *testing.T) {
	begun := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	look := func(running facts.Fact[bool], notes ...string) facts.Snapshot {
		return facts.Snapshot{Running: map[int32]facts.Fact[bool]{2: running},
			Lines: map[int32]facts.Fact[facts.Lines]{2: facts.Known(facts.Lines{Notes: notes}, "log", begun)}}
	}
	up, lost := facts.Known(true, "running", begun), facts.Unknown[bool]("timed out", "running", begun)
	blind := look(up, "starting")
	blind.Lines[2] = facts.Unknown[facts.Lines]("timed out", "log", begun)
	var p progress
	for i, c := range []struct {
		name  string
		see   facts.Snapshot
		moved bool
	}{
		{"the first look", look(up, "starting"), true},
		{"the same again", look(up, "starting"), false},
		{"and again", look(up, "starting"), false},
		{"a read fails", look(lost, "starting"), false},
		{"and succeeds again", look(up, "starting"), false},
		{"the log cannot be read", blind, false},
		{"and can be again", look(up, "starting"), false},
		{"a new line", look(up, "starting", "registered"), true},
		{"the process ends", look(facts.Known(false, "running", begun), "starting", "registered"), true},
	} {
		now := begun.Add(time.Duration(i) * time.Second)
		p.see(c.see, now)
		if moved := p.at.Equal(now); moved != c.moved {
			t.Errorf("%s: moved is %v, want %v", c.name, moved, c.moved)
		}
	}
}

func TestTopicChurnIsNotProgress(t *testing.T) {
	begun := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	partition := func(topic, id string, isr ...int32) facts.Partition {
		return facts.Partition{Topic: topic, TopicID: id, ISR: isr}
	}
	orders := partition("orders", "a", 1, 2)
	var p progress
	for i, c := range []struct {
		name  string
		see   []facts.Partition
		moved bool
	}{
		{"the first look", []facts.Partition{orders}, false},
		{"a new topic", []facts.Partition{orders, partition("new", "b", 1, 2)}, false},
		{"its ISR changes", []facts.Partition{orders, partition("new", "b", 1)}, false},
		{"it is recreated", []facts.Partition{orders, partition("new", "c", 1)}, false},
		{"it gets a partition", []facts.Partition{orders, partition("new", "c", 1), partition("new", "c", 2)}, false},
		{"it is deleted", []facts.Partition{orders}, false},
		{"a replica rejoins the ISR", []facts.Partition{partition("orders", "a", 1, 2, 3)}, true},
	} {
		now := begun.Add(time.Duration(i) * time.Second)
		p.see(facts.Snapshot{Metadata: facts.Known(facts.Metadata{Partitions: c.see}, "test", now)}, now)
		if moved := p.at.Equal(now); moved != c.moved {
			t.Errorf("%s: moved is %v, want %v", c.name, moved, c.moved)
		}
	}
}

func TestReassignmentsAreNotProgress(t *testing.T) {
	var p progress
	for i, partition := range []facts.Partition{
		{Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
		{Replicas: []int32{1, 3, 2}, ISR: []int32{1, 2}, Move: kraftlog.NewMove([]int32{3}, nil), LeaderEpoch: 1},
		{Replicas: []int32{1, 3, 2}, ISR: []int32{1, 2, 3}, Move: kraftlog.NewMove([]int32{3}, nil), LeaderEpoch: 1},
		{Replicas: []int32{1, 3}, ISR: []int32{1, 3}, LeaderEpoch: 2},
		{Replicas: []int32{2, 3}, ISR: []int32{2, 3}, LeaderEpoch: 4},
	} {
		now := time.Unix(int64(i), 0)
		if p.see(facts.Snapshot{Metadata: facts.Known(facts.Metadata{Partitions: []facts.Partition{partition}}, "test", now)}, now); p.at.Equal(now) {
			t.Errorf("poll %d counts as progress", i)
		}
	}
}

func TestCatchingUpIsProgressOnlyAtANewLow(t *testing.T) {
	var p progress
	for i, c := range []struct {
		left  int64 // -1: no replica is behind
		moved bool
	}{{900, false}, {800, true}, {800, false}, {850, false}, {810, false}, {700, true}, {-1, false}, {5000, false}, {4000, true}} {
		now := time.Unix(int64(i), 0)
		s := facts.Snapshot{Metadata: facts.Known(facts.Metadata{}, "test", now)}
		if c.left >= 0 {
			s.CatchUp = facts.Known(facts.CatchUp{Replicas: 1, BytesLeft: c.left}, "test", now)
		}
		if p.see(s, now); p.at.Equal(now) != c.moved {
			t.Errorf("poll %d with %d bytes left: moved is not %v", i, c.left, c.moved)
		}
	}
}

func TestTheNextBrokerStartsANewBacklogBesideAReplicaThatNeverCatchesUp(t *testing.T) {
	var p progress
	for i, c := range []facts.CatchUp{{Replicas: 9, BytesLeft: 900}, {Replicas: 1, BytesLeft: 10}, {Replicas: 5, BytesLeft: 500}, {Replicas: 5, BytesLeft: 400}} {
		now := time.Unix(int64(i), 0)
		p.see(facts.Snapshot{CatchUp: facts.Known(c, "test", now)}, now)
	}
	if p.at.Unix() != 3 {
		t.Errorf("the last progress was at poll %d", p.at.Unix())
	}
}

func TestProgress_CountsEachAchievementOfTheBatchOnce(t *testing.T) {
	var p progress
	p.follow([]int32{1}, time.Time{})
	for i, c := range []struct {
		name         string
		isr          []int32
		logs         int
		own, foreign int64 // bytes to copy
		moved        bool
	}{
		{"the first poll", []int32{3}, 0, 900, 900, true},
		{"logs are loaded", []int32{3}, 5, 900, 900, true},
		{"a new process loads them again", []int32{3}, 4, 900, 900, false},
		{"another broker catches up", []int32{3}, 0, 900, 100, false},
		{"it rejoins", []int32{3, 2}, 0, 900, 0, false},
		{"the batch catches up", []int32{3, 2}, 0, 800, 500, true},
		{"it rejoins", []int32{3, 2, 1}, 0, 800, 0, true},
		{"it drops out", []int32{3, 2}, 0, 800, 0, false},
		{"it rejoins again", []int32{3, 2, 1}, 0, 800, 0, false},
	} {
		now := time.Unix(int64(i), 0)
		p.see(facts.Snapshot{
			Metadata: known(facts.Metadata{Partitions: []facts.Partition{{Topic: "orders", Replicas: []int32{1, 2, 3}, ISR: c.isr}}}),
			Lines:    map[int32]facts.Fact[facts.Lines]{1: known(facts.Lines{Loading: facts.Loading{Logs: c.logs}})},
			CatchUp:  known(facts.CatchUp{BytesLeft: c.own + c.foreign, ByBroker: map[int32]facts.Backlog{1: {BytesLeft: c.own}, 2: {BytesLeft: c.foreign}}}),
		}, now)
		if p.at.Equal(now) != c.moved {
			t.Errorf("poll %d, %s: moved is not %v", i, c.name, c.moved)
		}
	}
}

func known[T any](v T) facts.Fact[T] { return facts.Known(v, "test", time.Now()) }
