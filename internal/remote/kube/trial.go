package kube

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/configgen"
	"migrator/internal/remote/trial"
)

// trialLimit is for each pod. Two rounds of them fit into the time that the service allows preflight.
const trialLimit = 2 * time.Minute

// A trial pod that was refused beside others is tried alone, roomAttempts times at intervals of roomWait.
const (
	roomAttempts = 3
	roomWait     = 5 * time.Second
)

var errUnfinished = errors.New("the trial pod does not finish within " + trialLimit.String())

// podTrial is one start of a broker in a trial pod.
type podTrial struct {
	trial.Case
	replaced sources
}

func podTrials(c trial.Case, replaced sources) []podTrial {
	var out []podTrial
	for _, one := range c.WithEmptyVolume() {
		out = append(out, podTrial{one, replaced})
	}
	return out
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
	var trials []podTrial
	for _, file := range files {
		entries, err := n.entries(w, clusterID, original, file)
		if err != nil {
			return nil, err
		}
		entries[n.Name+".state"] = []byte(stateRun + "\n")
		planned, _ := configgen.Values(file) // entries has parsed both
		delta, _ := configgen.DeltaOf(original, file)
		trials = append(trials, podTrials(trial.Case{Planned: planned, Changed: delta.Keys()}, sources{{"Secret", secretName(n.StatefulSet())}: entries})...)
	}
	return n.try(ctx, w, files[0], trials)
}

// tryChart is TryEntrypoint for a set without migrator's additions, which must generate file itself.
func (n *Node) tryChart(ctx context.Context, w workload, file []byte, replaced sources) ([]string, error) {
	planned, err := configgen.Values(file)
	if err != nil {
		return nil, err
	}
	c := trial.Case{Planned: planned, MustFormat: true}
	if c.KRaft() {
		c.Harmless = func(key string) bool { return configgen.IgnoredByKRaftBroker(planned, key) }
	}
	return n.try(ctx, w, file, podTrials(c, replaced))
}

// original describes the running broker for its trial pods.
func (n *Node) original(ctx context.Context, w workload, file []byte) (trialPod, error) {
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
	if t.logDirs, err = configgen.LogDirs(file); err != nil {
		return t, err
	}
	out, err := n.output(ctx, trial.ListPrograms+`echo && cat "$1/meta.properties"`, t.logDirs[0])
	if err != nil {
		return t, err
	}
	programs, meta, _ := strings.Cut("\n"+string(out), "\n\n")
	t.meta = []byte(meta)
	var hasJava bool
	if t.programs, hasJava = trial.Programs(programs); !hasJava {
		return t, fmt.Errorf("java was not found in the pod %s", n.Name)
	}
	return t, nil
}

func (n *Node) try(ctx context.Context, w workload, file []byte, trials []podTrial) ([]string, error) {
	limited, cancel := context.WithTimeout(ctx, trialLimit)
	defer cancel()
	original, err := n.original(limited, w, file)
	if err != nil {
		return nil, err
	}
	admitted, err := n.admitTrial(limited, original.with(podTrial{}))
	var faults []string
	if err == nil {
		faults, err = n.runTrials(ctx, admitted, trials)
	}
	if refused(err) {
		// This would never become known, and an operator can override only a known fault.
		cause := n.secretsOf(ctx, w.spec(), trials[0].replaced).With(trials[0].Planned).Redact(err.Error())
		faults, err = append(faults, "a trial pod cannot run, so the entrypoint is not verified: "+cause), nil
	}
	// An operator may override the faults, so they must not hide a trial without a result.
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(faults, func(f string) bool { return f == "" }), nil
}

// with returns the pod for one trial, under a new name.
func (t trialPod) with(one podTrial) trialPod {
	t.name, t.replaced = "migrator-trial-"+strings.ToLower(rand.Text()[:10]), one.replaced
	if one.Empty {
		t.logDirs = nil
	}
	return t
}

