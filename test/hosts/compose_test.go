package hosts_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/preflight"
	"migrator/test/docgen"
)

// quickGates are appended to the manual's examples, whose defaults soak for days.
const quickGates = "    gates: {good_polls: 2, poll_interval: 1s, step_timeout: 4m}\n    soak: [{phase: dual-write, duration: 10s}]\n"

// The example of docs/containers.md. Broker 3 has its variables in
// an env_file: the first attempt overrides them through Compose, and the second edits that file.
func TestCompose_ForwardRevertAndFinalize(t *testing.T) {
	requireHosts(t)
	m, dir := startCompose(t, "../../docs/examples/compose/compose.yaml", confluentImage())
	load := m.startWorkload(m.dialService, kgo.SeedBrokers("kafka-1:9092", "kafka-2:9092"))
	example := strings.ReplaceAll(m.readDoc("examples/compose/migrations.yaml"), "/srv/kafka", dir)
	m.copyProperties(dir, "/etc/kafka/kafka.properties")

	m.put("ops", config, example+quickGates)
	m.on("ops", "sed -i.whole '/^min.insync/d' "+dir+"/kafka-2/server.properties")
	// Broker 1 would get another directory. The command of controller 3002 removes a variable.
	m.on("ops", "cd "+dir, `sed -i.whole -e 's|./kafka-1/data:|./new:|' `+
		`-e '/kafka-3002:/s|}$|, command: [env, -u, CLUSTER_ID, /etc/confluent/docker/run]}|' compose.yaml`)
	data := m.on("ops", "ls -lR --full-time "+dir+"/kafka-300?")
	m.expectFindings(config, map[string]preflight.Item{
		"MIG374": {Where: "kafka-2/server.properties", Seen: "KAFKA_MIN_INSYNC_REPLICAS"},
		"MIG379": {Where: "3002", Seen: "CLUSTER_ID is required"},
		"MIG380": {Where: "broker 1", Seen: "new at /var/lib/kafka/data"},
	})
	if left := m.do("ps", "-aq", "--filter=label=migrator.trial"); left != "" || m.on("ops", "ls -lR --full-time "+dir+"/kafka-300?") != data {
		t.Errorf("the trials have changed a volume, or have left containers: %q", left)
	}
	m.on("ops", "cd "+dir, "mv kafka-2/server.properties.whole kafka-2/server.properties", "mv compose.yaml.whole compose.yaml")
	t.Log(m.migrator(0, "preflight", "--config", config))
	m.startServiceInContainer()
	m.drive(15*time.Minute, atRest(cluster.DualWrite))

	ids := m.on("ops", "cd "+dir, "docker compose ps -q | sort")
	if after := m.on("ops", "cd "+dir, "docker compose up -d", "docker compose ps -q | sort"); after != ids {
		t.Error("a plain `docker compose up` has recreated containers, so it does not see the delivered configs")
	}
	m.revertToInitial()
	for id := 1; id <= 3; id++ {
		env := m.on("ops", "cd "+dir, fmt.Sprintf("docker compose exec -T kafka-%d env", id))
		if strings.Contains(env, "CONTROLLER") || !strings.Contains(env, "CLUSTER_ID=\n") || !strings.Contains(env, "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181/kafka") {
			t.Errorf("the variables of broker %d after the revert:\n%s", id, env)
		}
	}

	byEnvFile := strings.ReplaceAll(indent(4, m.block("containers.md", "yaml", "env_file: ")), "/srv/kafka", dir)
	m.put("ops", config, strings.Replace(example, "    brokers:\n      - {id: 1-3, host: \"kafka-{id}\"}\n", byEnvFile, 1)+quickGates)
	m.on("ops", "pkill -x migrator", "while pgrep -x migrator; do sleep 0.2; done")
	m.startServiceInContainer()
	m.drive(15*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	env := m.on("ops", "cat "+dir+"/kafka-3/kafka.env")
	if strings.Contains(env, "ZOOKEEPER") || !strings.HasPrefix(env, "# broker 3\n") || !strings.Contains(env, "KAFKA_HEAP_OPTS=-Xmx400m\n") {
		t.Errorf("the env file at the end:\n%s", env)
	}
	t.Log(m.on("ops", "cat "+dir+"/compose.override.yaml"))
	m.do("rm", "-f", "zookeeper")
	m.returnToComposeFile(dir, load)
	load.verify()
}

// copyProperties copies each broker's generated properties file out of its container.
func (m *hostCluster) copyProperties(dir, file string) {
	m.t.Helper()
	m.on("ops", "cd "+dir, `for id in 1 2 3; do docker compose exec -T kafka-$id cat `+file+` > kafka-$id/server.properties; done`)
}

// returnToComposeFile does without the override, and gives a broker a new container and another an empty volume.
func (m *hostCluster) returnToComposeFile(dir string, load *workload) {
	m.on("ops", "pkill -x migrator", "cd "+dir, "docker compose --profile kraft config | sed '/profiles:/,+1d' > merged.yaml", "mv merged.yaml compose.yaml", "rm compose.override.yaml")
	for _, step := range [][2]string{{"kafka-1", "true"}, {"kafka-2", "find kafka-2/data -mindepth 1 -delete"}} {
		service := step[0]
		m.on("ops", "cd "+dir, "docker compose rm --stop --force "+service, step[1], "docker compose up -d --no-deps "+service)
		m.until(service+" has joined the cluster", 3*time.Minute, func() bool {
			return strings.Contains(m.on("ops", "cd "+dir, "docker compose logs "+service), "Kafka Server started") && load.replicated()
		})
	}
}

// Bitnami's image prefers aliases to the variables that migrator delivers, and generates keys
// that no variable can spell. One container also fails to start during a roll.
func TestCompose_BitnamiWithAliasesAndSASL(t *testing.T) {
	requireHosts(t)
	m, dir := startCompose(t, "testdata/bitnami.yaml", bitnamiImage())
	load := m.startWorkload(m.dialService, kgo.SeedBrokers("kafka-1:9092", "kafka-2:9092"))
	m.copyProperties(dir, "/opt/bitnami/kafka/config/server.properties")
	example := strings.NewReplacer("/srv/kafka", dir, "2181/kafka", "2181", "prefix: KAFKA_", "prefix: KAFKA_CFG_", "=kafka-storage", "=kafka-storage.sh").Replace(m.readDoc("examples/compose/migrations.yaml"))
	m.put("ops", config, example+quickGates)
	if findings := m.migrator(3, "preflight", "--config", config); !strings.Contains(findings, "MIG476") {
		t.Errorf("preflight accepts the example's PLAINTEXT controller listener:\n%s", findings)
	}
	m.startServiceInContainer()
	m.until("the finding is overridden", 5*time.Minute, func() bool {
		_, err := m.tryMigrator("gate", "override", "payments", "--gate", gates.PreflightUse, "--reason", "only the containers reach that port")
		return err == nil
	})
	m.drive(15*time.Minute, atRest(cluster.Load))

	// A mount that is edited after preflight must block the roll before the broker is stopped.
	container := m.on("ops", "cd "+dir, `sed -i.whole 's|./kafka-1/data:|./new:|' compose.yaml`, "docker compose ps -q kafka-1")
	refused := m.drive(5*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Blocked })
	if !strings.Contains(refused.Detail, dir+"/new") || m.on("ops", "cd "+dir, "docker compose ps -q --status=running kafka-1") != container {
		t.Errorf("broker 1 was stopped, or the status lacks the cause: %s", refused.Detail)
	}
	t.Log(m.tryMigrator("status", "payments"))

	m.on("ops", "cd "+dir, "mv compose.yaml.whole compose.yaml", `sed -i.whole '/^  kafka-1:/a\    command: [sh, -c, "echo no license; exit 7"]' compose.yaml`)
	m.migrator(0, "retry", "payments")
	// The failed start blocks the plan for one poll before the restoration begins.
	blocked := m.driveWith(5*time.Minute, blockedIn(plan.NodeRestore), func(status.Status) {})
	if !strings.Contains(blocked.Detail, "(exit code 7)") || !strings.Contains(blocked.Detail, "no license") {
		t.Errorf("the status lacks the container's exit code or its output: %s", blocked.Detail)
	}
	t.Log(m.tryMigrator("status", "payments"))
	m.on("ops", "cd "+dir, "mv compose.yaml.whole compose.yaml")
	m.migrator(0, "retry", "payments") // it completes the restoration, which met the same fault
	m.drive(5*time.Minute, blockedIn(string(cluster.Hybrid)))
	m.migrator(0, "retry", "payments")
	m.drive(15*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	if env := m.on("ops", "cd "+dir, "docker compose exec -T kafka-1 env"); strings.Contains(env, "ZOOKEEPER_CONNECT") {
		t.Errorf("the variables of broker 1 at the end:\n%s", env)
	}
	m.do("rm", "-f", "zookeeper")
	m.returnToComposeFile(dir, load)
	load.verify()
}

// vendorImage is the image of a Compose file. The test makes a stand-in unless the variable names another one.
type vendorImage struct {
	name, variable string
	config         []string // of the stand-in
}

func confluentImage() vendorImage {
	return vendorImage{"confluentinc/cp-kafka:7.9.2", "MIGRATOR_CONFLUENT_IMAGE", []string{`CMD ["/etc/confluent/docker/run"]`, `ENV KAFKA_ZOOKEEPER_CONNECT="" CLUSTER_ID=""`}}
}

func bitnamiImage() vendorImage {
	return vendorImage{"bitnami/kafka:3.9.0", "MIGRATOR_BITNAMI_IMAGE", []string{`CMD ["/opt/bitnami/entrypoint"]`, "ENV PATH=/opt/kafka/bin:/usr/bin"}}
}

// startCompose starts the brokers of a Compose file, ZooKeeper, and ops, where migrator runs.
func startCompose(t *testing.T, file string, vendor vendorImage) (m *hostCluster, dir string) {
	t.Helper()
	m = &hostCluster{engine: startEngine(t)}
	m.restartBroker = func(id int) { m.do("restart", "-t", "120", fmt.Sprintf("kafka-kafka-%d-1", id)) }
	denyNames(t)
	dir = filepath.Join(t.TempDir(), "kafka")
	standIn := vendor.name
	clean := func() {
		ids, _ := m.try("ps", "-aq", "--filter=label=com.docker.compose.project=kafka")
		_, _ = m.try(append([]string{"rm", "-f", "ops", "zookeeper", "stand-in"}, strings.Fields(ids)...)...)
		_, _ = m.try("network", "rm", "kafka_default")
		_, _ = m.try("rmi", standIn)
	}
	clean() // of a run that was killed
	t.Cleanup(clean)
	m.do("create", "--name", "stand-in", image, "true")
	m.do("cp", imageRoot(t, m.libs)+"/.", "stand-in:/")
	m.do("commit", "--change", "USER 1000:1000", "--change", vendor.config[0], "--change", vendor.config[1], "stand-in", standIn)
	definition, err := os.ReadFile(file)
	must(t, err)
	if named := os.Getenv(vendor.variable); named != "" {
		m.do("load", "--input", os.Getenv("MIGRATOR_IMAGES"))
		definition = bytes.ReplaceAll(definition, []byte(standIn), []byte(named))
	}

	for _, folder := range []string{"kafka-1/data", "kafka-2/data", "kafka-3/data", "kafka-3001", "kafka-3002", "kafka-3003"} {
		must(t, os.MkdirAll(filepath.Join(dir, folder), 0o755))
		must(t, os.Chown(filepath.Join(dir, folder), 1000, 1000))
	}
	must(t, os.WriteFile(filepath.Join(dir, "compose.yaml"), definition, 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "kafka-3", "kafka.env"), []byte(m.readDoc("examples/compose/kafka-3/kafka.env")), 0o644))
	client, err := exec.LookPath("docker")
	must(t, err)
	socket := strings.TrimPrefix(m.socket, "unix://")
	m.do("run", "-d", "--init", "--name", "ops", "-v", dir+":"+dir, "-v", filepath.Dir(socket)+":/engine", "-e", "DOCKER_HOST=unix:///engine/"+filepath.Base(socket),
		"-v", client+":/usr/local/bin/docker:ro", "-v", tool(t, "docker-compose")+":/usr/local/lib/docker/cli-plugins/docker-compose:ro",
		"-v", buildMigrator(t)+":/usr/local/bin/migrator:ro", image, "sleep", "infinity")
	t.Cleanup(func() {
		if t.Failed() {
			out, _ := m.try("exec", "ops", "sh", "-c", "tail -20 /root/serve.log; cd "+dir+"; cat compose.override.yaml; docker compose --profile kraft logs --tail=4")
			t.Log(out)
		}
	})
	m.on("ops", "cd "+dir, "docker compose create")
	m.do("network", "connect", "kafka_default", "ops")
	m.do("run", "-d", "--name", "zookeeper", "--network", "kafka_default", standIn, "/opt/kafka/bin/zookeeper")
	m.on("ops", "cd "+dir, "docker compose up -d")
	return m, dir
}

