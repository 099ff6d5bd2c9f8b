package hosts_test

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/preflight"
	"migrator/internal/server/statusdoc"
)

const podChart = "/tmp/chart"

// Both tests follow docs/kubernetes.md, with the shipped manifest. They use stand-ins for the
// charts unless the environment names others, as docs/development/testing.md describes.
func TestKubernetes_FileChartWithEvictions(t *testing.T) {
	migrateChart(t, "file")
}

func TestKubernetes_VariablesChartWithEvictions(t *testing.T) {
	migrateChart(t, "variables")
}

// The trial pods show whether the delivered variables and the exported values win over the chart's own.
func TestKubernetes_OlderChartPassesItsTrials(t *testing.T) {
	requireHosts(t)
	r := &chartRun{kubeLab: startKubernetes(t), layout: "older", values: "testdata/older-values.yaml"}
	r.install()
	r.awaitReady("migrator-0", "")
	r.configure()
	r.awaitPreflight()
	_, err := r.export()
	must(t, err)
}

// chartRun is the migration of one Helm release.
type chartRun struct {
	*kubeLab
	layout, chart, values string
	properties, container string
	config                string         // migrations.yaml in migrator's pod
	evicted               map[string]int // by roll
	load                  *workload
}

// migrateChart is not parallel: beside a second cluster on two cores, reads through kubectl time out.
func migrateChart(t *testing.T, layout string) {
	requireHosts(t)
	r := &chartRun{kubeLab: startKubernetes(t), layout: layout, evicted: map[string]int{}}
	r.restartBroker = func(id int) { r.evict(fmt.Sprint("kafka-broker-", id%100)) }
	r.load = r.install()
	r.awaitReady("migrator-0", "")
	r.configure()
	r.checkPreflight()
	r.checkExport()
	// The service starts last, so that its own preflight does not compete with the one above.
	r.feed(r.kubectl("exec", "migrator-0", "--", "cat", r.config), "kubectl", "create", "configmap", "migrator", "--from-file=migrations.yaml=/dev/stdin")
	r.config = "/etc/migrator/migrations.yaml"
	r.restartService()
	r.drive(5*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval })

	if layout == "variables" { // it is the faster one
		r.driveEvicting(atRest(cluster.Load))
		r.crashLoop()
	}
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
	r.driveEvicting(atRest(cluster.DualWrite))
	if plan := r.migrator(0, "plan", "payments", "--phase", "finalize"); !strings.Contains(plan, "num.partitions") {
		t.Errorf("the plan finalize does not say which configs the controllers own:\n%s", plan)
	}
	r.upgradeInDualWrite()
	s := r.driveEvicting(func(s status.Status) bool { return s.RunStatus == status.Finished })
	t.Log(statusdoc.Of(s).Next, r.evicted)
	if len(r.evicted) < 5 { // load, hybrid, two rolls of the revert, and finalize
		t.Errorf("pods were evicted only in these rolls: %v", r.evicted)
	}
	r.handOver()
	r.load.verify()
}

func (r *chartRun) install() *workload {
	variable := "MIGRATOR_" + strings.ToUpper(r.layout)
	r.chart = cmp.Or(os.Getenv(variable+"_CHART"), "testdata/charts/"+r.layout)
	r.kubectl("apply", "-f", "../../deploy/kubernetes/migrator.yaml")
	if r.layout != "file" { // that chart deploys ZooKeeper itself
		r.kubectl("apply", "-f", "testdata/zookeeper.yaml")
		r.awaitReady("zookeeper-0", "")
	}
	helm := "helm"
	if r.layout == "file" { // Helm 4 treats a release of Helm 3 differently
		helm = "helm3"
	}
	r.feed("", helm, "install", "kafka", r.chart, "--values", cmp.Or(os.Getenv(variable+"_VALUES"), r.values, os.DevNull))
	options := []kgo.Opt{kgo.SeedBrokers("kafka-broker-0.kafka-broker-headless.kafka.svc.cluster.local:9092", "kafka-broker-1.kafka-broker-headless.kafka.svc.cluster.local:9092")}
	if encoded := r.kubectl("get", "secret", "kafka-user-passwords", "--ignore-not-found", "-o", "jsonpath={.data.client-passwords}"); encoded != "" {
		password, err := base64.StdEncoding.DecodeString(encoded)
		must(r.t, err)
		options = append(options, kgo.SASL(plain.Auth{User: "user1", Pass: string(password)}.AsMechanism()))
	}
	return r.startWorkload(r.clientDialer(), options...)
}

