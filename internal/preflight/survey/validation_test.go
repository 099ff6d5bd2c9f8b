package survey

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// fakeJava records each input file and replays the output of Kafka 3.9.2 for the same error from
// testdata.
const fakeJava = `#!/bin/sh
file=$(cat)
echo "$*" >> "$0.arguments"
printf '%s\n--\n' "$file" >> "$0.files"
answer=takes
case $file in
*log.retention.ms=0*) answer=rule ;;
*com.acme*) answer=class ;;
*"broker.id=7"*) answer=no-kafka ;;
esac
cat "TESTDATA/$answer.txt"
exit 1
`

// newValidationSurvey returns a cluster whose brokers run locally with fakeJava and whose
// controllers are not running yet.
func newValidationSurvey(t *testing.T, more map[int32]string) (s findings.Survey, java string) {
	t.Helper()
	testdata, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	java = filepath.Join(t.TempDir(), "java")
	if err := os.WriteFile(java, []byte(strings.ReplaceAll(fakeJava, "TESTDATA", testdata)), 0o700); err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1, 0)
	s.Migration = config.Migration{ZooKeeper: config.ZooKeeper{Connect: "zk:2181"}, Kafka: config.Kafka{Version: "3.9.2"},
		Quorum: config.Quorum{Mode: "static", Listener: config.QuorumListener{Name: "CONTROLLER", Protocol: "PLAINTEXT", Port: 9093}}}
	s.Snapshot.Files, s.Machines = map[int32]facts.Fact[facts.File]{}, map[int32]findings.Machine{}
	s.Snapshot.Dynamic = facts.Known(map[string]map[string]*string{}, "test", now)
	for _, id := range []int32{1, 2, 3} {
		s.Migration.Nodes = append(s.Migration.Nodes, config.Node{Node: cluster.Node{ID: id, Role: cluster.Broker, Host: fmt.Sprint("b", id)}, Access: config.Access{Kind: "local"}, Properties: "/etc/kafka/server.properties"})
		text := fmt.Sprintf("broker.id=%d\nlisteners=PLAINTEXT://b%d:9092\ninter.broker.protocol.version=3.9\nzookeeper.connect=zk:2181\nlog.dirs=/data\nssl.key.password=hunter2\n%s", id, id, more[id])
		s.Snapshot.Files[id] = facts.Known(facts.File{Exists: true, Content: []byte(text), SHA256: fmt.Sprint(id, more[id]), Mode: cluster.ZK}, "test", now)
		s.Machines[id] = findings.Machine{Process: facts.Known(findings.Process{PID: fmt.Sprint(os.Getpid()), Java: java, ClassPath: "/opt/kafka/libs/*"}, "test", now)}
	}
	for _, id := range []int32{3001, 3002, 3003} {
		s.Migration.Nodes = append(s.Migration.Nodes, config.Node{Node: cluster.Node{ID: id, Role: cluster.Controller, Host: fmt.Sprint("c", id), Port: 9093}, Access: config.Access{Kind: "local"}, Properties: "/etc/kafka/controller.properties",
			LogDirs: []string{"/meta"}, Settings: []config.Setting{{Key: "log.dirs", Value: "/meta"}}})
		s.Snapshot.Files[id] = facts.Known(facts.File{}, "test", now)
	}
	return s, java
}

func readIfExists(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return string(text)
}

// summarizeValidations returns one line for each rejected or unvalidated file.
func summarizeValidations(s findings.Survey) string {
	var out []string
	for _, n := range s.Migration.Nodes {
		for _, r := range s.Readings[n.ID] {
			rejection, known := r.Refusal.Get()
			if !known {
				rejection = "? " + r.Refusal.Cause()
			}
			if rejection != "" {
				out = append(out, fmt.Sprintf("%d %s: %s", n.ID, r.Mode, rejection))
			}
		}
	}
	return strings.Join(out, "\n")
}

func TestValidation_RunsOncePerEquivalentFile(t *testing.T) {
	s, java := newValidationSurvey(t, nil)
	var cache Cache
	now := time.Unix(1000, 0)
	for range 2 { // the second run uses the cache
		readings(t.Context(), &s, &cache, now)
		if got := summarizeValidations(s); got != "" {
			t.Errorf("valid files: %s", got)
		}
		for _, n := range s.Migration.Nodes {
			if len(s.Readings[n.ID]) != 2 {
				t.Errorf("%s has %d planned files, want 2", n.Name(), len(s.Readings[n.ID]))
			}
		}
	}
	files := readIfExists(t, java+".files")
	if n := strings.Count(files, "--\n"); n != 4 {
		t.Errorf("%d validations, want one per role and mode:\n%s", n, files)
	}
	if strings.Contains(files+readIfExists(t, java+".arguments"), "hunter2") {
		t.Error("a password was passed to the tool")
	}
}

