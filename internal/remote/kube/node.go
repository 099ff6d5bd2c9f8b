package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
)

const (
	pollInterval = 400 * time.Millisecond
	// containerWait is how long a command waits for a pod that is being created again.
	containerWait = 20 * time.Second
	// StopGrace is the least time that migrator gives a pod to shut down, in seconds.
	StopGrace = 300
	// stopWindow is how long after the start of a stop command the pod may still be taken down.
	// The caller's checks are out of date after that.
	stopWindow = 10 * time.Second
)

// ErrStopDelayed is a stop or kill that was given up before it affected the pod.
var ErrStopDelayed = errors.New("preparing the stop took more than " + stopWindow.String() + ", so the pod was left running; the stop can be repeated")

// ExecFunc runs a command in a pod and returns its output. An exit code other than 0 is an error.
type ExecFunc func(ctx context.Context, p config.Pod, argv ...string) ([]byte, error)

// Node is one pod.
type Node struct {
	config.Pod
	api  *client
	exec ExecFunc
}

// NewNode contacts nothing yet.
func NewNode(p config.Pod, exec ExecFunc) *Node { return &Node{Pod: p, api: clientFor(p), exec: exec} }

const coreAPI = "/api/v1"

func (n *Node) collection(api, resource string) string {
	return api + "/namespaces/" + n.Namespace + "/" + resource
}

func (n *Node) core(resource, name string) string {
	return n.collection(coreAPI, resource) + "/" + name
}

func (n *Node) setPath() string {
	return "/apis/apps/v1/namespaces/" + n.Namespace + "/statefulsets/" + n.StatefulSet()
}

func (n *Node) workload(ctx context.Context) (workload, error) {
	var set statefulSet
	if err := n.api.get(ctx, n.setPath(), &set); err != nil {
		return workload{}, err
	}
	return n.workloadOf(set)
}

func (n *Node) workloadOf(set statefulSet) (workload, error) {
	w := workload{statefulSet: set, properties: n.Properties}
	if w.index = named(w.spec().Containers, n.Container); w.index < 0 {
		return w, fmt.Errorf("the StatefulSet %s has no container %s: correct access.container", n.StatefulSet(), n.Container)
	}
	w.main = w.spec().Containers[w.index]
	return w, nil
}

// pod is the zero value while the pod does not exist.
func (n *Node) pod(ctx context.Context) (pod, error) {
	var p pod
	err := n.api.get(ctx, n.core("pods", n.Name), &p)
	if notFound(err) {
		return pod{}, nil
	}
	return p, err
}

// await polls the pod until done returns true.
func (n *Node) await(ctx context.Context, what string, done func(pod) (bool, error)) error {
	for range sleep.Poll(ctx, pollInterval) {
		p, err := n.pod(ctx)
		ok := false
		if err == nil {
			ok, err = done(p)
		}
		if ok || err != nil && !errors.Is(err, ErrUnavailable) {
			return err
		}
	}
	return fmt.Errorf("wait for %s (see %s): %w", what, n.describeCommand(), ctx.Err())
}

// State is whether Kafka runs in a pod.
type State string

// The states.
const (
	Running  State = "running"
	Stopped  State = "stopped"    // and it stays so
	Starting State = "activating" // it does not run, but Kubernetes will start it; systemd has the same word
)

// State reports whether Kafka runs.
func (n *Node) State(ctx context.Context) (State, error) {
	p, err := n.pod(ctx)
	switch {
	case err != nil:
		return "", err
	case p.status(n.Container).running():
		return Running, nil
	}
	w, err := n.workload(ctx)
	if err != nil {
		return "", err
	}
	entries, err := n.secret(ctx, n.StatefulSet())
	if err != nil {
		return "", err
	}
	// A pod that has passed its init container can be restarted in place.
	passed := p.status(initName).State.Terminated != nil || p.Metadata.UID != "" && named(p.Spec.InitContainers, initName) < 0
	if w.hasInit() && !passed && string(entries.Data[n.Name+".state"]) != stateRun+"\n" {
		return Stopped, nil
	}
	return Starting, nil
}

// ExecContainer is where a command can run: the Kafka container, or the init container of a stopped pod.
func (n *Node) ExecContainer(ctx context.Context) (name string, err error) {
	limited, cancel := context.WithTimeout(ctx, containerWait)
	defer cancel()
	for range sleep.Poll(limited, pollInterval) {
		p, err := n.pod(limited)
		if err != nil {
			return "", err
		}
		for _, name := range []string{n.Container, initName} {
			if p.status(name).running() {
				return name, nil
			}
		}
		if p.Metadata.UID == "" {
			if _, err := n.workload(limited); err != nil {
				return "", err // waiting will not make the pod appear
			}
		}
	}
	return "", fmt.Errorf("the pod %s is %w: it has no running container (see %s)", n.Name, ErrUnavailable, n.describeCommand())
}