// clientDialer uses TLS if the chart's client listener does.
func (r *chartRun) clientDialer() dialFunc {
	if !strings.Contains(r.kubectl("get", "configmap", "kafka-broker-configuration", "--ignore-not-found", "-o", "yaml"), "CLIENT:SASL_SSL") {
		return r.dialPod
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(r.kubectl("get", "secret", "kafka-tls", `--output=go-template={{index .data "kafka-ca.crt" | base64decode}}`)))
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := r.dialPod(ctx, network, address)
		if err != nil {
			return nil, err
		}
		host, _, _ := strings.Cut(address, ":")
		return tls.Client(conn, &tls.Config{RootCAs: roots, ServerName: host}), nil
	}
}

func (r *chartRun) configure() {
	advice := r.migrator(0, "init", "--namespace", "kafka", "--name", "payments", "--out", "/tmp/migrations.yaml")
	r.t.Log(advice)
	if commands := regexp.MustCompile(`kubectl .*create secret .*`).FindAllString(advice, -1); len(commands) > 0 {
		r.kubectl("exec", "migrator-0", "--", "sh", "-ec", strings.Join(commands, "\n"))
		r.kubectl("annotate", "pod", "migrator-0", "refreshed=now") // or the kubelet takes a minute
		r.until("migrator's pod has the keystores", 3*time.Minute, func() bool { return r.kubectl("exec", "migrator-0", "--", "ls", "/etc/migrator-tls") != "" })
	}
	draft := r.kubectl("exec", "migrator-0", "--", "cat", "/tmp/migrations.yaml")
	r.container = regexp.MustCompile(`container: "(.*?)"`).FindStringSubmatch(draft)[1]
	r.properties = regexp.MustCompile(`properties: "(.*?)"`).FindStringSubmatch(draft)[1]
	if r.chart == "testdata/charts/file" {
		for line := range strings.Lines(r.block("reference/deployments.md", "yaml", "broker_defaults")) {
			if !strings.Contains(draft, "    "+line) {
				r.t.Errorf("the manual shows %q, but init generates:\n%s", line, draft)
			}
		}
		draft = r.encryptControllerListener(draft)
	}
	draft = regexp.MustCompile(`drill: {.*max_unavailable: 30s}`).ReplaceAllString(draft, "drill: {kinds: [clean, crash], max_unavailable: 90s}")
	r.apply(r.kubectl("exec", "migrator-0", "--", "cat", "/tmp/controllers.yaml"))
	r.config = "/tmp/migrations.yaml"
	r.feed(draft+quickGates, "kubectl", "exec", "-i", "migrator-0", "--", "tee", r.config)
}

// encryptControllerListener follows the manual. Without it, MIG476 blocks.
func (r *chartRun) encryptControllerListener(draft string) string {
	r.administer(`get() { kubectl get secret "$1" -o "go-template={{index .data \"$2\" | base64decode}}" > "$2"; }
		get kafka-tls kraft.crt; get kafka-tls kraft.key; get kafka-user-passwords keystore-password
		openssl pkcs12 -export -in kraft.crt -inkey kraft.key -passout file:keystore-password -out keystore.p12
		kubectl create secret generic kafka-kraft-tls --from-file=keystore.p12 --dry-run=client -o json > patch.json
		kubectl patch secret kafka-kraft-tls --patch-file patch.json`)
	return strings.Replace(draft, "protocol: SASL_PLAINTEXT", "protocol: SASL_SSL", 1)
}

func (r *chartRun) restartService() {
	r.kubectl("delete", "pod", "migrator-0")
	r.until("the service responds", 2*time.Minute, func() bool { _, err := r.status(); return err == nil })
}

