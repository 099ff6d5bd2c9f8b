package execute

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/zkread"
)

// volume is this machine with a folder that cannot be renamed, as where a volume is
// mounted.
type volume struct {
	remote.Node
	mount string
	full  bool // nothing can be made in it, nor beside it
}

func (v volume) Run(ctx context.Context, argv []string) (remote.Result, error) {
	switch {
	case argv[0] == "running":
		return remote.Result{Exit: 1}, nil
	case argv[0] == "mv" && slices.Contains(argv[:len(argv)-1], v.mount):
		return remote.Result{Exit: 1, Stderr: "mv: cannot move: Device or resource busy"}, nil
	case argv[0] == "mkdir" && v.full:
		return remote.Result{Exit: 1, Stderr: "mkdir: cannot create directory: Read-only file system"}, nil
	}
	return v.Node.Run(ctx, argv)
}

func onVolume(t *testing.T) (*Executor, *volume, Task) {
	v := &volume{Node: remote.NewLocal(), mount: filepath.Join(t.TempDir(), "meta")}
	for _, dir := range []string{"__cluster_metadata-0", "lost+found"} {
		if err := os.MkdirAll(filepath.Join(v.mount, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(v.mount, "meta.properties"), []byte("node.id=7\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	e := (&host{}).on()
	e.nodes[7] = v
	do := task(plan.Archive, "mv")
	do.Action.Path, do.Action.Argv = v.mount, []string{"mv", "-T", "--", v.mount, v.mount + ".migrator-reverted-J8KqWcQdTfqY0o1Xk3NP-5"}
	do.Step = plan.Step{Kind: plan.StopControllers, Actions: []plan.Action{do.Action}}
	return e, v, do
}

// A controller's folder that is a volume of its own held the way back for ever, with
// all controllers stopped: mv said that it is busy, and each retry the same.
func TestTheContentOfAVolumeIsMovedWithinIt(t *testing.T) {
	e, v, do := onVolume(t)
	for range 2 { // the second time as after a retry
		if _, err := e.Do(t.Context(), do); err != nil {
			t.Fatal(err)
		}
	}
	kept := filepath.Join(v.mount, "migrator-reverted-J8KqWcQdTfqY0o1Xk3NP-5.kept")
	for dir, want := range map[string][]string{v.mount: {"lost+found", filepath.Base(kept)}, kept: {"__cluster_metadata-0", "meta.properties"}} {
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, e := range entries {
			names = append(names, e.Name())
		}
		if !slices.Equal(names, want) {
			t.Errorf("%s holds %v, want %v", dir, names, want)
		}
	}
}

// What would fail once no controller is left fails before the first one stops.
func TestAControllerWhoseFolderCannotBeMovedIsNotStopped(t *testing.T) {
	e, v, do := onVolume(t)
	n := e.m.Nodes[0]
	if err := checkArchivable(t.Context(), v, n, do.Step); err != nil {
		t.Errorf("a volume that can be written: %v", err)
	}
	if entries, err := os.ReadDir(v.mount); err != nil || len(entries) != 3 {
		t.Errorf("trying left %v, %v", entries, err)
	}
	v.full = true
	if err := checkArchivable(t.Context(), v, n, do.Step); err == nil || !strings.Contains(err.Error(), "was not stopped") {
		t.Errorf("a volume that cannot: %v", err)
	}
	h := &host{runs: true, breaks: map[string][]error{"mkdir": {remoteRefuses, remoteRefuses}}}
	stop := task(plan.Stop, "stop")
	stop.Step = plan.Step{Kind: plan.StopControllers, Actions: []plan.Action{{Kind: plan.Archive, Node: &n.ID, Path: "/d", Argv: []string{"mv", "/d", "/d.aside"}}}}
	if _, err := h.on().stop(t.Context(), stop); err == nil || slices.Contains(h.heard, "stop") {
		t.Errorf("%v; the node was told %v", err, h.heard)
	}
}

var remoteRefuses = &remote.NotStartedError{Err: &remote.BecomeError{Err: os.ErrPermission}}

// A last line that comes late, or over a way that breaks, made the time without any
// controller longer, and nobody asked for it.
func TestNoLastLineIsWaitedForOfAControllerThatStopsForGood(t *testing.T) {
	s := server(t)
	h := &host{runs: true}
	e := h.on()
	var err error
	if e.zk, err = zkread.Open(s.Addr(), 5*time.Second, zkread.Login{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.zk.Close)
	stop := task(plan.Stop, "stop")
	stop.Step.Kind = plan.StopControllers
	if res, err := e.stop(t.Context(), stop); err != nil || res.Detail != "stopped" || res.Unclean {
		t.Errorf("%+v, %v", res, err)
	}
	s.Keep("/", "kafka:secret")
	h.runs, h.heard = true, nil
	if _, err := e.stop(t.Context(), stop); err == nil || slices.Contains(h.heard, "stop") {
		t.Errorf("%v; told %v although ZooKeeper would refuse the rest", err, h.heard)
	}
}
