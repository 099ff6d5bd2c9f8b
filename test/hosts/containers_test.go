package hosts_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// kafkaImage is the image name in the manual's example. The test tags the host image with it.
const kafkaImage = "apache/kafka:3.9.2"

// containerUser has no user name, as in most images.
const containerUser = "1234:1234"

// Each node is a container whose directories are mounted at different paths, configured with the
// manual's unmodified examples. One broker is accessed through a sidecar. At the end, the container
// engine restarts, as it does in a host reboot.
func TestContainers_MigrateRevert(t *testing.T) {
	requireHosts(t)
	m := startContainers(t, buildMigrator(t))
	t.Log(m.migrator(0, "preflight", "payments", "--config", config))
	m.startServiceInContainer()
	m.drive(20*time.Minute, atRest(cluster.DualWrite))
	m.revertToInitial()
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	m.restartDaemon()
	m.until("a topic can be created after the container engine restart", 3*time.Minute, func() bool { return m.createTopic("after-the-restart") == nil })
}

// startContainers starts a containerized cluster, and ops, which can access the nodes' directories
// and the container engine.
func startContainers(t testing.TB, binary string) *hostCluster {
	t.Helper()
	m := &hostCluster{engine: startEngine(t), names: []string{"z1", "kafka-1", "kafka-2", "kafka-3", "kafka-3001", "kafka-3002", "kafka-3003", "ops"},
		bootstrap: []string{"kafka-1:9092", "kafka-2:9092", "kafka-3:9092"}}
	m.restartBroker = func(id int) { m.do("restart", "-t", "120", fmt.Sprint("kafka-", id)) }
	m.do("tag", image, kafkaImage)
	m.createNetwork()
	srv, kafka := t.TempDir(), m.createKafkaHome()
	for i, name := range m.names {
		inside := "/kafka"
		outside := m.subdir(srv, name)
		args := append(m.networkArgs(i), "-v", outside+":"+inside, "--user", containerUser, "--restart", "unless-stopped", "-v", kafka+":/opt/kafka:ro", kafkaImage)
		switch {
		case name == "ops":
			m.startOps(i, srv, kafka, binary)
		case name == "z1":
			m.do(append([]string{"run", "-d"}, javaCommand(args, "org.apache.zookeeper.server.quorum.QuorumPeerMain", inside+"/zookeeper.properties")...)...)
		case strings.HasPrefix(name, "kafka-300"):
			m.do(append([]string{"create"}, javaCommand(args, "kafka.Kafka", inside+"/controller.properties")...)...)
		default:
			m.do(append([]string{"run", "-d"}, javaCommand(args, "kafka.Kafka", inside+"/server.properties")...)...)
		}
		t.Cleanup(func() { m.do("rm", "-f", name) })
	}
	m.do("run", "-d", "--name", "kafka-3-files", "--volumes-from", "kafka-3", "--restart", "unless-stopped", kafkaImage, "sleep", "infinity")
	t.Cleanup(func() { m.do("rm", "-f", "kafka-3-files") })
	m.until("all three brokers are available", 3*time.Minute, func() bool { return m.createTopic("before") == nil })
	return m
}

func javaCommand(args []string, class, file string) []string {
	args = append(args, strings.Fields("java -Xmx300m "+quickStart)...)
	return append(args, "-Dkafka.logs.dir=/kafka/logs",
		"-Dlog4j.configuration=file:/kafka/log4j.properties", "-cp", "/opt/kafka/libs/*", class, file)
}

