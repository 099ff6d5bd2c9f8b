package hosts_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/preflight"
)

const podConfig = "/etc/migrator/migrations.yaml"

// Both tests follow docs/kubernetes.md, with the shipped manifest and stand-ins for the charts.
func TestKubernetes_FileChartWithEvictions(t *testing.T) {
	migrateChart(t, "file", "/opt/bitnami/kafka/config/server.properties")
}

func TestKubernetes_VariablesChartWithEvictions(t *testing.T) {
	migrateChart(t, "variables", "/etc/kafka/kafka.properties")
}

// chartRun is the migration of one Helm release.
type chartRun struct {
	*kubeLab
	chart, properties string
	evicted           map[string]int // by roll
}

// chartInstall lets one cluster at a time start and pass preflight. Preflight runs kubectl dozens of
// times, and two of them at once load two cores so much that their reads time out.
var chartInstall sync.Mutex

func migrateChart(t *testing.T, chart, properties string) {
	wantsHosts(t)
	t.Parallel() // each cluster has its own network namespace
	chartInstall.Lock()
	installed := sync.OnceFunc(chartInstall.Unlock)
	defer installed()
	r := chartRun{startKubernetes(t), "testdata/charts/" + chart, properties, map[string]int{}}
	r.restartBroker = func(id int) { r.evict(fmt.Sprint("kafka-broker-", id%100)) }
	r.kubectl("apply", "-f", "testdata/zookeeper.yaml", "-f", "../../deploy/kubernetes/migrator.yaml")
	r.awaitReady("zookeeper-0", "")
	r.feed("", "helm", "install", "kafka", r.chart)
	load := r.startWorkload(r.dialPod, "kafka-broker-0.kafka-broker-headless.kafka.svc.cluster.local:9092", "kafka-broker-1.kafka-broker-headless.kafka.svc.cluster.local:9092")
	r.awaitReady("migrator-0", "")
	r.configure()
	r.checkPreflight()
	installed()

	r.driveEvicting(atRest(cluster.DualWrite))
	if _, err := r.cli(r.podCommand("node-release")...); err == nil || !strings.Contains(err.Error(), "process.roles") {
		t.Fatalf("node-release before the chart is updated: %v", err)
	}
	r.restartService() // the journal is on its volume
	r.beginRevert()
	r.driveEvicting(func(s status.Status) bool {
		return s.RunStatus == status.NeedsApproval && s.Phase != nil && *s.Phase == cluster.Initial
	})
	for i := range 3 {
		if mode := r.mode(fmt.Sprint("kafka-broker-", i)); mode != "zookeeper.connect" {
			t.Errorf("broker %d has %q after the revert", i, mode)
		}
	}
	s := r.driveEvicting(func(s status.Status) bool { return s.RunStatus == status.Finished })
	t.Log(s.Next, r.evicted)
	if len(r.evicted) < 5 { // load, hybrid, two rolls of the revert, and finalize
		t.Errorf("pods were evicted only in these rolls: %v", r.evicted)
	}
	r.handOver()
	load.verify()
}

func (r chartRun) configure() {
	r.t.Log(r.migrator(0, "init", "--namespace", "kafka", "--name", "payments", "--out", "/tmp/migrations.yaml"))
	draft := r.kubectl("exec", "migrator-0", "--", "cat", "/tmp/migrations.yaml")
	if strings.Contains(r.chart, "file") && !strings.Contains(draft, indent(4, r.block("kubernetes.md", "broker_defaults"))) {
		r.t.Errorf("the manual does not show what init generates:\n%s", draft)
	}
	r.apply(r.kubectl("exec", "migrator-0", "--", "cat", "/tmp/controllers.yaml"))
	r.feed(draft+quickGates+"    drill: {kinds: [clean, crash], max_unavailable: 90s}\n", "kubectl", "create", "configmap", "migrator", "--from-file=migrations.yaml=/dev/stdin")
	r.restartService()
}

func (r chartRun) restartService() {
	r.kubectl("delete", "pod", "migrator-0")
	r.until("the service responds", 2*time.Minute, func() bool { _, err := r.status(); return err == nil })
}

