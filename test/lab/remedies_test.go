package lab_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	report "migrator/internal/preflight"

	"migrator/internal/rehearse/lab"
)

// Each case creates a fault and follows the remedy of its finding. Commands are taken from
// preflight's output. Steps in prose are coded here, so change a case when its remedy changes.
type remedyCase struct {
	name   string
	follow func(*remedyLab)
}

func TestRemedies_ForPartitionStatesDoNoHarm(t *testing.T) {
	checkRemedies(t, []remedyCase{
		{"MIG215 unparsable", (*remedyLab).unparsableState},
		{"MIG215 deleted", (*remedyLab).deletedState},
		{"MIG215 never served", (*remedyLab).unservedState},
	})
}

func TestRemedies_ForTopicZnodesDoNoHarm(t *testing.T) {
	checkRemedies(t, []remedyCase{
		{"MIG211 served", (*remedyLab).unparsableTopic},
		{"MIG211 never served", (*remedyLab).unservedTopic},
		{"MIG213", (*remedyLab).copiedTopic},
		{"MIG214 after an election", (*remedyLab).emptiedTopic},
	})
}

func TestRemedies_ForControllerZnodesDoNoHarm(t *testing.T) {
	checkRemedies(t, []remedyCase{
		{"MIG207 deleted", (*remedyLab).deletedEpoch},
		{"MIG207 unparsable, MIG205 no controller", (*remedyLab).unparsableEpoch},
		{"MIG208", (*remedyLab).brokenProducerIDs},
		{"MIG201 MIG202", (*remedyLab).leftoverMigration},
		{"MIG205", (*remedyLab).staleController},
		{"MIG206 MIG223 MIG224 MIG226", (*remedyLab).leftoverKRaftController},
	})
}

func TestRemedies_ForLogDirectoriesDoNoHarm(t *testing.T) {
	nightly(t)
	t.Parallel()
	followRemedies(t, lab.DefaultVersion, []remedyCase{
		{"MIG358 a follower has another ID", (*remedyLab).staleFollower},
		{"MIG358 every replica has another ID", (*remedyLab).inventedTopicID},
		{"MIG358 no file and no assignment", (*remedyLab).leftoverDirectories},
		{"MIG304 MIG305 MIG307", (*remedyLab).brokenMetaProperties},
	})
}

func checkRemedies(t *testing.T, cases []remedyCase) {
	nightly(t)
	t.Parallel()
	t.Run(lab.DefaultVersion, func(t *testing.T) { followRemedies(t, lab.DefaultVersion, cases) })
}

type remedyLab struct {
	t       *testing.T
	ctx     context.Context
	c       *lab.Cluster
	zk      *zk.Conn
	config  string
	records *ackedRecords
}

