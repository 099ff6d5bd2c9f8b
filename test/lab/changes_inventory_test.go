package lab_test

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/configgen"
	"migrator/internal/phases/changes"
	"migrator/internal/rehearse/lab"
)

// traces match the items of an inventory, and the writes to ZooKeeper, that each row of the table explains.
var traces = map[changes.ID]*regexp.Regexp{
	"properties":                 regexp.MustCompile(`^file .*/(server|controller)\.properties$|^config \d+ (process\.roles|(node|broker)\.id|controller\.\S+|listener\.security\S+|zookeeper\.(connect|session|metadata)\S*|inter\.broker\S+)$`),
	"file-backups":               regexp.MustCompile(`^file .*\.properties\.migrator-\w+\.bak$`),
	"archives":                   regexp.MustCompile(`^file .*\.migrator-reverted-[\w-]+$`),
	"lock":                       regexp.MustCompile(`^(znode|write \w+) /migrator(/driver|/journal)?$`),
	"probes":                     regexp.MustCompile(`^write error`),
	"canary-clients":             regexp.MustCompile(`^(group|transaction) __migrator_canary`),
	"controller-role":            regexp.MustCompile(`^write delete /(controller|migration)$`),
	"epochs":                     regexp.MustCompile(`^write setData (/controller_epoch|/brokers/topics/\S+/state)$`),
	"in-flight-requests":         regexp.MustCompile(`^config \d+ ` + configgen.InFlightKey),
	changes.SuspendedRebalancing: regexp.MustCompile(`^config \d+ ` + configgen.RebalanceIntervalKey),
	changes.CanaryTopic:          regexp.MustCompile(`^(topic |topic-config |znode \S+/|file \S+/)__migrator_canary(-\d+)?($|[ /])`),
	changes.CanaryNotifications:  regexp.MustCompile(`^write delete /config/changes/`),
	changes.TokenNotifications:   regexp.MustCompile(`/delegation_token/token_changes/`),
	changes.Placeholder:          regexp.MustCompile(`__migrator_hold`),
	changes.ScramGuards:          regexp.MustCompile(`migrator-guard-`),
}

// kafkasOwn matches what Kafka changes in any migration, and for the test's own requests.
var kafkasOwn = regexp.MustCompile(`^znode /(controller|controller_epoch|migration|feature|latest_producer_id_block|brokers/ids/\d+|config/changes/\S+|config/users/app-7|brokers/topics/orders(/partitions/0/state)?)$` +
	`|__consumer_offsets|__transaction_state|__cluster_metadata` +
	`|^file \S+/(meta\.properties|bootstrap\.checkpoint|[\w-]+-checkpoint|\.lock|\S+-delete)$`)

func traceOf(item string) (changes.ID, bool) {
	for id, trace := range traces {
		if trace.MatchString(item) {
			return id, true
		}
	}
	return "", false
}

// inventory maps everything in ZooKeeper, in Kafka and in the nodes' directories to its content.
type inventory map[string]string

func (v inventory) has(item *regexp.Regexp) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(v)), item.MatchString)
}

func (v inventory) differences(other inventory) []string {
	all := maps.Clone(v)
	maps.Copy(all, other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(item string) bool {
		before, existed := v[item]
		after, exists := other[item]
		return before == after && existed == exists
	})
}

func takeInventory(t *testing.T, c *lab.Cluster) inventory {
	t.Helper()
	v, conn := inventory{}, connectZooKeeper(t, c)
	defer conn.Close()
	if err := errors.Join(v.addZnodes(conn, "/"), v.addKafka(t, c), v.addFiles(c)); err != nil {
		t.Fatal(err)
	}
	return v
}

func (v inventory) addZnodes(conn *zk.Conn, name string) error {
	data, _, err := conn.Get(name)
	acl, _, aclErr := conn.GetACL(name)
	children, _, listErr := conn.Children(name)
	if err = errors.Join(err, aclErr, listErr); errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	v["znode "+name] = fmt.Sprint(string(data), acl)
	for _, child := range children {
		err = errors.Join(err, v.addZnodes(conn, path.Join(name, child)))
	}
	return err
}