// checkPreflight takes a permission away and adds an automatic owner, and then undoes both.
func (r chartRun) checkPreflight() {
	role := func(verbs string) {
		r.kubectl("patch", "role", "migrator", "--type=json", `--patch=[{"op":"replace","path":"/rules/1/verbs","value":`+verbs+`}]`)
	}
	role(`["get","patch"]`)
	r.kubectl("apply", "-f", "testdata/argo.yaml")
	r.kubectl("wait", "--for=condition=established", "crd/applications.argoproj.io")
	r.apply("{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: streaming}, spec: {syncPolicy: {automated: {}}}, " +
		"status: {resources: [{kind: StatefulSet, namespace: kafka, name: kafka-broker}]}}")
	r.expectFindings(podConfig, map[string]preflight.Item{
		"MIG375": {Where: "kafka", Seen: "delete pods"},
		"MIG377": {Where: "kafka-broker", Seen: "streaming"}, // the Argo CD Application
		"MIG378": {Where: "kafka-broker", Seen: "kafka"},     // the Helm release
		"MIG361": {Where: "kafka-broker", Seen: "30"},        // the default grace period, in seconds
	})
	role(`["get","patch","delete"]`)
	r.kubectl("delete", "application", "streaming")
	r.t.Log(r.migrator(0, "preflight", "--config", podConfig))
}

// driveEvicting evicts one pod in each roll, while another is being restarted.
func (r chartRun) driveEvicting(done func(status.Status) bool) status.Status {
	seen := map[string]bool{}
	return r.drive(25*time.Minute, func(s status.Status) bool {
		if s.Plan == nil || s.Step == nil || s.Step.Kind != plan.Roll || s.RunStatus == status.Blocked {
			return done(s)
		}
		if roll := fmt.Sprint(s.Plan.Phase, "/", s.Step.Mode); !seen[roll] {
			seen[roll] = true
			r.evict(fmt.Sprint("kafka-broker-", slices.IndexFunc([]int32{0, 1, 2}, func(i int32) bool { return i != s.Step.Batch[0]%100 })))
			r.evicted[roll]++
		}
		return false
	})
}

// evict checks that the pod returns in the mode that it had. The pause keeps the roll from reaching it meanwhile.
func (r chartRun) evict(pod string) {
	r.migrator(0, "pause", "payments")
	before, uid := r.mode(pod), r.field(pod, ".metadata.uid")
	r.feed(`{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"`+pod+`"}}`, "kubectl", "create", "--raw", "/api/v1/namespaces/kafka/pods/"+pod+"/eviction", "-f", "-")
	r.awaitReady(pod, uid)
	if after := r.mode(pod); after != before {
		r.t.Fatalf("%s had %q before its eviction, and has %q after it", pod, before, after)
	}
	r.t.Logf("%s was evicted and is back with %s", pod, before)
	r.migrator(0, "resume", "payments")
}

// mode is the keys that determine it, in the file with which the pod's Kafka runs.
func (r chartRun) mode(pod string) (keys string) {
	r.until(pod+" runs Kafka", 2*time.Minute, func() bool {
		out, err := r.attempt("", "kubectl", "exec", pod, "-c", "kafka", "--", "sh", "-c",
			`pgrep -f '[k]afka.Kafka' >/dev/null && grep -oE '^(process.roles|zookeeper.connect|zookeeper.metadata.migration.enable)' "$0" | sort`, r.properties)
		keys = strings.Join(strings.Fields(out), " ")
		return err == nil && keys != ""
	})
	return keys
}

func (r chartRun) podCommand(verb string) []string {
	return []string{"pod", "--namespace", "kafka", "--container", "kafka", "--properties", r.properties, "kafka-broker-0", "--", verb}
}

// handOver returns the set to Helm, and restarts the brokers without ZooKeeper and without migrator's Secret.
func (r chartRun) handOver() {
	values := r.migrator(0, "export", "--config", podConfig, "--format", "helm")
	r.t.Log(values)
	file := r.dir + "/values.yaml"
	must(r.t, os.WriteFile(file, []byte(values), 0o600))
	r.feed("", "helm", "upgrade", "kafka", r.chart, "--reuse-values", "--values", file, "--force-conflicts")
	r.t.Log(r.migrator(0, r.podCommand("node-release")...))
	if set := r.kubectl("get", "statefulset", "kafka-broker", "-o", "jsonpath={.spec}"); strings.Contains(strings.ToLower(set), "migrator") {
		r.t.Errorf("the released StatefulSet still refers to migrator: %s", set)
	}
	r.kubectl("delete", "statefulset/zookeeper", "secret/migrator-kafka-broker")
	for i := range 3 {
		pod := fmt.Sprint("kafka-broker-", i)
		uid := r.field(pod, ".metadata.uid")
		r.kubectl("delete", "pod", pod)
		r.awaitReady(pod, uid)
		if mode := r.mode(pod); !strings.Contains(mode, "process.roles") {
			r.t.Errorf("the chart starts %s with %q", pod, mode)
		}
		r.until(pod+" has joined the cluster", 3*time.Minute, func() bool {
			log, _ := r.attempt("", "kubectl", "logs", pod, "-c", "kafka")
			return strings.Contains(log, "Kafka Server started")
		})
	}
}
