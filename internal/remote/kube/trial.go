package kube

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/configgen"
)

const trialLimit = 3 * time.Minute

var errUnfinished = errors.New("the trial pod does not finish within " + trialLimit.String())

// trial is one start of a broker in a trial pod.
type trial struct {
	planned  map[string]string
	changed  []string // keys that migrator delivers
	empty    bool     // the volume is new
	byChart  bool     // the chart alone has generated the file
	replaced sources
}

func (t trial) kraft() bool { return t.planned["process.roles"] != "" }

func (t trial) String() string {
	switch {
	case t.kraft() && t.empty:
		return "in KRaft mode with an empty volume"
	case t.kraft():
		return "in KRaft mode"
	case t.planned["zookeeper.metadata.migration.enable"] != "":
		return "in ZooKeeper migration mode"
	}
	return "in ZooKeeper mode"
}

// withEmptyVolume adds the case in which the entrypoint must format the volume.
func (t trial) withEmptyVolume() []trial {
	if !t.kraft() {
		return []trial{t}
	}
	empty := t
	empty.empty = true
	return []trial{t, empty}
}

// TryEntrypoint starts a copy of the running broker with each of the files, delivered as a step
// would deliver it, and returns the faults. The first file is the present one. An error means
// that the result is unknown.
func (n *Node) TryEntrypoint(ctx context.Context, clusterID string, files [][]byte) ([]string, error) {
	w, err := n.workload(ctx)
	if err != nil {
		return nil, err
	}
	layout, err := w.layout()
	if err != nil {
		return nil, err
	}
	if w, err = n.patched(ctx, w, w.additions(layout)); err != nil {
		return nil, err
	}
	saved, err := n.secret(ctx, n.Name)
	if err != nil {
		return nil, err
	}
	original := files[0]
	if data, ok := saved.Data[originalKey]; ok {
		original = data
	}
	var trials []trial
	for _, file := range files {
		entries, err := n.entries(w, clusterID, original, file)
		if err != nil {
			return nil, err
		}
		entries[n.Name+".state"] = []byte(stateRun + "\n")
		planned, _ := configgen.Values(file) // entries has parsed both
		delta, _ := configgen.DeltaOf(original, file)
		t := trial{planned: planned, changed: delta.Keys(), replaced: sources{{"Secret", secretName(n.StatefulSet())}: entries}}
		trials = append(trials, t.withEmptyVolume()...)
	}
	return n.try(ctx, w, trials)
}

// tryChart is TryEntrypoint for a set without migrator's additions, which must generate file itself.
func (n *Node) tryChart(ctx context.Context, w workload, file []byte, replaced sources) ([]string, error) {
	planned, err := configgen.Values(file)
	if err != nil {
		return nil, err
	}
	return n.try(ctx, w, trial{planned: planned, byChart: true, replaced: replaced}.withEmptyVolume())
}

// inspectScript prints each program that fakeJava must replace, an empty line, and meta.properties.
const inspectScript = `for p in /proc/[0-9]*; do read -r name <"$p/comm" && [ "$name" = java ] && readlink -f "$p/exe"; done 2>/dev/null
for p in "$JAVA_HOME/bin/java" "$(command -v java)" "$(command -v wait-for-port)"; do [ ! -f "$p" ] || readlink -f "$p"; done
echo && cat "$1/meta.properties"`

// original describes the running broker for its trial pods.
func (n *Node) original(ctx context.Context, w workload, configs map[string]string) (trialPod, error) {
	t := trialPod{w: w}
	var err error
	if t.of, err = n.pod(ctx); err != nil {
		return t, err
	}
	at := named(t.of.Spec.Containers, n.Container)
	if at < 0 || !t.of.status(n.Container).running() {
		return t, fmt.Errorf("the pod %s is not running", n.Name)
	}
	// Another image may have java in another place, and the trial pod would start a real broker.
	// Admission webhooks may add a registry or a digest.
	if running := t.of.Spec.Containers[at].Image; !strings.Contains("/"+running+"@", "/"+w.main.Image+"@") {
		return t, fmt.Errorf("the pod %s runs the image %s, but its template would have %s: change the image in a separate step", n.Name, sanitize.Line(running), sanitize.Line(w.main.Image))
	}
	for dir := range strings.SplitSeq(cmp.Or(configs["log.dirs"], configs["log.dir"]), ",") {
		t.logDirs = append(t.logDirs, strings.TrimSpace(dir))
	}
	out, err := n.output(ctx, inspectScript, t.logDirs[0])
	if err != nil {
		return t, err
	}
	programs, meta, _ := strings.Cut("\n"+string(out), "\n\n")
	t.programs, t.meta = slices.Compact(slices.Sorted(slices.Values(strings.Fields(programs)))), []byte(meta)
	if !slices.ContainsFunc(t.programs, func(p string) bool { return strings.HasSuffix(p, "/java") }) {
		return t, fmt.Errorf("java was not found in the pod %s", n.Name)
	}
	return t, nil
}

