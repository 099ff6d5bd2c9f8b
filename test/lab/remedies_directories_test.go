package lab_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForLogDirectoriesDoNoHarm(t *testing.T) {
	checkRemedies(t, bothKafkas, lab.Options{}, []remedyCase{
		{"MIG358 a follower has another ID", (*remedyLab).staleFollower},
		{"MIG358 every replica has another ID", (*remedyLab).inventedTopicID},
		{"MIG358 no file and no assignment", (*remedyLab).leftoverDirectories},
		{"MIG462", (*remedyLab).unknownDirectories},
		{"MIG302 MIG304 MIG305 MIG307", (*remedyLab).brokenMetaProperties},
	})
}

const foreignTopicID = "Zm9yZWlnbi10b3BpYy1pZA"

func (r *remedyLab) staleFollower() {
	r.createOn("stale", 1, 2, 3)
	dir := r.replicaDir(3, "stale")
	r.restart(3, func() { r.edit(filepath.Join(dir, "partition.metadata"), r.topicID("stale"), foreignTopicID) })
	r.records.write(r.ctx, r.t, "stale")
	if fix := r.remedy("MIG358", "stale-0"); mentionsAll(fix, "partition.metadata") {
		r.t.Fatalf("this is the remedy for a partition without a sound leader: %s", fix)
	}
	r.restart(3, func() { r.moveAway(dir) })
}

// A controller has loaded another ID, so the znode and the brokers' metadata agree against every disk.
func (r *remedyLab) inventedTopicID() {
	r.createOn("invented", 1, 2, 3)
	r.set("/brokers/topics/invented", strings.Replace(r.get("/brokers/topics/invented"), r.topicID("invented"), foreignTopicID, 1))
	r.elect()
	for _, id := range r.c.BrokerIDs() {
		dir := r.replicaDir(id, "invented")
		if fix := r.remedy("MIG358", strings.TrimPrefix(dir, "/")); !mentionsAll(fix, "partition.metadata") {
			r.t.Fatalf("the remedy for %s does not name the file to delete: %s", dir, fix)
		}
	}
	for _, id := range r.c.BrokerIDs() {
		r.restart(id, func() { r.must(os.Remove(filepath.Join(r.replicaDir(id, "invented"), "partition.metadata"))) })
		r.awaitFullISRs("invented")
	}
}

func (r *remedyLab) leftoverDirectories() {
	if r.release != oldKafka { // there, a missing file is no finding, because the upgrade writes it
		r.createOn("bare", 1, 2, 3)
		r.must(os.Remove(filepath.Join(r.replicaDir(1, "bare"), "partition.metadata")))
		r.remedy("MIG358", "bare-0")
		r.restart(1, nil)
		r.awaitFullISRs()
	}

	r.createOn("elsewhere", 1, 2)
	dir := r.replicaDir(3, "elsewhere")
	r.must(os.CopyFS(dir, os.DirFS(r.replicaDir(1, "elsewhere"))))
	r.edit(filepath.Join(dir, "partition.metadata"), r.topicID("elsewhere"), foreignTopicID)
	r.remedy("MIG358", "elsewhere-0")
	r.restart(3, func() { r.moveAway(dir) })
}

func (r *remedyLab) brokenMetaProperties() {
	meta := func(id int32) string { return filepath.Join(r.c.DataDir(id), "meta.properties") }

	r.createOn("kept", 1, 2, 3)
	r.edit(meta(3), "broker.id=3", "broker.id=4")
	r.remedy("MIG302", "meta.properties")
	r.edit(meta(3), "broker.id=4", "broker.id=3")

	r.must(os.Remove(meta(1)))
	r.remedy("MIG304", "meta.properties")
	r.restart(1, nil)
	r.awaitFullISRs()

	r.edit(meta(2), "version=0", "version=1")
	r.edit(meta(2), "broker.id=", "node.id=")
	r.remedy("MIG305", "meta.properties")
	r.restart(2, func() {
		write(r.t, meta(2), "version=0\nbroker.id=2\n"+regexp.MustCompile(`cluster\.id=.*\n`).FindString(r.read(meta(2))))
	})
	r.awaitFullISRs()

	const directoryID = "directory.id=Y29waWVkLWRpcmVjdG9yeQ\n" // a broker writes one only in migration mode
	for _, id := range []int32{2, 3} {
		write(r.t, meta(id), r.read(meta(id))+directoryID)
	}
	r.remedy("MIG307", "meta.properties")
	r.restart(3, func() { r.edit(meta(3), directoryID, "") })
}

func (r *remedyLab) unknownDirectories() {
	for _, name := range []string{"backup", "lost+found", ".snapshot", "orders-0.old"} {
		dir := filepath.Join(r.c.DataDir(3), name)
		r.must(os.Mkdir(dir, 0o700))
		r.remedy("MIG462", name)
		r.must(r.c.Stop(r.ctx, "3"))
		r.must(r.c.Start(r.ctx, "3"))
		_, err := r.c.WaitLog(r.ctx, 3, "server.log", regexp.MustCompile(regexp.QuoteMeta(name)+"' is not in the form of topic-partition"))
		r.must(err)
		poll(r.ctx, r.t, "broker 3 exits", func() bool { running, err := r.c.Running(r.ctx, "3"); return err == nil && !running })
		r.moveAway(dir)
	}
	r.restart(3, nil)
}