func followRemedies(t *testing.T, version string, cases []remedyCase) {
	y := lab.YAMLOptions{Name: "payments", PollInterval: "200ms"}
	c := startCluster(t, lab.Options{Version: version, ExtraBroker: []string{"replica.lag.time.max.ms=4000", "auto.leader.rebalance.enable=false", "controlled.shutdown.retry.backoff.ms=500"}})
	shared := remedyLab{c: c, zk: connectZooKeeper(t, c), config: writeFile(t, c.MigrationsYAML(y)), records: newAckedRecords(c)}
	// Some damage shows only when a partition next changes its leader or ISR.
	for _, one := range append(cases, remedyCase{"rolling restart", (*remedyLab).rollingRestart}) {
		passed := t.Run(one.name, func(t *testing.T) {
			ctx, cancel := within(t.Context(), 30*time.Second)
			defer cancel()
			r := shared
			r.t, r.ctx = t, ctx
			one.follow(&r)
			r.isHealthy()
		})
		if !passed {
			return // the cluster is damaged
		}
	}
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
	r.createOn("bare", 1, 2, 3)
	r.must(os.Remove(filepath.Join(r.replicaDir(1, "bare"), "partition.metadata")))
	r.remedy("MIG358", "bare-0")
	r.restart(1, nil)
	r.awaitFullISRs()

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

func (r *remedyLab) rollingRestart() {
	for _, id := range r.c.BrokerIDs() {
		r.restart(id, nil)
		r.awaitFullISRs()
	}
}

// isHealthy checks the cluster as the remedy left it, and then that another controller can take over.
func (r *remedyLab) isHealthy() {
	r.t.Helper()
	r.awaitController()
	r.awaitFullISRs()
	r.records.verify(r.ctx, r.t)
	r.awaitFullISRs()
	if blocks, warnings, said := preflight(r.ctx, r.t, r.config); len(blocks) > 0 || slices.Contains(warnings, "MIG224") || slices.Contains(warnings, "MIG226") {
		r.t.Fatalf("findings remain:\n%s", said)
	}
	r.elect()
}

// remedy is what preflight advises for the finding at a place.
func (r *remedyLab) remedy(code, where string) string {
	r.t.Helper()
	_, out, _ := runMigrator(r.ctx, r.t, "preflight", "payments", "--config", r.config, "--json")
	var others []string
	for _, f := range decodeAs[report.Report](r.t, out).Findings {
		for _, item := range f.Items {
			if f.Code == code && strings.Contains(item.Where, where) {
				r.t.Logf("%s %s: %s. %s", code, item.Where, item.Seen, item.Fix)
				return item.Fix
			}
			others = append(others, f.Code+" "+item.Where+": "+item.Seen)
		}
	}
	r.t.Fatalf("preflight does not report %s at %s, but:\n%s", code, where, strings.Join(others, "\n"))
	return ""
}

var shellCommand = regexp.MustCompile("`((?:create|set|delete) /[^`]*)`|CONNECT (delete(?:all)? /\\S+)")

func shellCommands(fix string) (commands []string) {
	for _, match := range shellCommand.FindAllStringSubmatch(fix, -1) {
		commands = append(commands, match[1]+match[2])
	}
	return commands
}

func (r *remedyLab) runCommands(fix string) {
	r.t.Helper()
	commands := shellCommands(fix)
	if len(commands) == 0 {
		r.t.Fatalf("the remedy has no command: %s", fix)
	}
	for _, command := range commands {
		r.shell(command)
	}
}

// shell runs the class behind zookeeper-shell.sh.
func (r *remedyLab) shell(command string) {
	r.t.Helper()
	_, err := r.c.Tool(r.ctx, "1", "org.apache.zookeeper.ZooKeeperMain", append([]string{"-server", r.c.ZooKeeperConnect()}, strings.Fields(command)...)...)
	r.must(err)
}

func (r *remedyLab) restart(id int32, whileStopped func()) {
	r.t.Helper()
	r.must(r.c.Stop(r.ctx, fmt.Sprint(id)))
	if whileStopped != nil {
		whileStopped()
	}
	r.must(r.c.Start(r.ctx, fmt.Sprint(id)))
	r.must(r.c.Ready(r.ctx, fmt.Sprint(id)))
}

func (r *remedyLab) elect() {
	r.t.Helper()
	r.must(r.zk.Delete("/controller", -1))
	r.awaitController()
}

// awaitController creates a topic and waits until every broker has it. The controller handles
// events in order, so it has then handled every earlier change, and the brokers accept its epoch.
func (r *remedyLab) awaitController() {
	r.t.Helper()
	topic := fmt.Sprint("probe-", time.Now().UnixNano())
	r.create("/brokers/topics/"+topic, `{"version":1,"partitions":{"0":[1,2,3]}}`)
	for _, id := range r.c.BrokerIDs() {
		poll(r.ctx, r.t, fmt.Sprintf("broker %d learns of a new topic", id), func() bool {
			return slices.ContainsFunc(r.topicsAt(id), func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == topic })
		})
	}
}

// topicsAt is empty while the broker does not answer.
func (r *remedyLab) topicsAt(id int32) []kmsg.MetadataResponseTopic {
	client := r.records.client(r.t)
	defer client.Close()
	response, err := kmsg.NewPtrMetadataRequest().RequestWith(r.ctx, client.SeedBrokers()[slices.Index(r.c.BrokerIDs(), id)])
	if err != nil {
		return nil
	}
	return response.Topics
}