func (n *Node) try(ctx context.Context, w workload, trials []trial) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, trialLimit)
	defer cancel()
	original, err := n.original(ctx, w, trials[0].planned)
	if err != nil {
		return nil, err
	}
	faults := make([]string, len(trials))
	var group errgroup.Group
	group.SetLimit(2) // they run on the node of a working broker
	for i, t := range trials {
		p := original
		p.name, p.replaced = "migrator-trial-"+strings.ToLower(rand.Text()[:10]), t.replaced
		if t.empty {
			p.logDirs = nil
		}
		group.Go(func() error {
			defer panics.Contain(ctx)
			faults[i] = t.String() + ", the check was interrupted" // remains after a panic
			fault, err := n.runTrial(ctx, p, t)
			if errors.Is(err, errUnfinished) || hasCode(err, http.StatusForbidden) || hasCode(err, http.StatusBadRequest) {
				// This would never become known, and an operator can override only a known fault.
				fault, err = err.Error(), nil
			}
			if faults[i] = ""; fault != "" {
				faults[i] = t.String() + ", " + fault
			}
			return err
		})
	}
	err = group.Wait()
	if faults = slices.DeleteFunc(faults, func(f string) bool { return f == "" }); len(faults) > 0 {
		return faults, nil
	}
	return nil, err
}

func (n *Node) runTrial(ctx context.Context, p trialPod, t trial) (fault string, err error) {
	manifest, secrets, err := p.objects()
	if err != nil {
		return "", err
	}
	remove := func(resource string, o object) {
		// If this fails, the pod ends at its deadline, and is deleted with the broker's pod.
		_ = n.api.do(context.WithoutCancel(ctx), http.MethodDelete, n.core(resource, fmt.Sprint(o["metadata"].(object)["name"])), plainJSON, nil, nil)
	}
	for _, s := range secrets {
		defer remove("secrets", s)
		if err := n.post(ctx, "secrets", s); err != nil {
			return "", err
		}
	}
	defer remove("pods", manifest)
	if err := n.post(ctx, "pods", manifest); err != nil {
		return "", fmt.Errorf("create a trial pod: %w", err)
	}
	reader := &Node{Pod: n.Pod, api: n.api, exec: n.exec}
	reader.Name, reader.Container = p.name, trialReader
	ended, last, err := reader.awaitEnd(ctx, n.Container)
	if err != nil {
		return "", err
	}
	if ended.State.Terminated.ExitCode != 0 {
		lines, _ := reader.lastLines(ctx, ended.Name, "") // the exit code alone will do
		return fmt.Sprintf("the container %s exits with code %d after %q", ended.Name, ended.State.Terminated.ExitCode, excerpt(lines, t.planned)), nil
	}
	out, err := reader.output(ctx, `cd "$1" && touch cluster-id file && cat cluster-id && echo && cat file`, trialDir)
	if err != nil {
		return "", err
	}
	formatted, file, _ := strings.Cut(string(out), "\n")
	return t.fault(p.meta, formatted, withoutAddresses([]byte(file), last)), nil
}

// awaitEnd waits until a container of the trial pod has failed, or main has ended and the results can be read.
func (n *Node) awaitEnd(ctx context.Context, main string) (containerStatus, pod, error) {
	var waitsFor string
	for {
		p, err := n.pod(ctx)
		if err != nil && !errors.Is(err, ErrUnavailable) {
			return containerStatus{}, p, err
		}
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			if end := s.State.Terminated; end != nil && s.Name != trialReader && (end.ExitCode != 0 || s.Name == main && p.status(trialReader).running()) {
				return s, p, nil
			}
			if w := s.State.Waiting; w != nil && w.Message != "" {
				waitsFor = ": " + sanitize.Line(w.Message)
			}
		}
		if err == nil && (p.Metadata.UID == "" || p.Status.Phase == "Failed") {
			return containerStatus{}, p, errors.New("the trial pod was deleted or rejected: " + sanitize.Line(cmp.Or(p.Status.Message, "no reason was given")))
		}
		if sleep.For(ctx, pollInterval) != nil {
			return containerStatus{}, p, fmt.Errorf("%w%s", errUnfinished, waitsFor)
		}
	}
}

// fault evaluates a trial that has ended with exit code 0. formatted is the cluster ID that the
// entrypoint has passed to kafka-storage, if any.
func (t trial) fault(meta []byte, formatted string, file []byte) string {
	generated, err := configgen.Values(file)
	if err != nil || len(generated) == 0 {
		return "the entrypoint does not start Kafka with a valid properties file"
	}
	if t.byChart && t.kraft() {
		maps.DeleteFunc(generated, func(key, _ string) bool {
			return t.planned[key] == "" && configgen.IgnoredByKRaftBroker(t.planned, key)
		})
	}
	faults := configgen.EntrypointFaults(t.planned, generated, t.changed)
	stored, _ := configgen.Values(meta) // without it, no ID is the right one
	switch id := stored["cluster.id"]; {
	case formatted != "" && formatted != id:
		faults = slices.Insert(faults, 0, fmt.Sprintf("the entrypoint formats the volume with the cluster ID %q instead of %q", sanitize.Line(formatted), sanitize.Line(id)))
	case formatted == "" && t.empty && t.byChart:
		faults = slices.Insert(faults, 0, "the entrypoint does not format the volume, so the broker would not start")
	}
	return strings.Join(faults, "; ")
}

var jaasOption = regexp.MustCompile(`="([^"]+)"`)

// excerpt is the end of a container's output, without secrets.
func excerpt(output string, configs map[string]string) string {
	for key, value := range configs {
		if shown := configgen.Redact(key, value); shown != value {
			output = strings.ReplaceAll(output, value, shown)
			for _, option := range jaasOption.FindAllStringSubmatch(value, -1) {
				output = strings.ReplaceAll(output, option[1], shown)
			}
		}
	}
	var lines []string
	for line := range strings.Lines(configgen.RedactText(output)) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, sanitize.Line(line))
		}
	}
	return strings.Join(lines[max(0, len(lines)-3):], " | ")
}
