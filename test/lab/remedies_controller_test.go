package lab_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForControllerZnodesDoNoHarm(t *testing.T) {
	checkRemedies(t, currentKafka, lab.Options{}, []remedyCase{
		{"MIG207 deleted", (*remedyLab).deletedEpoch},
		{"MIG207 unparsable, MIG205 no controller", (*remedyLab).unparsableEpoch},
		{"MIG208", (*remedyLab).brokenProducerIDs},
		{"MIG209", (*remedyLab).unparsableFeatures},
		{"MIG201 MIG202", (*remedyLab).leftoverMigration},
		{"MIG205", (*remedyLab).staleController},
		{"MIG206 MIG223 MIG224 MIG226", (*remedyLab).leftoverKRaftController},
	})
}

func (r *remedyLab) deletedEpoch() {
	r.elect() // an epoch above 1, which a new znode would have
	r.must(r.zk.Delete("/controller_epoch", -1))
	r.runCommands(r.epochRemedy())
}

// Each broker tries the election once, fails on the epoch, and does not try again.
func (r *remedyLab) unparsableEpoch() {
	r.set("/controller_epoch", "seven")
	r.must(r.zk.Delete("/controller", -1))
	for _, id := range r.c.BrokerIDs() {
		_, err := r.c.WaitLog(r.ctx, id, "controller.log", regexp.MustCompile(`NumberFormatException.*seven`))
		r.must(err)
	}
	r.shell(shellCommands(r.epochRemedy())[0])
	r.remedy("MIG205", "/controller")
	r.restart(1, nil)
}

func (r *remedyLab) epochRemedy() string {
	var epoch int32
	for _, id := range r.c.BrokerIDs() {
		epoch = max(epoch, r.highestLogged(id, "controller.log", `Epoch incremented to (\d+)`))
	}
	return strings.ReplaceAll(r.remedy("MIG207", "/controller_epoch"), "EPOCH", fmt.Sprint(epoch))
}

func (r *remedyLab) brokenProducerIDs() {
	r.producerID(1)
	block := decodeAs[struct {
		End int64 `json:"block_end,string"`
	}](r.t, r.get("/latest_producer_id_block"))
	r.set("/latest_producer_id_block", "7")
	r.runCommands(r.remedy("MIG208", "/latest_producer_id_block"))
	r.elect()
	r.restart(1, nil) // it needs a new block
	if id := r.producerID(1); id <= block.End {
		r.t.Errorf("producer ID %d is from a block that was assigned before, up to %d", id, block.End)
	}
}

func (r *remedyLab) unparsableFeatures() {
	r.set("/feature", "{")
	r.runCommands(r.remedy("MIG209", "/feature"))
}

func (r *remedyLab) leftoverMigration() {
	r.create("/migration", "")
	r.runCommands(r.remedy("MIG201", "/migration"))
	r.create("/migration", `{"version":0,"kraft_metadata_offset":4711,"kraft_controller_id":3000,"kraft_metadata_epoch":7,"kraft_controller_epoch":7}`)
	r.runCommands(r.remedy("MIG202", "/migration"))
}

func (r *remedyLab) staleController() {
	r.replaceController(`{"version":1,"brokerid":8,"timestamp":"1"}`)
	r.runCommands(r.remedy("MIG205", "/controller"))
}

// The znodes under /admin remain only while no broker is the controller.
func (r *remedyLab) leftoverKRaftController() {
	r.records.create(r.ctx, r.t, "unmoved", 3)
	r.replaceController(`{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":7}`)
	r.create("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"unmoved","partition":0,"replicas":[1]}]}`)
	r.create("/admin/preferred_replica_election", `{"version":1,"partitions":[{"topic":"unmoved","partition":0}]}`)
	r.create("/admin/delete_topics/later", "")
	r.runCommands(r.remedy("MIG223", "/admin/reassign_partitions"))
	r.runCommands(r.remedy("MIG226", "/admin/delete_topics/later"))
	r.remedy("MIG224", "/admin/preferred_replica_election")
	r.shell("delete /admin/preferred_replica_election")
	r.runCommands(r.remedy("MIG206", "/controller"))
	r.awaitController()
	r.records.create(r.ctx, r.t, "later", 3)
	if isr := r.state("unmoved").ISR; len(isr) != 3 {
		r.t.Errorf("the partition was moved to %v", isr)
	}
}

func (r *remedyLab) producerID(broker int32) (id int64) {
	r.t.Helper()
	client := r.records.client(r.t)
	defer client.Close()
	poll(r.ctx, r.t, "the broker assigns a producer ID", func() bool {
		response, err := kmsg.NewPtrInitProducerIDRequest().RequestWith(r.ctx, client.SeedBrokers()[slices.Index(r.c.BrokerIDs(), broker)])
		if err != nil || response.ErrorCode != 0 {
			return false
		}
		id = response.ProducerID
		return true
	})
	return id
}

// replaceController also raises the epoch, which fences the broker that was the controller.
func (r *remedyLab) replaceController(data string) {
	r.t.Helper()
	epoch, err := strconv.Atoi(r.get("/controller_epoch"))
	r.must(err)
	_, err = r.zk.Multi(&zk.DeleteRequest{Path: "/controller", Version: -1}, creation("/controller", data),
		&zk.SetDataRequest{Path: "/controller_epoch", Data: fmt.Append(nil, epoch+1), Version: -1})
	r.must(err)
}