// subdir creates the host directory that a container will mount.
func (m *hostCluster) subdir(srv, name string) string {
	m.t.Helper()
	dir := filepath.Join(srv, name)
	files := map[string]string{"log4j.properties": log4j}
	switch id := strings.TrimPrefix(name, "kafka-"); {
	case name == "z1":
		files["zookeeper.properties"] = "tickTime=2000\ndataDir=/kafka/data\nclientPort=2181\nadmin.enableServer=false\n4lw.commands.whitelist=*\n"
	case len(id) == 1:
		files["server.properties"] = fmt.Sprintf("broker.id=%s\nlisteners=PLAINTEXT://:9092\nadvertised.listeners=PLAINTEXT://%s:9092\nlog.dirs=/kafka/data\nnum.partitions=3\ndefault.replication.factor=3\n"+
			"min.insync.replicas=2\noffsets.topic.replication.factor=3\ntransaction.state.log.replication.factor=3\ntransaction.state.log.min.isr=2\nzookeeper.connect=z1:2181/kafka\ninter.broker.protocol.version=3.9\n", id, name)
	}
	for _, subdir := range []string{"data", "logs"} {
		if err := os.MkdirAll(filepath.Join(dir, subdir), 0o755); err != nil {
			m.t.Fatal(err)
		}
	}
	for file, text := range files {
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644); err != nil {
			m.t.Fatal(err)
		}
	}
	if output, err := exec.CommandContext(m.t.Context(), "chown", "-R", containerUser, dir).CombinedOutput(); err != nil {
		m.t.Fatalf("chown: %v: %s", err, output)
	}
	return dir
}

// startOps starts the container that runs migrator, with the Docker client, the engine's socket and
// /srv.
func (m *hostCluster) startOps(i int, srv, kafka, binary string) {
	m.t.Helper()
	client, err := exec.LookPath("docker")
	if err != nil {
		m.t.Fatal(err)
	}
	socket := strings.TrimPrefix(m.socket, "unix://")
	m.do(append(append([]string{"run", "-d"}, m.networkArgs(i)...), "--restart", "unless-stopped", "-v", srv+":/srv", "-v", kafka+":/opt/kafka:ro",
		"-v", filepath.Dir(socket)+":/engine", "-e", "DOCKER_HOST=unix:///engine/"+filepath.Base(socket),
		"-v", client+":/usr/local/bin/docker:ro", "-v", binary+":/usr/local/bin/migrator:ro", kafkaImage, "sleep", "infinity")...)
	m.put("ops", "/usr/local/bin/kafka-container", m.readDoc("examples/kafka-container"))
	m.on("ops", "chmod +x /usr/local/bin/kafka-container")
	sidecar := indent(8, m.block("nodes.md", "yaml", "kafka-container"))
	var brokers, controllers strings.Builder
	for id := 1; id <= 3; id++ {
		fmt.Fprintf(&brokers, "      - id: %[1]d\n        host: kafka-%[1]d\n", id)
		fmt.Fprintf(&controllers, "      - {id: 300%[1]d, host: kafka-300%[1]d}\n", id)
	}
	m.put("ops", config, "migrations:\n  - name: payments\n    zookeeper: {connect: \"z1:2181/kafka\"}\n    kafka: {version: 3.9.2, bootstrap: [\"kafka-1:9092\", \"kafka-2:9092\"]}\n"+
		"    quorum: {mode: static, listener: {name: CONTROLLER, protocol: PLAINTEXT, port: 9093}}\n"+indent(4, m.readDoc("examples/containers.yaml"))+
		"    brokers:\n"+brokers.String()+sidecar+
		"        properties: /kafka/server.properties\n        log_dirs: [/kafka/data]\n        logs: [/kafka/logs/server.log, /kafka/logs/controller.log]\n"+
		"    controllers:\n"+controllers.String()+
		"    gates: {good_polls: 2, poll_interval: 1s, step_timeout: 5m}\n    soak: [{phase: dual-write, duration: 10s}]\n"+
		"    drill: {phase: dual-write, kinds: [clean, crash], max_unavailable: 30s}\n")
	m.migrator(0, "validate", "--config", config)
}

func (m *hostCluster) startServiceInContainer() {
	m.t.Helper()
	m.do("exec", "-d", "ops", "sh", "-c", "exec migrator serve --config "+config+" --data /root/data > /root/serve.log 2>&1")
	m.until("the service responds", time.Minute, func() bool { _, err := m.status(); return err == nil })
}

// readDoc returns a file from docs.
func (m *hostCluster) readDoc(name string) string {
	m.t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", name))
	if err != nil {
		m.t.Fatal(err)
	}
	return string(text)
}

func indent(by int, text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" {
			out.WriteString(strings.Repeat(" ", by))
		}
		out.WriteString(line)
	}
	return out.String()
}