func (r *remedyLab) awaitFullISRs(except ...string) {
	r.t.Helper()
	short := func(t kmsg.MetadataResponseTopic) bool {
		return !slices.Contains(except, *t.Topic) && slices.ContainsFunc(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool {
			return p.Leader < 0 || len(p.ISR) != len(p.Replicas)
		})
	}
	for _, id := range r.c.BrokerIDs() {
		poll(r.ctx, r.t, fmt.Sprintf("broker %d reports full ISRs", id), func() bool {
			topics := r.topicsAt(id)
			return len(topics) > 0 && !slices.ContainsFunc(topics, short)
		})
	}
}

func (r *remedyLab) createOn(topic string, replicas ...int32) {
	r.t.Helper()
	r.create("/brokers/topics/"+topic, fmt.Sprintf(`{"version":1,"partitions":{"0":%s}}`, strings.ReplaceAll(fmt.Sprint(replicas), " ", ",")))
	r.awaitController()
	r.records.write(r.ctx, r.t, topic)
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

func (r *remedyLab) deleteTopic(topic string) error {
	client := r.records.client(r.t)
	defer client.Close()
	_, err := kadm.NewClient(client).DeleteTopic(r.ctx, topic)
	return err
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

func (r *remedyLab) controller() int32 {
	return decodeAs[struct{ BrokerID int32 }](r.t, r.get("/controller")).BrokerID
}

func (r *remedyLab) otherBrokers(id int32) []int32 {
	return slices.DeleteFunc(r.c.BrokerIDs(), func(other int32) bool { return other == id })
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

func (r *remedyLab) highestLogged(id int32, file, pattern string) (highest int32) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(r.read(r.c.LogPath(id, file)), -1) {
		n, err := strconv.ParseInt(match[1], 10, 32)
		r.must(err)
		highest = max(highest, int32(n))
	}
	return highest
}

func statePath(topic string) string { return "/brokers/topics/" + topic + "/partitions/0/state" }

func (r *remedyLab) state(topic string) struct{ ISR []int32 } {
	return decodeAs[struct{ ISR []int32 }](r.t, r.get(statePath(topic)))
}

func (r *remedyLab) topicID(topic string) string {
	return decodeAs[struct {
		ID string `json:"topic_id"`
	}](r.t, r.get("/brokers/topics/"+topic)).ID
}

func (r *remedyLab) replicaDir(id int32, topic string) string {
	return filepath.Join(r.c.DataDir(id), topic+"-0")
}

func (r *remedyLab) hasNoDirectory(topic string) {
	r.t.Helper()
	for _, id := range r.c.BrokerIDs() {
		if _, err := os.Stat(r.replicaDir(id, topic)); !errors.Is(err, os.ErrNotExist) {
			r.t.Fatalf("broker %d has a directory for %s (%v)", id, topic, err)
		}
	}
}

func (r *remedyLab) moveAway(dir string) {
	r.t.Helper()
	r.must(os.Rename(dir, filepath.Join(dir, "..", "..", filepath.Base(dir))))
}

func (r *remedyLab) read(file string) string {
	r.t.Helper()
	data, err := os.ReadFile(file)
	r.must(err)
	return string(data)
}

func (r *remedyLab) edit(file, from, to string) {
	r.t.Helper()
	text := r.read(file)
	if from == "" || !strings.Contains(text, from) {
		r.t.Fatalf("%s lacks %q:\n%s", file, from, text)
	}
	write(r.t, file, strings.Replace(text, from, to, 1))
}

func creation(path, data string) *zk.CreateRequest {
	return &zk.CreateRequest{Path: path, Data: []byte(data), Acl: zk.WorldACL(zk.PermAll)}
}

func (r *remedyLab) create(path, data string) {
	r.t.Helper()
	_, err := r.zk.Multi(creation(path, data))
	r.must(err)
}

func (r *remedyLab) set(path, data string) {
	r.t.Helper()
	_, err := r.zk.Set(path, []byte(data), -1)
	r.must(err)
}

func (r *remedyLab) get(path string) string {
	r.t.Helper()
	data, _, err := r.zk.Get(path)
	r.must(err)
	return string(data)
}

func (r *remedyLab) version(path string) int32 {
	r.t.Helper()
	_, stat, err := r.zk.Exists(path)
	r.must(err)
	return stat.Version
}

func (r *remedyLab) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
