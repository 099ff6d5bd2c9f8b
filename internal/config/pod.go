package config

import (
	"regexp"
	"strconv"
	"strings"
)

// Pod is a node that is a pod of a StatefulSet.
type Pod struct {
	Namespace  string
	Name       string
	Container  string // the one that runs Kafka
	Context    string // empty: kubectl's current context
	Kubeconfig string // empty: kubectl's default
	Properties string // the node's `properties`, which migrator keeps in a Secret
}

// The commands that the access kind kubernetes performs itself, instead of running them in the pod.
const (
	PodStart   = "node-start"
	PodStop    = "node-stop"
	PodRunning = "node-running"
	PodKill    = "node-kill"
	PodLogs    = "node-logs"
	PodPrepare = "node-prepare"
	PodRelease = "node-release"
)

// SkipTrial is the option of PodRelease that omits the run of the chart's entrypoint.
const SkipTrial = "--skip-entrypoint-check"

func podCommands() Commands {
	return Commands{Start: []string{PodStart}, Stop: []string{PodStop}, Running: []string{PodRunning}, Kill: []string{PodKill}}
}

// IsPod reports whether the node is a pod of a StatefulSet.
func (a Access) IsPod() bool { return a.Kind == Kubernetes }

// StatefulSet is the name of the pod's set.
func (p Pod) StatefulSet() string { return p.Name[:max(strings.LastIndexByte(p.Name, '-'), 0)] }

// Kubectl is the beginning of a kubectl command for the pod's cluster and namespace.
func (p Pod) Kubectl(arguments ...string) []string {
	return append(append([]string{"kubectl"}, p.clusterFlags()...), arguments...)
}

func (p Pod) clusterFlags() []string {
	var flags []string
	if p.Kubeconfig != "" {
		flags = append(flags, "--kubeconfig", p.Kubeconfig)
	}
	if p.Context != "" {
		flags = append(flags, "--context", p.Context)
	}
	return append(flags, "--namespace", p.Namespace)
}

// podLine is the command that runs a node's command without the service.
func podLine(a Access) []string {
	p := a.Pod
	return append(append([]string{"migrator", "pod"}, p.clusterFlags()...), "--container", p.Container, "--properties", p.Properties, p.Name, "--")
}

var (
	kubernetesName = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)
	withOrdinal    = regexp.MustCompile(`.-\d+$`)
)

// ValidKubernetesName reports whether a name is valid for a namespace, a pod or a container.
func ValidKubernetesName(name string) bool { return kubernetesName.MatchString(name) }

// Ordinal is the pod's number in its set.
func (p Pod) Ordinal() int {
	n, _ := strconv.Atoi(strings.TrimPrefix(p.Name, p.StatefulSet()+"-")) // validated
	return n
}

// ValidPodName reports whether a name is that of a pod of a StatefulSet.
func ValidPodName(name string) bool {
	return ValidKubernetesName(name) && withOrdinal.MatchString(name)
}

func (r accessReader) kubernetes(to *Access) {
	name := func(key string, raw text, what string) string {
		v, ok := r.c.required(r.at(key), raw, what)
		if v = r.in.fill(r.at(key), v); ok && !ValidKubernetesName(v) {
			r.c.add(r.at(key), "%q is not a valid Kubernetes name: use lowercase letters, digits and dashes", v)
		}
		return v
	}
	to.Pod = Pod{Namespace: name("namespace", r.raw.Namespace, "the namespace of the StatefulSet"),
		Name:      name("pod", r.raw.Pod, `the node's pod, such as "kafka-{id}"`),
		Container: name("container", r.raw.Container, "the container that runs Kafka, such as kafka")}
	if pod := to.Pod.Name; ValidKubernetesName(pod) && !ValidPodName(pod) {
		r.c.add(r.at("pod"), "%q is not a pod of a StatefulSet: add its ordinal, such as %s-0", pod, pod)
	}
	to.Pod.Context, _ = r.c.scalar(r.at("context"), r.raw.Context)
	to.Pod.Kubeconfig = r.c.localPath(r.at("kubeconfig"), r.raw.Kubeconfig)
}

// pod completes a node that is a pod, and rejects what its StatefulSet decides.
func (c *checker) pod(s source, n *Node) {
	if !n.Access.IsPod() {
		return
	}
	n.Access.Pod.Properties = n.Properties
	n.Deliver = &Deliver{Pod: true}
	if len(n.Software) > 0 {
		c.add(s.defaultsAt+".software", "migrator does not change the image of a StatefulSet: upgrade Kafka with your chart, and remove this key")
	}
}

// AcceptsSoftware reports whether `software` is valid. Every node needs it, and pods reject it.
func (m Migration) AcceptsSoftware() bool { return len(m.Pods()) == 0 }

// Pods are the IDs of the nodes that are pods.
func (m Migration) Pods() []int32 {
	var ids []int32
	for i := range m.Nodes {
		if m.Nodes[i].Access.IsPod() {
			ids = append(ids, m.Nodes[i].ID)
		}
	}
	return ids
}

// Set identifies the pod's StatefulSet among those of all clusters.
func (p Pod) Set() Pod {
	return Pod{Kubeconfig: p.Kubeconfig, Context: p.Context, Namespace: p.Namespace, Name: p.StatefulSet()}
}
