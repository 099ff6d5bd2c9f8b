package hosts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	settings "migrator/internal/config"
	"migrator/internal/remote"
	"migrator/internal/remote/kube"
)

const (
	trialClusterID = "the-id"
	trialCommon    = "listeners=PLAINTEXT://:9092\nlog.dirs=/var/lib/kafka/data\n"
	trialZKFile    = trialCommon + "broker.id=1\nzookeeper.connect=zookeeper:2181\n"
	trialKRaftFile = trialCommon + "node.id=1\nprocess.roles=broker\n"
)

// governedLab is a namespace with one idle broker pod. migrator's code has only the shipped Role.
type governedLab struct {
	*kubeLab
	broker *kube.Node
	undo   []func() // after a case; unlike its cleanups, they have a live context
}

// Every case runs under the Pod Security level restricted.
func TestTrialPods_InAGovernedNamespace(t *testing.T) {
	requireHosts(t)
	g := startGoverned(t)
	run := func(name string, test func()) {
		t.Run(name, func(sub *testing.T) {
			g.t = sub
			test()
		})
		g.t = t
		for _, undo := range g.undo {
			undo()
		}
		g.undo = nil
		g.until("the trials' objects are gone", time.Minute, func() bool { return g.kubectl("get", "pods,secrets", "-l", "migrator/trial", "-o", "name") == "" })
	}
	run("required labels and annotations", g.requiredMetadata)
	run("a required label that a Service selects", func() {
		g.require("pods", `object.metadata.labels.app == 'kafka'`)
		g.expectFault("Service kafka-broker-headless would select")
	})
	run("a required label that a ReplicaSet selects", func() {
		g.create(`{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: tools}, spec: {replicas: 0, selector: {matchLabels: {team: payments}},
  template: {metadata: {labels: {team: payments}}, spec: {containers: [{name: a, image: "pause:1"}]}}}}`)
		g.require("pods", `object.metadata.labels.team == 'payments'`)
		g.expectFault("ReplicaSet tools would select")
	})
	run("a policy that cannot be met", func() {
		g.require("pods", `has(object.metadata.labels.approved)`)
		g.expectFault("422")
		if manifest := g.controllers(); !strings.Contains(manifest, "# CHECK: a dry run") {
			g.t.Errorf("the controllers' manifest has no warning:\n%s", manifest)
		}
	})
	run("required probes, requests and priority", func() {
		g.require("pods", `object.spec.priorityClassName == 'brokers' && object.spec.containers.all(c, has(c.livenessProbe) && c.resources.requests.memory == c.resources.limits.memory)`)
		g.expectPass()
	})
	run("a required critical priority", func() {
		g.setPriority("system-node-critical")
		g.require("pods", `has(object.spec.priorityClassName)`)
		g.expectFault("could evict others")
	})
	run("LimitRange", func() {
		g.create(`{apiVersion: v1, kind: LimitRange, metadata: {name: limits}, spec: {limits: [{type: Pod, max: {memory: 600Mi}},
  {type: Container, min: {cpu: 50m, memory: 64Mi}, max: {cpu: 700m}, maxLimitRequestRatio: {cpu: 3}}]}}`)
		g.expectPass()
	})
	run("ResourceQuota for one small pod", func() {
		g.quota("limits.memory: 600Mi, requests.cpu: 0")
		g.expectPass(trialKRaftFile)
	})
	run("exhausted ResourceQuota", func() {
		g.quota("pods: 1")
		g.expectFault("exceeded quota")
	})
	run("a policy that the next broker pod violates", func() {
		g.expectSuccessor("")
		g.require("pods", `!has(object.spec.initContainers)`) // migrator adds one
		g.expectSuccessor("denied request")
	})
	run("a policy that only a StatefulSet's pods meet", func() {
		g.require("pods", `object.metadata.ownerReferences[0].kind == 'StatefulSet' && object.spec.hostname == object.metadata.name`)
		g.expectSuccessor("")
	})
	run("a quota that the broker fills", func() {
		g.quota("pods: 1")
		g.expectSuccessor("")
	})
	run("a quota that the broker exceeds", func() {
		g.quota("pods: 0")
		g.expectSuccessor("exceeded quota")
	})
	run("Secrets in the output", func() {
		g.before(`echo rejected ${USERS#*,} and; cat /files/store; exit 7`)
		g.expectFault(`code 7 after "rejected [redacted] and | [redacted]"`)
	})
	run("a full node", g.fullNode)
}