func (v inventory) addKafka(t *testing.T, c *lab.Cluster) error {
	ctx, admin := t.Context(), adminOf(t, c)
	topics, topicsErr := admin.ListTopicsWithInternal(ctx)
	topics.EachPartition(func(p kadm.PartitionDetail) {
		v[fmt.Sprintf("topic %s %d", p.Topic, p.Partition)] = fmt.Sprint(topics[p.Topic].ID, p.Replicas)
	})
	configs, configsErr := admin.DescribeTopicConfigs(ctx, topics.Names()...)
	brokers, brokersErr := admin.DescribeBrokerConfigs(ctx, c.BrokerIDs()...)
	for _, resource := range slices.Concat(configs, brokers) {
		for _, config := range resource.Configs {
			if strings.HasPrefix(config.Source.String(), "DYNAMIC") {
				v["topic-config "+resource.Name+" "+config.Key] = config.MaybeValue()
			}
		}
	}
	users, usersErr := admin.DescribeUserSCRAMs(ctx)
	for name, user := range users {
		v["user "+name] = fmt.Sprint(user.CredInfos)
	}
	quotas, quotasErr := admin.DescribeClientQuotas(ctx, false, nil)
	for _, quota := range quotas {
		v["quota "+quota.Entity.String()] = fmt.Sprint(quota.Values)
	}
	groups, groupsErr := admin.ListGroups(ctx)
	for name := range groups {
		v["group "+name] = ""
	}
	transactions, transactionsErr := admin.ListTransactions(ctx, nil, nil)
	for name := range transactions {
		v["transaction "+name] = ""
	}
	return errors.Join(topicsErr, configsErr, brokersErr, usersErr, quotasErr, groupsErr, transactionsErr)
}

// addFiles lists each node's directory down to the partitions, and the keys of its properties file.
func (v inventory) addFiles(c *lab.Cluster) (err error) {
	for _, id := range slices.Concat(c.BrokerIDs(), c.ControllerIDs()) {
		file, _ := os.ReadFile(c.PropertiesPath(id)) // a controller has none at first
		values, parseErr := configgen.Values(file)
		for key, value := range values {
			v[fmt.Sprint("config ", id, " ", key)] = value
		}
		root := filepath.Dir(c.PropertiesPath(id))
		err = errors.Join(err, parseErr, filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil || name == root || name == c.DataDir(id) || entry.Name() == "process":
				return nil // Kafka replaces its files meanwhile, and the lab keeps its own record of the process
			case name == filepath.Dir(c.LogPath(id, "server.log")):
				return fs.SkipDir
			}
			content, _ := os.ReadFile(name) // a directory has none
			if v["file "+strings.TrimPrefix(name, c.Dir())] = string(content); entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}))
	}
	return err
}

var (
	transaction = regexp.MustCompile(`session (0x\w+) cxid 0x\w+ zxid 0x\w+ `)
	operation   = regexp.MustCompile(`(?s)(?:^|^multi |;)(?:(error)|(create2?|delete|setData|setACL)[ :].{0,5}?(/[\w/.-]*))`)
)

// writesOfMigrator returns the writes of every ZooKeeper session except Kafka's, as "operation path".
func writesOfMigrator(t *testing.T, c *lab.Cluster) (writes []string) {
	t.Helper()
	logs, err := filepath.Glob(filepath.Join(c.Dir(), "nodes", "*", "data", "version-2", "log.*"))
	if err != nil || len(logs) == 0 {
		t.Fatalf("no transaction log in %s: %v", c.Dir(), err)
	}
	sessions, classes := map[string][]string{}, filepath.Join(jarsFor(t, lab.Options{}).Home, "libs", "*")
	for _, log := range logs {
		out, err := exec.CommandContext(t.Context(), findJava(t), "-cp", classes, "org.apache.zookeeper.server.persistence.TxnLogToolkit", log).Output()
		if err != nil {
			t.Fatal(err)
		}
		bodies := transaction.Split(string(out), -1)[1:]
		for i, header := range transaction.FindAllStringSubmatch(string(out), -1) {
			for _, op := range operation.FindAllStringSubmatch(bodies[i], -1) {
				sessions[header[1]] = append(sessions[header[1]], op[1]+op[2]+" "+op[3])
			}
		}
	}
	// A broker registers, and a controller claims /migration. migrator does neither.
	ofKafka := regexp.MustCompile(`^(create2? /brokers/ids/|(create2?|setData) /migration$)`)
	for _, session := range sessions {
		if !slices.ContainsFunc(session, ofKafka.MatchString) {
			writes = append(writes, session...)
		}
	}
	return writes
}
