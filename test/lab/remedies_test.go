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

// oldKafka differs in how it handles topic IDs, ISR changes and meta.properties.
const oldKafka = "2.8.2"

var (
	currentKafka = []string{lab.DefaultVersion}
	bothKafkas   = []string{lab.DefaultVersion, oldKafka}
)

// checkRemedies runs the cases in order, on one cluster for each version.
func checkRemedies(t *testing.T, versions []string, o lab.Options, cases []remedyCase) {
	nightly(t)
	t.Parallel()
	for _, o.Version = range versions {
		t.Run(o.Version, func(t *testing.T) { followRemedies(t, o, cases) })
	}
}

type remedyLab struct {
	t        *testing.T
	ctx      context.Context
	c        *lab.Cluster
	release  string
	zk       *zk.Conn
	config   string
	records  *ackedRecords
	baseline []string // the blocking findings before any fault, which other cases need not clear
	followed []string // the findings whose remedies this case has taken
}

func followRemedies(t *testing.T, o lab.Options, cases []remedyCase) {
	y := lab.YAMLOptions{Name: "payments", PollInterval: "200ms"}
	if o.Version != lab.DefaultVersion {
		y.Software = []lab.Jars{jarsFor(t, lab.Options{})} // an older cluster can only migrate after an upgrade
	}
	o.ExtraBroker = append([]string{"replica.lag.time.max.ms=4000", "auto.leader.rebalance.enable=false", "controlled.shutdown.retry.backoff.ms=500"}, o.ExtraBroker...)
	c := startCluster(t, o)
	// The start check would run a JVM for each node in every preflight.
	config := strings.ReplaceAll(c.MigrationsYAML(y), ", install: ", ", verify: false, install: ")
	shared := remedyLab{c: c, release: o.Version, zk: connectZooKeeper(t, c), config: writeFile(t, config), records: newAckedRecords(c)}
	shared.baseline, _, _ = preflight(t.Context(), t, shared.config)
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
	blocks, warnings, said := preflight(r.ctx, r.t, r.config)
	if slices.ContainsFunc(blocks, func(code string) bool { return !slices.Contains(r.baseline, code) }) ||
		slices.ContainsFunc(append(blocks, warnings...), func(code string) bool { return slices.Contains(r.followed, code) }) {
		r.t.Fatalf("findings remain:\n%s", said)
	}
	r.elect()
}

// remedy returns the fix that preflight recommends for the finding at a location.
func (r *remedyLab) remedy(code, where string) string {
	r.t.Helper()
	_, out, _ := runMigrator(r.ctx, r.t, "preflight", "payments", "--config", r.config, "--json")
	var others []string
	for _, f := range decodeAs[report.Report](r.t, out).Findings {
		for _, item := range f.Items {
			if f.Code == code && strings.Contains(item.Where, where) {
				r.t.Logf("%s %s: %s. %s", code, item.Where, item.Seen, item.Fix)
				r.followed = append(r.followed, code)
				return item.Fix
			}
			others = append(others, f.Code+" "+item.Where+": "+item.Seen)
		}
	}
	r.t.Fatalf("preflight does not report %s at %s, but:\n%s", code, where, strings.Join(others, "\n"))
	return ""
}

var shellCommand = regexp.MustCompile("`((?:create|set|delete|deleteall) [^`]*)`|CONNECT (delete(?:all)? /\\S+)")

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
	args := []string{"-server", r.c.ZooKeeperConnect()}
	for _, word := range shellWord.FindAllStringSubmatch(command, -1) {
		args = append(args, word[1]+word[2]+word[3])
	}
	r.tool("org.apache.zookeeper.ZooKeeperMain", args...)
}

// shellWord splits a line as the interactive shell does.
var shellWord = regexp.MustCompile(`([^"'\s]\S*)|"([^"]*)"|'([^']*)'`)

