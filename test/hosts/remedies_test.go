package hosts_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// MIG380: broker 1 has no volume.
func TestRemedies_ForDataInAContainerDoNoHarm(t *testing.T) {
	requireHosts(t)
	const example, volume = "../../docs/examples/compose/compose.yaml", `volumes: ["./kafka-1/data:/var/lib/kafka/data"]`
	definition, err := os.ReadFile(example)
	must(t, err)
	file := filepath.Join(t.TempDir(), "compose.yaml")
	must(t, os.WriteFile(file, []byte(strings.Replace(string(definition), volume, "#"+volume, 1)), 0o644))
	m, dir := startCompose(t, file, confluentImage())
	load := m.startWorkload(m.dialService, kgo.SeedBrokers("kafka-1:9092", "kafka-2:9092"))
	m.copyProperties(dir, "/etc/kafka/kafka.properties")
	m.put("ops", config, strings.ReplaceAll(m.readDoc("examples/compose/migrations.yaml"), "/srv/kafka", dir)+quickGates)

	items := m.failingPreflight(config)
	if len(items["MIG380"]) == 0 {
		t.Fatalf("preflight does not report MIG380: %+v", items)
	}
	placeholders := strings.NewReplacer("CONTAINER", "kafka-kafka-1-1", "DIR", "/var/lib/kafka/data", "TARGET", "kafka-1/data", "SERVICE", "kafka-1")
	commands := regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(placeholders.Replace(items["MIG380"][0].Fix), -1)
	if len(commands) != 2 {
		t.Fatalf("the remedy has the commands %q", commands)
	}

	m.until("the brokers have records", 3*time.Minute, func() bool { return load.stored() > minAcked })
	m.on("ops", "cd "+dir, "docker compose stop kafka-1", commands[0][1])
	if owner := m.on("ops", "cd "+dir, "docker cp kafka-kafka-1-1:/var/lib/kafka/data plain", "stat -c %u plain/meta.properties"); strings.TrimSpace(owner) != "0" {
		t.Errorf("a plain docker cp has kept the owner %s, so the remedy can be simpler", owner)
	}
	before := m.on("ops", "cat "+dir+"/kafka-1/data/meta.properties")
	m.on("ops", "cd "+dir, "sed -i 's|#volumes|volumes|' compose.yaml", commands[1][1])
	m.until("broker 1 has rejoined", 3*time.Minute, func() bool {
		return strings.Contains(m.on("ops", "cd "+dir, "docker compose logs kafka-1"), "[KafkaServer id=1] started") && load.replicated()
	})
	if after := m.on("ops", "cd "+dir, "docker compose exec -T kafka-1 cat /var/lib/kafka/data/meta.properties"); after != before {
		t.Errorf("broker 1 runs on another directory:\n%s", after)
	}
	t.Log(m.migrator(0, "preflight", "--config", config))
	load.verify()
}