// runTrials returns the fault of each trial, which is empty if it has passed or has not run.
func (n *Node) runTrials(ctx context.Context, p trialPod, trials []podTrial) ([]string, error) {
	faults, errs := make([]string, len(trials)), make([]error, len(trials))
	run := func(i int) {
		t := trials[i]
		faults[i] = t.String() + ", the check was interrupted" // remains after a panic
		fault, err := n.runTrial(ctx, p.with(t), t)
		if errors.Is(err, errUnfinished) { // like a refusal, it would never become known
			fault, err = err.Error(), nil
		}
		if faults[i], errs[i] = "", err; fault != "" {
			faults[i] = t.String() + ", " + fault
		}
	}
	var group errgroup.Group
	group.SetLimit(2) // they run on the node of a working broker
	for i := range trials {
		group.Go(func() error {
			defer panics.Contain(ctx)
			if run(i); refused(errs[i]) {
				return nil
			}
			return errs[i]
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	// The quota or the node may have room for only one pod, once the previous one is gone.
	for i := range trials {
		for attempt := 0; refused(errs[i]) && attempt < roomAttempts; attempt++ {
			if err := sleep.For(ctx, roomWait); err != nil {
				return nil, err
			}
			run(i)
		}
		if errs[i] != nil {
			return faults, errs[i]
		}
	}
	return faults, nil
}

func (n *Node) runTrial(ctx context.Context, p trialPod, t podTrial) (fault string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, trialLimit, errUnfinished)
	defer cancel()
	manifest, secrets := p.objects()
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
		return "", fmt.Errorf("create the pod: %w", err)
	}
	reader := &Node{Pod: n.Pod, api: n.api, exec: n.exec}
	reader.Name, reader.Container = p.name, trialReader
	ended, last, err := reader.awaitEnd(ctx, n.Container)
	if err != nil {
		return "", err
	}
	hidden := n.secretsOf(ctx, p.w.spec(), t.replaced).With(t.Planned)
	if ended.State.Terminated.ExitCode != 0 {
		lines, _ := reader.lastLines(ctx, ended.Name, "") // the exit code alone will do
		return "the container " + ended.Name + " " + hidden.Exit(ended.State.Terminated.ExitCode, lines), nil
	}
	out, err := reader.output(ctx, `cd "$1" && touch "$2" "$3" && cat "$2" && echo && cat "$3"`, trial.Dir, trial.ClusterIDResult, trial.FileResult)
	if err != nil {
		return "", err
	}
	formatted, file, _ := strings.Cut(string(out), "\n")
	stored, _ := configgen.Values(p.meta) // without it, no ID is the right one
	return t.Fault(stored["cluster.id"], formatted, withoutAddresses([]byte(file), last), hidden), nil
}

// awaitEnd waits until a container of the trial pod has failed, or main has ended and the results can be read.
func (n *Node) awaitEnd(ctx context.Context, main string) (ended containerStatus, last pod, err error) {
	var waitsFor string
	var seen time.Time
	err = n.await(ctx, "the trial pod", func(p pod) (bool, error) {
		seen = time.Now()
		if p.Status.Phase == "Failed" && p.Status.Reason != "" { // a failed container sets no reason
			return false, refusedError{errors.New("the broker's node reports " + sanitize.Line(p.Status.Reason+": "+p.Status.Message))}
		}
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			if end := s.State.Terminated; end != nil && s.Name != trialReader && (end.ExitCode != 0 || s.Name == main && p.status(trialReader).running()) {
				ended, last = s, p
				return true, nil
			}
			if w := s.State.Waiting; w != nil && w.Message != "" {
				waitsFor = ": " + sanitize.Line(w.Message)
			}
		}
		if p.Metadata.UID == "" || p.Status.Phase == "Failed" {
			return false, errors.New("the trial pod was deleted or has failed: " + sanitize.Line(cmp.Or(p.Status.Message, "no reason was given")))
		}
		return false, nil
	})
	// If the API server did not respond lately, or the caller gave up, the result is unknown instead.
	if err != nil && errors.Is(context.Cause(ctx), errUnfinished) && time.Since(seen) < trialLimit/10 {
		err = fmt.Errorf("%w%s", errUnfinished, waitsFor)
	}
	return ended, last, err
}
