package hosts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	settings "migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
)

// trialProject takes a script that runs before the entrypoint, more mounts, and more fields.
const trialProject = `name: hardened
volumes: {data: {}, logs: {}, foreign: {external: true}}
secrets: {store: {file: ./store}}
services:
  kafka:
    image: hardened-kafka
    command: [sh, -ec, %q]
    environment: {KAFKA_BROKER_ID: 1, KAFKA_LISTENERS: "PLAINTEXT://:9092", KAFKA_LOG_DIRS: /var/lib/kafka/data, KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181"}
    volumes: ["data:/var/lib/kafka/data", %s]
    <<: {%s}
`

func TestTrialContainers_OfAHardenedService(t *testing.T) {
	requireHosts(t)
	e := startTrialEngine(t)
	for name, tt := range map[string]struct{ script, mounts, fields, future, fault string }{
		"capabilities": {script: `grep CapBnd:.0000000000000001 /proc/self/status`, fields: "cap_drop: [ALL], cap_add: [CHOWN, SYS_ADMIN]"},
		"security options": {script: `grep NoNewPrivs:.1 /proc/self/status; if mkdir /tmp/denied; then exit 1; fi`,
			fields: `security_opt: ["no-new-privileges:true", "seccomp=./seccomp.json"]`},
		"read-only root that breaks the entrypoint": {script: "true", fields: "read_only: true", fault: "Read-only file system"},
		"read-only root with writable directories": {script: `test ! -w /var/tmp; touch /tmp/a /var/lib/kafka/data/a; test -s /run/secrets/store -a -s /keys/store; ` +
			`test -n "$CLUSTER_ID" -o -s /var/lib/kafka/data/meta.properties`,
			mounts: `/etc/kafka, "./secrets:/keys"`, fields: "read_only: true, tmpfs: [/tmp], secrets: [store], cap_drop: [ALL]", future: trialKRaftFile},
		"mounts that do not exist yet": {script: "touch /logs/a", mounts: `"logs:/logs", "./dumps:/dumps"`},
		"a missing external volume":    {script: "true", mounts: `"foreign:/logs"`, fault: `"foreign" not found`},
		"secrets in the output": {script: `echo rejected $(cat /run/secrets/store) and $(cat /keys/store); exit 7`,
			mounts: `"./secrets:/keys"`, fields: "secrets: [store]", fault: `code 7 after "rejected [redacted] and [redacted]"`},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, os.Mkdir(filepath.Join(dir, "secrets"), 0o755))
			script := strings.ReplaceAll(tt.script, "$", "$$") + "; exec /etc/confluent/docker/run"
			for file, content := range map[string]string{"compose.yaml": fmt.Sprintf(trialProject, script, tt.mounts, tt.fields),
				"store": "hunter-declared\n", "secrets/store": "hunter-mounted\n", "secrets/binary": "\xfe\xed\x00\x02",
				"seccomp.json": `{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["mkdir", "mkdirat"], "action": "SCMP_ACT_ERRNO"}]}`} {
				must(t, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o644))
			}
			inventory := func() string {
				paths, _ := filepath.Glob(dir + "/*")
				return fmt.Sprint(paths, e.do("ps", "-aq"), e.do("images", "-aq"), e.do("volume", "ls", "-q"))
			}
			before, files := inventory(), [][]byte{[]byte(trialZKFile)}
			if tt.future != "" {
				files = append(files, []byte(tt.future))
			}
			n := settings.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker},
				Deliver: &settings.Deliver{Prefix: "KAFKA_", Service: "kafka", Compose: []string{dir + "/compose.yaml"}, Override: dir + "/override.yaml"}}
			host := &remote.Local{Env: []string{"DOCKER_HOST=" + e.socket, "DOCKER_CONFIG=" + e.run}}
			faults, err := deliver.TryEntrypoint(t.Context(), host, n, trialClusterID, true, files)
			checkFaults(t, faults, err, tt.fault)
			if after := inventory(); after != before {
				t.Errorf("before the trials:\n%s\nafter them:\n%s", before, after)
			}
		})
	}
}

// startTrialEngine starts an engine with an image that has the entrypoint but no JARs. Its runtime
// directory has the Compose plugin.
func startTrialEngine(t *testing.T) *engine {
	e := startEngine(t)
	container := strings.TrimSpace(e.do("create", image, "true"))
	e.do("cp", imageRoot(t, t.TempDir())+"/.", container+":/")
	e.do("commit", "--change", "USER 1000:1000", "--change", "VOLUME /var/lib/kafka/data", container, "hardened-kafka")
	e.do("rm", container)
	t.Cleanup(func() { e.do("rmi", "hardened-kafka") })
	must(t, os.Mkdir(filepath.Join(e.run, "cli-plugins"), 0o755))
	must(t, os.Symlink(tool(t, "docker-compose"), filepath.Join(e.run, "cli-plugins", "docker-compose")))
	return e
}
