package lab_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/test/testcmd"
)

// MIG311: an operator has started the controllers by hand, without the migration flag.
func TestRemedies_ForAQuorumThatCannotMigrateDoNoHarm(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	y := quick()
	y.Name = "payments"
	r := remedyLab{t: t, c: c, zk: connectZooKeeper(t, c), config: writeFile(t, c.MigrationsYAML(y))}
	k := newKRaft(t, c)
	k.voters, r.ctx = len(k.ids), k.ctx
	for _, id := range k.ids {
		write(t, c.PropertiesPath(id), k.properties(id))
		r.tool("kafka.tools.StorageTool", "format", "--cluster-id="+r.clusterID(), "--config", c.PropertiesPath(id))
	}
	k.each(k.Start, k.ids...)
	k.each(k.Ready, k.ids...)

	fix := r.remedy("MIG311", strconv.Itoa(int(k.ids[0])))
	args := regexp.MustCompile(`(--bootstrap-controller) HOST:PORT (\S+) (\S+)`).FindStringSubmatch(fix)
	if args == nil {
		t.Fatalf("the remedy has no command: %s", fix)
	}
	described := metadataQuorumTool(t, slices.Insert(args[1:], 1, k.address(k.ids[0]))...)
	if !regexp.MustCompile(`CurrentObservers:\s+\[\]`).MatchString(described) {
		t.Fatalf("the quorum has observers:\n%s", described)
	}
	k.each(k.Stop, k.ids...)
	for _, id := range k.ids {
		r.must(os.Rename(c.DataDir(id), c.DataDir(id)+".unused"))
		r.must(os.Remove(c.PropertiesPath(id)))
	}

	tr := upgrader{writer: startWriter(t, c), operator: newOperator(t, c, y)}
	tr.preflightBlocks()
	tr.drive(5*time.Minute, offers(string(cluster.Hybrid)))
	tr.lostNoRecord()
}

// metadataQuorumTool runs the class behind kafka-metadata-quorum.sh, whose JAR the brokers do not need.
func metadataQuorumTool(t *testing.T, args ...string) string {
	t.Helper()
	libs := filepath.Join(installation(t, lab.DefaultVersion).Home, "libs")
	runScript(t, `mvn -q -B dependency:copy -Dartifact="org.apache.kafka:kafka-tools:$1" -DoutputDirectory="$2"`, lab.DefaultVersion, libs)
	args = append([]string{"-cp", filepath.Join(libs, "*"), "org.apache.kafka.tools.MetadataQuorumCommand"}, args...)
	return testcmd.Run(t, findJava(t), args...)
}