func (g *governedLab) requiredMetadata() {
	g.require("pods, secrets", `object.metadata.labels.team == 'payments' && has(object.metadata.labels.app) && has(object.metadata.annotations.owner)`)
	g.before("until [ -e /tmp/continue ]; do sleep 0.2; done")
	done := make(chan struct{})
	go func() { defer close(done); g.expectPass() }()
	defer func() { <-done }()
	var pod string
	g.until("the trial pod runs", 2*time.Minute, func() bool {
		pod = g.kubectl("get", "pods", "-l", "migrator/trial", "-o", "jsonpath={.items[*].metadata.name}")
		return g.t.Failed() || pod != "" && g.field(pod, `.status.conditions[?(@.type=="ContainersReady")].status`) == "True"
	})
	g.create(`{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: all}, spec: {minAvailable: 1, selector: {}}}`)
	g.kubectl("wait", "pdb/all", "--for=jsonpath={.status.expectedPods}=2")
	if allowed := g.kubectl("get", "pdb/all", "-o", "jsonpath={.status.disruptionsAllowed}"); allowed != "0" {
		g.t.Errorf("with the trial pod, the budget allows %s evictions", allowed)
	}
	g.checkInherited(pod)
	g.kubectl("exec", pod, "-c", "kafka", "--", "touch", "/tmp/continue")
	<-done

	g.create(g.controllers())
	g.until("the controller has an address", time.Minute, func() bool { return g.field("kraft-0", ".status.podIP") != "" })
	g.checkInherited("kraft-0")
	controller := g.broker.Pod
	controller.Name, controller.Container, controller.Properties = "kraft-0", kube.ControllerContainer, kube.ControllerFile("kraft-0")
	// This creates one of the Secrets that the migration keeps.
	must(g.t, remote.NewPod(controller, nil).Kube().Replace(g.t.Context(), []byte("node.id=3000\n"), func([]byte) (string, error) { return "", nil }))
}

func (g *governedLab) checkInherited(pod string) {
	got := g.field(pod, ".metadata.labels}{.metadata.annotations")
	for part, want := range map[string]bool{`"sidecar.istio.io/inject":"false"`: true, `"linkerd.io/inject":"disabled"`: true, "unneeded": false, `"app":"kafka"`: false} {
		if strings.Contains(got, part) != want {
			g.t.Errorf("%s: want %v for %s in %s", pod, want, part, got)
		}
	}
	if got := g.kubectl("get", "endpointslices", "-l", "kubernetes.io/service-name=kafka-broker-headless", "-o", "jsonpath={..targetRef.name}"); got != "kafka-broker-0" {
		g.t.Errorf("the brokers' Service has the endpoints %q", got)
	}
}

// fullNode lets another tenant reserve all CPUs. The brokers' priority would evict its pod.
func (g *governedLab) fullNode() {
	g.setPriority("system-node-critical")
	cpus := g.kubectl("get", "node", "node", "-o", "jsonpath={.status.allocatable.cpu}")
	g.kubectl("-n", "default", "run", "tenant", "--image=pause:1", "--override-type=strategic",
		`--overrides={"spec": {"containers": [{"name": "tenant", "resources": {"requests": {"cpu": "`+cpus+`"}}}]}}`)
	g.kubectl("-n", "default", "wait", "pod/tenant", "--for=condition=Ready", "--timeout=2m")
	g.expectPass()
	g.create(`{apiVersion: v1, kind: LimitRange, metadata: {name: limits}, spec: {limits: [{type: Container, min: {cpu: 50m}}]}}`)
	g.expectFault("OutOfcpu")
	if phase := g.kubectl("-n", "default", "get", "pod/tenant", "-o", "jsonpath={.status.phase}"); phase != "Running" {
		g.t.Errorf("the tenant's pod is %s", phase)
	}
}