// checkPreflight takes a permission away, adds an automatic owner and endangers the controllers' volumes, and then undoes that.
func (r *chartRun) checkPreflight() {
	role := func(verbs string) {
		r.kubectl("patch", "role", "migrator", "--type=json", `--patch=[{"op":"replace","path":"/rules/1/verbs","value":`+verbs+`}]`)
	}
	role(`["get","patch"]`)
	r.kubectl("apply", "-f", "testdata/argo.yaml")
	r.kubectl("wait", "--for=condition=established", "crd/applications.argoproj.io")
	r.apply("{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: streaming}, spec: {syncPolicy: {automated: {}}}, " +
		"status: {resources: [{kind: StatefulSet, namespace: kafka, name: kafka-broker}]}}")
	retention := func(policy string) {
		r.kubectl("patch", "statefulset/kafka-kraft", "--patch", `{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"`+policy+`"}}}`)
	}
	retention("Delete")
	r.expectFindings(r.config, map[string]preflight.Item{
		"MIG490": {Where: "kafka-kraft", Seen: "claims"},
		"MIG375": {Where: "kafka", Seen: "delete pods"},
		"MIG377": {Where: "kafka-broker", Seen: "streaming"}, // the Argo CD Application
		"MIG378": {Where: "kafka-broker", Seen: "kafka"},     // the Helm release
		"MIG361": {Where: "kafka-broker", Seen: "30"},        // the default grace period, in seconds
	})
	role(`["get","create","patch","delete"]`)
	r.kubectl("delete", "application", "streaming")
	retention("Retain")
	r.awaitPreflight()
}

// awaitPreflight repeats it, because a read can time out while the pods of a new cluster start.
func (r *chartRun) awaitPreflight() {
	r.until("preflight passes", 4*time.Minute, func() bool {
		out, err := r.cli("preflight", "--config", r.config)
		r.t.Log(out, err)
		return err == nil
	})
}

// export returns the values after it has verified them.
func (r *chartRun) export(more ...string) (string, error) {
	r.kubectl("exec", "migrator-0", "--", "rm", "-rf", podChart)
	r.kubectl("cp", r.chart, "migrator-0:"+podChart)
	return r.cli(append([]string{"migration", "export", "--config", r.config, "--format", "helm", "--chart", podChart}, more...)...)
}

// checkExport has the verification find an unplanned config, before any broker has been stopped.
func (r *chartRun) checkExport() {
	r.feed("{extraConfig: num.io.threads=3, configurationOverrides: {num.io.threads: 3}, numIoThreads: 3}", "kubectl", "exec", "-i", "migrator-0", "--", "tee", "/tmp/wrong.yaml")
	if _, err := r.export("--values", "/tmp/wrong.yaml"); err == nil || !strings.Contains(err.Error(), "num.io.threads is ") {
		r.t.Fatalf("export with an unplanned config: %v", err)
	}
	r.until("the trial pods are gone", time.Minute, func() bool {
		return r.kubectl("get", "pods,secrets", "--selector", "migrator/trial", "-o", "name") == ""
	})
}

// crashLoop makes the next broker's container fail, and repairs it once the status reports the cause.
func (r *chartRun) crashLoop() {
	setEnv := func(change string) {
		r.kubectl("set", "env", "statefulset/kafka-broker", "--containers", r.container, change)
	}
	setEnv("JAVA_TOOL_OPTIONS=-XX:NoSuchOption")
	// The step is blocked until its restoration starts, and the pod also fails with its previous configs.
	s := r.driveWith(8*time.Minute, blockedIn(plan.NodeRestore), func(status.Status) {})
	if !strings.Contains(s.Detail, "(exit code 1)") || !strings.Contains(s.Detail, "Could not create the Java Virtual Machine") {
		r.t.Errorf("the status lacks the container's exit code or its output: %s", s.Detail)
	}
	setEnv("JAVA_TOOL_OPTIONS-")
	pod := fmt.Sprint("kafka-broker-", s.Step.Batch[0]%100)
	uid := r.field(pod, ".metadata.uid")
	r.kubectl("delete", "pod", pod)
	r.awaitReady(pod, uid)
	r.t.Log(r.tryMigrator("retry", "payments")) // the block may have ended with the start
	r.driveWith(3*time.Minute, blockedIn(string(cluster.Hybrid)), func(status.Status) {})
	r.migrator(0, "retry", "payments")
	r.driveWith(3*time.Minute, func(s status.Status) bool { return s.RunStatus != status.Blocked }, func(status.Status) {})
}

