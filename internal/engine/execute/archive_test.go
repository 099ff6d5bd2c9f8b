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

// volume is the local host with a simulated mount point, which cannot be renamed.
type volume struct {
	remote.Node
	mount    string
	readOnly bool // mkdir fails both inside and next to the mount point
}

func (v volume) Run(ctx context.Context, argv []string) (remote.Result, error) {
	switch {
	case argv[0] == "running":
		return remote.Result{Exit: 1}, nil
	case argv[0] == "mv" && slices.Contains(argv[:len(argv)-1], v.mount):
		return remote.Result{Exit: 1, Stderr: "mv: cannot move: Device or resource busy"}, nil
	case argv[0] == "mkdir" && v.readOnly:
		return remote.Result{Exit: 1, Stderr: "mkdir: cannot create directory: Read-only file system"}, nil
	}
	return v.Node.Run(ctx, argv)
}

func newVolumeFixture(t *testing.T) (*Executor, *volume, Task) {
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

// Renaming a mount point fails with EBUSY on every retry. That must not block a revert while all
// controllers are stopped.
func TestArchive_MovesMountPointContentsIntoSubdirectory(t *testing.T) {
	e, v, do := newVolumeFixture(t)
	for range 2 { // the second run simulates a retry
		if _, err := e.Do(t.Context(), do); err != nil {
			t.Fatal(err)
		}
	}
	archived := filepath.Join(v.mount, "migrator-reverted-J8KqWcQdTfqY0o1Xk3NP-5.kept")
	for dir, want := range map[string][]string{v.mount: {"lost+found", filepath.Base(archived)}, archived: {"__cluster_metadata-0", "meta.properties"}} {
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, e := range entries {
			names = append(names, e.Name())
		}
		if !slices.Equal(names, want) {
			t.Errorf("%s contains %v, want %v", dir, names, want)
		}
	}
}

// The failure must occur before the first controller stops, not when the cluster has none left.
func TestStop_RequiresArchivableDirectory(t *testing.T) {
	e, v, do := newVolumeFixture(t)
	n := e.m.Nodes[0]
	if err := checkArchivable(t.Context(), v, n, do.Step); err != nil {
		t.Errorf("writable volume: %v", err)
	}
	if entries, err := os.ReadDir(v.mount); err != nil || len(entries) != 3 {
		t.Errorf("directory entries after the check: %v, %v", entries, err)
	}
	v.readOnly = true
	if err := checkArchivable(t.Context(), v, n, do.Step); err == nil || !strings.Contains(err.Error(), "was not stopped") {
		t.Errorf("read-only volume: %v", err)
	}
	h := &host{runs: true, breaks: map[string][]error{"mkdir": {errBecomeDenied, errBecomeDenied}}}
	stop := task(plan.Stop, "stop")
	stop.Step = plan.Step{Kind: plan.StopControllers, Actions: []plan.Action{{Kind: plan.Archive, Node: &n.ID, Path: "/d", Argv: []string{"mv", "/d", "/d.aside"}}}}
	if _, err := h.on().Do(t.Context(), stop); err == nil || slices.Contains(h.heard, "stop") {
		t.Errorf("got error %v and commands %v, want an error and no stop", err, h.heard)
	}
}

var errBecomeDenied = &remote.NotStartedError{Err: &remote.BecomeError{Err: os.ErrPermission}}

// Waiting for the shutdown log message would prolong the time without a controller if the message
// is late or the connection breaks.
func TestStop_PermanentStopDoesNotWaitForShutdownMessage(t *testing.T) {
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
	if res, err := e.Do(t.Context(), stop); err != nil || res.Detail != "stopped" || res.Unclean {
		t.Errorf("%+v, %v", res, err)
	}
	s.Keep("/", "kafka:secret")
	h.runs, h.heard = true, nil
	if _, err := e.Do(t.Context(), stop); err == nil || slices.Contains(h.heard, "stop") {
		t.Errorf("got error %v and commands %v, want no stop when ZooKeeper would reject the later steps", err, h.heard)
	}
}