// denyNames answers every forwarded query with NXDOMAIN. Otherwise, each lookup of a stopped
// container would wait for a timeout.
func denyNames(t *testing.T) {
	conn, err := net.ListenPacket("udp", gateway+":53")
	must(t, err)
	t.Cleanup(func() { must(t, conn.Close()) })
	go func() {
		for message := make([]byte, 512); ; {
			n, from, err := conn.ReadFrom(message)
			if err != nil {
				return
			}
			message[2], message[3] = message[2]|0x80, 0x83 // a response, with recursion and code 3
			_, _ = conn.WriteTo(message[:n], from)
		}
	}()
}

// dialService reaches a service at the address that its container has now.
func (m *hostCluster) dialService(ctx context.Context, network, address string) (net.Conn, error) {
	name, port, _ := strings.Cut(address, ":")
	ip, err := m.try("inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", "kafka-"+name+"-1")
	if ip = strings.TrimSpace(ip); err != nil || net.ParseIP(ip) == nil {
		return nil, &net.OpError{Op: "dial", Err: fmt.Errorf("%s has no address", name)}
	}
	return (&net.Dialer{Timeout: 2 * time.Second}).DialContext(ctx, network, net.JoinHostPort(ip, port))
}

// imageRoot returns a directory with the files that the stand-in image adds to the system:
// testdata/image and Kafka's JARs.
func imageRoot(t testing.TB, libs string) string {
	t.Helper()
	root := t.TempDir()
	must(t, os.CopyFS(root, os.DirFS("testdata/image")))
	must(t, os.CopyFS(filepath.Join(root, "opt/kafka/libs"), os.DirFS(libs)))
	for _, generated := range []string{"etc/kafka", "opt/bitnami/kafka/config", "var/lib/kafka/data"} {
		must(t, os.MkdirAll(filepath.Join(root, generated), 0o755))
		must(t, os.Chmod(filepath.Join(root, generated), 0o777))
	}
	must(t, os.Chmod(root, 0o755))
	return root
}

// tool is a program from conda-forge, which tools.sh installs.
func tool(t testing.TB, name string) string {
	t.Helper()
	installMu.Lock()
	defer installMu.Unlock()
	cmd := exec.CommandContext(t.Context(), "sh", "tools.sh")
	cmd.Stderr = os.Stderr
	bin, err := cmd.Output()
	must(t, err)
	return filepath.Join(strings.TrimSpace(string(bin)), name)
}

// block is the first code block of a page of the manual that contains a text.
func (m *hostCluster) block(page, language, text string) string {
	m.t.Helper()
	block, err := docgen.ReadBlock("../..", "docs/"+page, language, text)
	must(m.t, err)
	return block
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
