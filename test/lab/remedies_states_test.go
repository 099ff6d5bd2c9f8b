package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForPartitionStatesDoNoHarm(t *testing.T) {
	checkRemedies(t, bothKafkas, lab.Options{}, []remedyCase{
		{"MIG215 unparsable", (*remedyLab).unparsableState},
		{"MIG215 deleted", (*remedyLab).deletedState},
		{"MIG215 never served", (*remedyLab).unservedState},
	})
}

func (r *remedyLab) unparsableState() {
	r.records.create(r.ctx, r.t, "unparsable", 3)
	r.set(statePath("unparsable"), "{")
	r.runCommands(r.remedy("MIG215", "unparsable"))
	r.restart(r.controller(), nil)
}

// The ISR changes leave the leader with a version that only its server.log has.
func (r *remedyLab) deletedState() {
	others := r.otherBrokers(r.controller())
	leader, follower := others[0], others[1]
	r.createOn("deleted", leader, follower)
	r.dropFromISR("deleted", follower)
	r.records.write(r.ctx, r.t, "deleted")
	r.must(r.zk.Delete(statePath("deleted"), -1))
	r.must(r.zk.Delete("/brokers/topics/deleted/partitions/0", -1))

	fix := r.remedy("MIG215", "deleted")
	r.runCommands(fix)
	logged := max(r.highestLogged(leader, "server.log", `deleted-0 .*ersion updated to \[?(\d+)`),
		r.highestLogged(leader, "state-change.log", `deleted-0 .*partition epoch (\d+)`))
	if logged < 2 {
		r.t.Fatalf("the leader has logged version %d after two ISR changes", logged)
	}
	commands := shellCommands(fix)
	for r.version(statePath("deleted")) <= logged {
		r.shell(commands[len(commands)-1])
	}
	r.restart(r.controller(), nil)
}

// dropFromISR lets a follower miss a record until the leader shrinks the ISR, and then catch up.
func (r *remedyLab) dropFromISR(topic string, follower int32) {
	client := r.records.client(r.t, kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck()))
	defer client.Close()
	produce := func() { r.must(client.ProduceSync(r.ctx, &kgo.Record{Topic: topic}).FirstErr()) }
	produce() // finds the leader while every broker answers
	r.must(r.c.Pause(r.ctx, fmt.Sprint(follower)))
	produce()
	poll(r.ctx, r.t, "the ISR shrinks", func() bool { return !slices.Contains(r.state(topic).ISR, follower) })
	r.must(r.c.Resume(r.ctx, fmt.Sprint(follower)))
	poll(r.ctx, r.t, "the ISR expands", func() bool { return slices.Contains(r.state(topic).ISR, follower) })
	r.awaitFullISRs()
}

// The controller cannot create a state where a znode exists, so no replica gets a directory.
func (r *remedyLab) unservedState() {
	const topic = "/brokers/topics/unserved"
	_, err := r.zk.Multi(creation(topic, `{"version":3,"topic_id":"dW5zZXJ2ZWQtdG9waWMtMQ","partitions":{"0":[1,2,3]}}`),
		creation(topic+"/partitions", ""), creation(topic+"/partitions/0", ""), creation(statePath("unserved"), "{"))
	r.must(err)
	r.awaitController()
	r.remedy("MIG215", "unserved")
	r.hasNoDirectory("unserved")
	r.shell("delete " + statePath("unserved"))
	r.restart(r.controller(), nil)
	r.records.write(r.ctx, r.t, "unserved")
}