func (r *remedyLab) tool(class string, args ...string) string {
	r.t.Helper()
	out, err := r.c.Tool(r.ctx, "1", class, args...)
	if err != nil {
		r.t.Fatalf("%s %v: %v\n%s", class, args, err, out)
	}
	return out
}

// alterConfigs runs the class behind kafka-configs.sh, which validates more than the brokers do.
func (r *remedyLab) alterConfigs(kind, name string, args ...string) {
	r.t.Helper()
	r.tool("kafka.admin.ConfigCommand", append([]string{"--bootstrap-server", r.c.Bootstrap()[0], "--entity-type", kind, "--entity-name", name, "--alter"}, args...)...)
}

// editZnode follows a remedy that leaves the corrected content to the operator.
func (r *remedyLab) editZnode(fix, path, from, to string) {
	r.t.Helper()
	r.runCommands(strings.Replace(fix, "'JSON'", "'"+strings.Replace(r.get(path), from, to, 1)+"'", 1))
}

func (r *remedyLab) hasConfig(entity, key, want string) {
	r.t.Helper()
	if configs := decodeAs[struct{ Config map[string]string }](r.t, r.get("/config/"+entity)).Config; configs[key] != want {
		r.t.Errorf("%s has %v, want %s=%s", entity, configs, key, want)
	}
}

func (r *remedyLab) admin() *kadm.Client {
	client := r.records.client(r.t)
	r.t.Cleanup(client.Close)
	return kadm.NewClient(client)
}

func (r *remedyLab) awaitDeletion(topic string) {
	r.t.Helper()
	poll(r.ctx, r.t, "Kafka deletes "+topic, func() bool {
		marked, _, err := r.zk.Exists("/admin/delete_topics/" + topic)
		return err == nil && !marked
	})
	if present, _, err := r.zk.Exists("/brokers/topics/" + topic); present || err != nil {
		r.t.Fatalf("the znode of %s remains (%v)", topic, err)
	}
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
	r.awaitTopicIDOnDisk(topic, replicas)
}

// awaitTopicIDOnDisk starts an election on Kafka 2.8, which writes the ID only with a replica's second LeaderAndIsr request.
func (r *remedyLab) awaitTopicIDOnDisk(topic string, replicas []int32) {
	r.t.Helper()
	if r.release == oldKafka {
		was := r.controller() // cases choose their replicas by it
		poll(r.ctx, r.t, "the same broker is the controller again", func() bool { r.elect(); return r.controller() == was })
	}
	for _, id := range replicas {
		poll(r.ctx, r.t, "the replica has partition.metadata", func() bool { return exists(filepath.Join(r.replicaDir(id, topic), "partition.metadata")) })
	}
}

func (r *remedyLab) deleteTopic(topic string) error {
	_, err := r.admin().DeleteTopic(r.ctx, topic)
	return err
}

func (r *remedyLab) controller() int32 {
	return decodeAs[struct{ BrokerID int32 }](r.t, r.get("/controller")).BrokerID
}

func (r *remedyLab) otherBrokers(id int32) []int32 {
	return slices.DeleteFunc(r.c.BrokerIDs(), func(other int32) bool { return other == id })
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

type storedState struct {
	Leader int32
	ISR    []int32
}

func (r *remedyLab) state(topic string) storedState {
	return decodeAs[storedState](r.t, r.get(statePath(topic)))
}

func (r *remedyLab) topicID(topic string) string {
	return decodeAs[struct {
		ID string `json:"topic_id"`
	}](r.t, r.get("/brokers/topics/"+topic)).ID
}

func (r *remedyLab) replicaDir(id int32, topic string) string {
	if second := filepath.Join(r.secondDisk(id), topic+"-0"); exists(second) {
		return second
	}
	return filepath.Join(r.c.DataDir(id), topic+"-0")
}

// secondDisk is a log directory only in clusters that list it in log.dirs.
func (r *remedyLab) secondDisk(id int32) string { return r.c.DataDir(id) + "2" }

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

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