func startGoverned(t *testing.T) *governedLab {
	k := startKubernetes(t)
	k.kubectl("label", "namespace", "kafka", "pod-security.kubernetes.io/enforce=restricted")
	k.apply(strings.Replace(k.readDoc("../deploy/kubernetes/migrator.yaml"), "replicas: 1", "replicas: 0", 1))
	k.kubectl("apply", "-f", "testdata/governed-broker.yaml")
	k.awaitReady("kafka-broker-0", "")
	bin := t.TempDir()
	wrapper := fmt.Sprintf("#!/bin/sh\nHOME=%s exec nsenter --net=%s %s/kubectl --as=system:serviceaccount:kafka:migrator \"$@\"\n", k.dir, k.netns, k.bin)
	must(t, os.WriteFile(filepath.Join(bin, "kubectl"), []byte(wrapper), 0o755))
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	pod := settings.Pod{Kubeconfig: filepath.Join(k.dir, "kubeconfig"), Namespace: "kafka", Name: "kafka-broker-0", Container: "kafka", Properties: "/etc/kafka/kafka.properties"}
	return &governedLab{kubeLab: k, broker: remote.NewPod(pod, nil).Kube()}
}

// create applies a manifest until the end of the case.
func (g *governedLab) create(manifest string) {
	g.apply(manifest)
	g.undo = append(g.undo, func() { g.feed("---\n"+manifest, "kubectl", "delete", "-f", "-") })
}

// require enforces an admission policy until the end of the case. A policy takes effect with a
// delay, so it also covers an unused kind, with which the test can probe it.
func (g *governedLab) require(resources, expression string) {
	await := func(enforced bool) {
		g.until("the API server has loaded the policies", time.Minute, func() bool {
			_, err := g.attempt("", "kubectl", "create", "serviceaccount", "probe", "--dry-run=server")
			return (err != nil) == enforced
		})
	}
	policy := fmt.Sprintf(`---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: rules}, spec: {validations: [{expression: %q}],
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [serviceaccounts, %s]}]}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: rules}, spec: {policyName: rules, validationActions: [Deny]}}`, expression, resources)
	g.apply(policy)
	g.undo = append(g.undo, func() {
		g.feed(policy, "kubectl", "delete", "-f", "-")
		await(false)
	})
	await(true)
}

func (g *governedLab) quota(hard string) {
	g.create("{apiVersion: v1, kind: ResourceQuota, metadata: {name: quota}, spec: {hard: {" + hard + "}}}")
	g.until("the quota is enforced", time.Minute, func() bool { return g.kubectl("get", "quota/quota", "-o", "jsonpath={.status.used}") != "" })
}

func (g *governedLab) before(script string) {
	g.kubectl("set", "env", "statefulset/kafka-broker", "BEFORE="+script)
	g.undo = append(g.undo, func() { g.kubectl("set", "env", "statefulset/kafka-broker", "BEFORE-") })
}

func (g *governedLab) setPriority(class string) {
	set := func(class string) {
		g.kubectl("patch", "statefulset/kafka-broker", `--patch={"spec": {"template": {"spec": {"priorityClassName": "`+class+`"}}}}`)
	}
	set(class)
	g.undo = append(g.undo, func() { set("brokers") })
}

func (g *governedLab) controllers() string {
	manifest, err := g.broker.ControllerManifest(g.t.Context(), kube.Controllers{Name: "kraft", Replicas: 1, Port: 9093, StartScript: "true"})
	must(g.t, err)
	return manifest
}

// expectPass tries the present file, and any future ones.
func (g *governedLab) expectPass(future ...string) {
	g.t.Helper()
	files := [][]byte{[]byte(trialZKFile)}
	for _, file := range future {
		files = append(files, []byte(file))
	}
	faults, err := g.broker.TryEntrypoint(g.t.Context(), trialClusterID, files)
	checkFaults(g.t, faults, err, "")
}

func (g *governedLab) expectFault(want string) {
	g.t.Helper()
	faults, err := g.broker.TryEntrypoint(g.t.Context(), trialClusterID, [][]byte{[]byte(trialZKFile)})
	checkFaults(g.t, faults, err, want)
}

// expectSuccessor runs the check that precedes the broker's stop. want is empty if the stop is allowed.
func (g *governedLab) expectSuccessor(want string) {
	g.t.Helper()
	err := g.broker.CheckSuccessor(g.t.Context())
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		g.t.Errorf("got %v, want %q", err, want)
	}
}

// checkFaults expects a known result, without any fault if want is empty.
func checkFaults(t testing.TB, faults []string, err error, want string) {
	t.Helper()
	got := strings.Join(faults, "\n")
	if t.Log(got); err != nil || !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("faults %q, error %v; want %q", faults, err, want)
	}
}