func TestValidation_RunsAgainAfterAKafkaUpgrade(t *testing.T) {
	s, java := newValidationSurvey(t, nil)
	var cache Cache
	now := time.Unix(1000, 0)
	broker := s.Migration.Nodes[0]
	process, _ := s.Machines[broker.ID].Process.Get() // its class path is a wildcard
	for _, series := range []string{"3.6", "3.6", "3.9"} {
		k := validator{series: series, looker: looker{machine: remote.NewLocal(), node: broker}, process: process}
		cache.validations.validate(t.Context(), k, broker, []byte("broker.id=1\n"), now)
	}
	if n := strings.Count(readIfExists(t, java+".files"), "--\n"); n != 2 {
		t.Errorf("%d validations, want one per Kafka version", n)
	}
}

func TestValidation_ChecksCurrentFiles(t *testing.T) {
	const rule = "log.retention.ms must be unlimited (-1) or, greater than or equal to 1"
	for name, c := range map[string]struct {
		more map[int32]string
		want string
	}{
		"invalid value":                   {map[int32]string{2: "log.retention.ms=0\n"}, "2 : " + rule},
		"missing class":                   {map[int32]string{3: "principal.builder.class=com.acme.Builder\n"}, "3 : Invalid value com.acme.Builder for configuration principal.builder.class: Class com.acme.Builder could not be found."},
		"placeholder in a regular config": {map[int32]string{1: "num.io.threads=${env:KEEP}\n"}, "1 zk-migrating: ? it has placeholders in configs other than secrets"},
		"placeholder in a password":       {map[int32]string{1: "ssl.keystore.password=${vault:a:b}\nconfig.providers=vault\n"}, ""},
	} {
		s, _ := newValidationSurvey(t, c.more)
		readings(t.Context(), &s, nil, time.Unix(1000, 0))
		if got := summarizeValidations(s); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// A setting from migrations.yaml appears only in the planned files.
func TestValidation_ChecksPlannedFiles(t *testing.T) {
	s, _ := newValidationSurvey(t, nil)
	s.Migration.Nodes[1].Settings = []config.Setting{{Key: "log.retention.ms", Value: "0"}}
	s.Migration.Nodes[4].Settings = append(s.Migration.Nodes[4].Settings, config.Setting{Key: "principal.builder.class", Value: "com.acme.Builder"})
	readings(t.Context(), &s, nil, time.Unix(1000, 0))
	got := summarizeValidations(s)
	if !strings.HasPrefix(got, "2 zk-migrating: log.retention.ms must") {
		t.Errorf("broker 2: %q", got)
	}
	if !strings.Contains(got, "\n3002 kraft-migrating: ? Invalid value com.acme.Builder") {
		t.Errorf("want an unknown result for a class that may exist only on the controller's host: %q", got)
	}
}

func TestValidation_ToolFailureIsUnknown(t *testing.T) {
	s, java := newValidationSurvey(t, nil)
	var cache Cache
	now := time.Unix(1000, 0)
	if err := os.WriteFile(java, []byte("#!/bin/sh\necho x >> \"$0.files\"\necho 'Error: Could not find or load main class kafka.tools.StorageTool'\nexit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		readings(t.Context(), &s, &cache, now)
	}
	if got := summarizeValidations(s); strings.Count(got, "? kafka-storage.sh printed") != 6 {
		t.Errorf("%s", got)
	}
	if n := strings.Count(readIfExists(t, java+".files"), "x"); n != 2 {
		t.Errorf("the tool ran %d times, want once for brokers and once for controllers", n)
	}
	readings(t.Context(), &s, &cache, now.Add(intervalWhenClear))
	if n := strings.Count(readIfExists(t, java+".files"), "x"); n != 4 {
		t.Errorf("the tool ran %d times after an hour, want 4", n)
	}
	for id := range s.Machines {
		s.Machines[id] = findings.Machine{}
	}
	readings(t.Context(), &s, &cache, now)
	if len(s.Readings) != 0 {
		t.Errorf("%d nodes were validated without a running process", len(s.Readings))
	}
}

func TestParseValidation_SeparatesRejectionsFromFailures(t *testing.T) {
	const trace = "\n\tat kafka.server.KafkaConfig.<init>(KafkaConfig.scala:182)\nexit 1\n"
	for text, want := range map[string]string{
		"Found log directory:\n  /data\n\nexit 0\n": "",
		"No directories specified.\nexit 0\n":       "",
		"exit 124\n":                                "? kafka-storage.sh took longer than a minute",
		"exit 137\n":                                `? kafka-storage.sh printed "exit 137"`,
		"Exception in thread \"main\" java.lang.OutOfMemoryError: Java heap space" + trace:                                               `? kafka-storage.sh failed: "java.lang.OutOfMemoryError: Java heap space"`,
		"Exception in thread \"main\" java.lang.IllegalArgumentException: x\n\tat a.B.c(B.java)":                                         `? kafka-storage.sh failed: "java.lang.IllegalArgumentException: x"`,
		"Exception in thread \"main\" java.lang.NumberFormatException: For input string: \"9x\"" + trace:                                 `For input string: "9x"`,
		"Exception in thread \"main\" org.apache.kafka.common.config.ConfigException: Invalid value a\nb for configuration c: d" + trace: "Invalid value a b for configuration c: d",
		"Exception in thread \"main\" java.lang.IllegalArgumentException: requirement failed: password=hunter2" + trace:                  "password=[redacted]",
	} {
		got, err := parseValidation(text)
		if err != nil {
			got = "? " + err.Error()
		}
		if got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}