// driveEvicting evicts one pod in each roll, while another is being restarted.
func (r *chartRun) driveEvicting(done func(status.Status) bool) status.Status {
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
func (r *chartRun) evict(pod string) {
	r.migrator(0, "pause", "payments")
	before, uid := r.mode(pod), r.field(pod, ".metadata.uid")
	// Like a drain, it waits for a PodDisruptionBudget.
	r.until(pod+" is evicted", 3*time.Minute, func() bool {
		_, err := r.attempt(`{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"`+pod+`"}}`, "kubectl", "create", "--raw", "/api/v1/namespaces/kafka/pods/"+pod+"/eviction", "-f", "-")
		return err == nil
	})
	r.awaitReady(pod, uid)
	if after := r.mode(pod); after != before {
		r.t.Fatalf("%s had %q before its eviction, and has %q after it", pod, before, after)
	}
	r.t.Logf("%s was evicted and is back with %s", pod, before)
	r.migrator(0, "resume", "payments")
}

// mode is the keys that determine it, in the file with which the pod's Kafka runs.
func (r *chartRun) mode(pod string) (keys string) {
	r.until(pod+" runs Kafka", 2*time.Minute, func() bool {
		out, err := r.attempt("", "kubectl", "exec", pod, "-c", r.container, "--", "sh", "-c",
			`pgrep -f '[k]afka.Kafka' >/dev/null && grep -oE '^(process.roles|zookeeper.connect|zookeeper.metadata.migration.enable)' "$0" | sort`, r.properties)
		keys = strings.Join(strings.Fields(out), " ")
		return err == nil && keys != ""
	})
	return keys
}

func (r *chartRun) podCommand(verb string) []string {
	return []string{"pod", "--namespace", "kafka", "--container", r.container, "--properties", r.properties, "kafka-broker-0", "--", verb}
}

// handOver returns the set to Helm and removes ZooKeeper. It restarts a broker in each of these
// states, and the last one with an empty volume.
func (r *chartRun) handOver() {
	values, err := r.export()
	must(r.t, err)
	r.t.Log(values)
	file := r.dir + "/values.yaml"
	must(r.t, os.WriteFile(file, []byte(values), 0o600))
	r.feed("", "helm", "upgrade", "kafka", r.chart, "--reuse-values", "--values", file, "--server-side=true", "--force-conflicts")
	r.t.Log(r.migrator(0, r.podCommand("node-release")...))
	if set := r.kubectl("get", "statefulset", "kafka-broker", "-o", "jsonpath={.spec}"); strings.Contains(strings.ToLower(set), "migrator") {
		r.t.Errorf("the released StatefulSet still refers to migrator: %s", set)
	}
	r.checkRollbackIsRefused()
	r.restartByChart("kafka-broker-0")
	if s := r.awaitStory(status.StoryDone); strings.Contains(s.Story.ToDo, "helm upgrade") {
		r.t.Errorf("the status still asks for the hand-back: %s", s.Story.ToDo)
	}
	if r.layout == "file" {
		r.repairRollback()
	} else {
		r.changeControllers()
	}
	r.feed("", "helm", "upgrade", "kafka", r.chart, "--reuse-values", "--set", "zookeeper.enabled=false", "--server-side=true", "--force-conflicts")
	r.kubectl("delete", "--ignore-not-found", "statefulset/zookeeper", "secret/migrator-kafka-broker")
	r.restartByChart("kafka-broker-1")
	r.kubectl("delete", "--wait=false", "pvc", r.field("kafka-broker-2", ".spec.volumes[*].persistentVolumeClaim.claimName"))
	r.restartByChart("kafka-broker-2")
}

func (r *chartRun) restartByChart(pod string) {
	uid := r.field(pod, ".metadata.uid")
	r.kubectl("delete", "pod", pod)
	r.awaitReady(pod, uid)
	if mode := r.mode(pod); !strings.Contains(mode, "process.roles") {
		r.t.Errorf("the chart starts %s with %q", pod, mode)
	}
	r.until(pod+" has joined the cluster", 3*time.Minute, func() bool {
		log, _ := r.attempt("", "kubectl", "logs", pod, "-c", r.container)
		return strings.Contains(log, "Kafka Server started") && r.load.replicated()
	})
}