func (n *Node) describeCommand() string {
	return cmdline.New("kubectl describe pod -n %v %v", n.Namespace, n.Name).Code()
}

func (n *Node) setState(ctx context.Context, state string) error {
	return n.store(ctx, n.StatefulSet(), map[string][]byte{n.Name + ".state": []byte(state + "\n")})
}

// Stop shuts the pod down cleanly and keeps its successor from starting Kafka.
func (n *Node) Stop(ctx context.Context) error {
	deadline := time.Now().Add(stopWindow)
	if state, err := n.State(ctx); err != nil || state == Stopped {
		return err
	}
	return n.takeDown(ctx, deadline, func(prompt context.Context, old pod) error {
		return n.delete(prompt, old, max(StopGrace, old.Spec.TerminationGracePeriodSeconds))
	})
}

// Kill ends Kafka with the given function, and keeps the pod's successor from starting it.
func (n *Node) Kill(ctx context.Context, kill func(context.Context) error) error {
	return n.takeDown(ctx, time.Now().Add(stopWindow), func(prompt context.Context, old pod) error {
		if err := kill(prompt); err != nil {
			return err
		}
		return n.delete(ctx, old, 1) // even after the deadline, or the container restarts in place
	})
}

// takeDown holds the next pod of this name in its init container, ends the present one, and
// waits until it is gone. end gets a context that expires at the deadline.
func (n *Node) takeDown(ctx context.Context, deadline time.Time, end func(context.Context, pod) error) error {
	// The first Prepare of a set reads every pod, which can take minutes.
	if err := n.Prepare(ctx); err != nil {
		return err
	}
	old, err := n.pod(ctx)
	if err != nil {
		return err
	}
	if time.Now().After(deadline) {
		return ErrStopDelayed
	}
	prompt, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if err = n.setState(prompt, stateHold); old.Metadata.UID == "" {
		return err
	}
	if err == nil {
		err = end(prompt, old)
	}
	if err != nil {
		return errors.Join(err, n.undoHold(context.WithoutCancel(ctx), old))
	}
	return n.await(ctx, "the pod to terminate", func(p pod) (bool, error) { return p.Metadata.UID != old.Metadata.UID, nil })
}

// undoHold follows a failed stop. If the pod keeps running, its next eviction must not leave it stopped.
func (n *Node) undoHold(ctx context.Context, old pod) error {
	ctx, cancel := context.WithTimeout(ctx, stopWindow)
	defer cancel()
	p, err := n.pod(ctx)
	if err == nil && p.Metadata.UID == old.Metadata.UID && p.Metadata.DeletionTimestamp == "" && old.status(n.Container).running() {
		err = n.setState(ctx, stateRun)
	}
	if err != nil {
		return fmt.Errorf("the pod %s may stay stopped after its next eviction (to prevent that, run `%s`): %v", n.Name, n.Command(config.PodStart), err)
	}
	return nil
}

// delete requests the deletion of one pod, and never that of its successor.
func (n *Node) delete(ctx context.Context, old pod, grace int64) error {
	options := object{"gracePeriodSeconds": grace, "preconditions": object{"uid": old.Metadata.UID}}
	err := n.api.do(ctx, http.MethodDelete, n.core("pods", n.Name), plainJSON, options, nil)
	if notFound(err) || hasCode(err, http.StatusConflict) {
		return nil
	}
	return err
}

// Start lets the pod pass its init container, and waits until the Kafka container has been started.
func (n *Node) Start(ctx context.Context) error {
	w, err := n.workload(ctx)
	if err == nil && w.hasInit() { // without it, nothing keeps the pod stopped
		err = n.setState(ctx, stateRun)
	}
	if err != nil {
		return err
	}
	var refreshed time.Time
	return n.await(ctx, "the pod to start", func(p pod) (bool, error) {
		if p.status(n.Container).ContainerID != "" {
			return true, nil
		}
		if time.Since(refreshed) < 2*time.Second {
			return false, nil
		}
		refreshed = time.Now()
		return false, n.Refresh(ctx)
	})
}

// Refresh makes the kubelet update the pod's Secret volume now, instead of within a minute or two.
func (n *Node) Refresh(ctx context.Context) error {
	patch := object{"metadata": object{"annotations": object{"migrator/refreshed": strconv.FormatInt(time.Now().UnixMilli(), 10)}}}
	if err := n.api.do(ctx, http.MethodPatch, n.core("pods", n.Name), mergePatch, patch, nil); !notFound(err) {
		return err
	}
	return nil
}
