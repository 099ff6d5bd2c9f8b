package lab_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForLostBrokersAndDisksDoNoHarm(t *testing.T) {
	o := lab.Options{ExtraBroker: []string{"log.dirs={dir}/data,{dir}/data2", "replica.high.watermark.checkpoint.interval.ms=500"}}
	checkRemedies(t, bothKafkas, o, []remedyCase{
		{"MIG221", (*remedyLab).retiredBroker},
		{"MIG225", (*remedyLab).stuckDeletion},
		{"MIG225 delete.topic.enable=false", (*remedyLab).disabledDeletion},
		{"MIG274 the last in-sync replica", (*remedyLab).failedDisk},
		{"MIG306 recreated, missing", (*remedyLab).lostClusterID},
		{"MIG306 foreign, MIG355", (*remedyLab).foreignDirectories},
	})
}

func (r *remedyLab) retiredBroker() {
	r.create("/brokers/topics/retired", `{"version":1,"partitions":{"0":[1,2,9]}}`)
	r.awaitController()
	r.records.write(r.ctx, r.t, "retired")
	r.remedy("MIG221", "broker 9")
	moved, err := r.admin().AlterPartitionAssignments(r.ctx, kadm.AlterPartitionAssignmentsReq{"retired": {0: {1, 2, 3}}})
	r.must(errors.Join(err, moved.Error()))
}

// Broker 3 simulates a broker that is gone, and then its temporary replacement.
func (r *remedyLab) stuckDeletion() {
	r.createOn("doomed", 1, 2, 3)
	delete(r.records.values, "doomed")
	r.restart(3, func() {
		r.create("/admin/delete_topics/doomed", "")
		r.remedy("MIG225", "doomed")
		r.replaceDisk(r.c.DataDir(3))
		r.replaceDisk(r.secondDisk(3))
	})
	r.awaitDeletion("doomed")
}

// No deletion waits for delete.topic.enable: a broker ignores it, and a controller drops the marker.
func (r *remedyLab) disabledDeletion() {
	const line = "\ndelete.topic.enable=false\n"
	r.createOn("deleted", 1, 2, 3)
	r.createOn("kept", 1, 2, 3)
	delete(r.records.values, "deleted")
	id := r.otherBrokers(r.controller())[0]
	file := r.c.PropertiesPath(id)
	r.restart(id, func() { write(r.t, file, r.read(file)+line) })
	r.create("/admin/delete_topics/deleted", "")
	r.awaitDeletion("deleted")

	poll(r.ctx, r.t, "that broker wins an election", func() bool { r.elect(); return r.controller() == id })
	r.create("/admin/delete_topics/kept", "")
	r.awaitController()
	if marked, _, err := r.zk.Exists("/admin/delete_topics/kept"); marked || err != nil {
		r.t.Errorf("the marker remains (%v)", err)
	}
	r.awaitFullISRs()
	r.restartWith(id, line, "")
}

func (r *remedyLab) failedDisk() {
	r.createOn("last", 3, 1)
	disk := filepath.Dir(r.replicaDir(3, "last"))
	r.restart(1, func() {
		poll(r.ctx, r.t, "broker 3 is the last in-sync replica", func() bool { return slices.Equal(r.state("last").ISR, []int32{3}) })
		r.must(os.Rename(disk, disk+".failed"))
		poll(r.ctx, r.t, "the partition is offline", func() bool { return r.state("last").Leader < 0 })
	})
	r.remedy("MIG274", disk)
	r.remedy("MIG216", "last")
	admin := r.admin()
	poll(r.ctx, r.t, "an unclean election chooses broker 1", func() bool {
		_, err := admin.ElectLeaders(r.ctx, kadm.ElectLiveReplica, kadm.TopicsSet{"last": {0: {}}})
		return err == nil && r.state("last").Leader == 1
	})
	r.restart(3, func() { r.must(os.Mkdir(disk, 0o700)) })
}

func (r *remedyLab) lostClusterID() {
	id := r.clusterID()
	r.set("/cluster/id", `{"version":"1","id":"`+foreignTopicID+`"}`)
	r.runCommands(strings.ReplaceAll(r.remedy("MIG306", "meta.properties"), `"ID"`, `"`+id+`"`))

	meta := filepath.Join(r.secondDisk(1), "meta.properties")
	r.edit(meta, "cluster.id="+id, "")
	line := regexp.MustCompile(`cluster\.id=\S+`).FindString(r.remedy("MIG306", meta))
	write(r.t, meta, r.read(meta)+line+"\n")
}

func (r *remedyLab) foreignDirectories() {
	r.edit(filepath.Join(r.c.DataDir(2), "meta.properties"), r.clusterID(), foreignTopicID)
	metadataLog := filepath.Join(r.secondDisk(2), "__cluster_metadata-0")
	r.must(os.Mkdir(metadataLog, 0o700))
	r.remedy("MIG306", r.c.DataDir(2))
	r.remedy("MIG355", metadataLog)
	r.restart(2, func() {
		r.replaceDisk(r.c.DataDir(2))
		r.moveAway(metadataLog)
	})
}

func (r *remedyLab) clusterID() string {
	return decodeAs[struct{ ID string }](r.t, r.get("/cluster/id")).ID
}

func (r *remedyLab) replaceDisk(dir string) {
	r.t.Helper()
	r.must(errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)))
}
