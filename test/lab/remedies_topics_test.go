package lab_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForTopicZnodesDoNoHarm(t *testing.T) {
	checkRemedies(t, bothKafkas, lab.Options{ExtraBroker: []string{"log.segment.delete.delay.ms=1000"}}, []remedyCase{
		{"MIG211 served", (*remedyLab).unparsableTopic},
		{"MIG211 never served", (*remedyLab).unservedTopic},
		{"MIG213", (*remedyLab).copiedTopic},
		{"MIG214 after an election", (*remedyLab).emptiedTopic},
		{"MIG218", (*remedyLab).invalidTopicName},
	})
}

func (r *remedyLab) unparsableTopic() {
	r.records.create(r.ctx, r.t, "cut", 3)
	r.set("/brokers/topics/cut", "{")
	r.runCommands(r.remedy("MIG211", "cut"))
}

func (r *remedyLab) unservedTopic() {
	r.createRejected("junk", `{"partitions":[1]}`)
	r.remedy("MIG211", "junk")
	if err := r.deleteTopic("junk"); err == nil {
		r.t.Fatal("Kafka deletes a topic that it cannot parse")
	}
	r.shell("deleteall /brokers/topics/junk")
}

// A new controller replaces an unparsable znode with one that has a new ID and no partitions.
func (r *remedyLab) emptiedTopic() {
	r.records.create(r.ctx, r.t, "emptied", 3)
	r.set("/brokers/topics/emptied", "{")
	r.elect()
	r.runCommands(r.remedy("MIG214", "emptied"))
}

func (r *remedyLab) copiedTopic() {
	r.records.create(r.ctx, r.t, "original", 3)
	r.createRejected("copy", r.get("/brokers/topics/original"))
	fix := r.remedy("MIG213", r.topicID("original"))
	r.hasNoDirectory("copy")
	r.runCommands(strings.ReplaceAll(fix, "TOPIC", "copy"))
}

// To kafka-topics.sh, this name is a list of two other topics.
func (r *remedyLab) invalidTopicName() {
	const name = "orders, audit"
	r.records.create(r.ctx, r.t, "orders", 3)
	r.create("/brokers/topics/"+name, `{"version":1,"partitions":{"0":[1,2,3]}}`)
	r.awaitCheckpoints(name, true)
	r.runCommands(r.remedy("MIG218", name))
	r.awaitDeletion(name)
	r.awaitCheckpoints(name, false)
	for _, id := range r.c.BrokerIDs() {
		poll(r.ctx, r.t, fmt.Sprintf("broker %d removes the deleted directory", id), func() bool {
			left, err := filepath.Glob(r.replicaDir(id, name) + "*")
			return err == nil && len(left) == 0
		})
	}
}

func (r *remedyLab) awaitCheckpoints(topic string, listed bool) {
	r.t.Helper()
	for _, id := range r.c.BrokerIDs() {
		poll(r.ctx, r.t, fmt.Sprintf("broker %d rewrites its checkpoint files", id), func() bool {
			files, err := filepath.Glob(filepath.Join(r.c.DataDir(id), "*-checkpoint"))
			r.must(err)
			return listed == slices.ContainsFunc(files, func(file string) bool { return strings.Contains(r.read(file), topic) })
		})
	}
}

// createRejected waits for the controller's error. The controller would also drop any other topic of the same event.
func (r *remedyLab) createRejected(topic, data string) {
	r.t.Helper()
	log := r.c.LogPath(r.controller(), "controller.log")
	failures := func() int { return strings.Count(r.read(log), "Error processing event TopicChange") }
	before := failures()
	r.create("/brokers/topics/"+topic, data)
	poll(r.ctx, r.t, "the controller rejects "+topic, func() bool { return failures() > before })
}
