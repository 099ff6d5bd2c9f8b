package execute

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// singleBlob is a read-only store with one blob.
type singleBlob []byte

func (f singleBlob) Put([]byte) (string, error) { return "", errors.New("it only reads") }
func (f singleBlob) Get(string) ([]byte, error) { return f, nil }

// newInstallFixture sets up a broker whose properties file is under the Kafka symlink, next to a
// second version. script is the install command and runs in their parent directory.
func newInstallFixture(t *testing.T, script string) (e *Executor, install Task, dir string) {
	t.Helper()
	dir = t.TempDir()
	original := singleBlob("broker.id=1\nssl.key.password=hunter2\nlog.dirs=" + t.TempDir() + "\n")
	if err := errors.Join(os.Mkdir(dir+"/old", 0o755), os.Mkdir(dir+"/new", 0o755), os.Symlink("old", dir+"/kafka"),
		os.WriteFile(dir+"/old/server.properties", original, 0o600), os.WriteFile(dir+"/new/server.properties", []byte("broker.id=0\n"), 0o644)); err != nil {
		t.Fatal(err)
	}
	n := config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker, Host: "b1"}, Properties: dir + "/kafka/server.properties"}
	e = &Executor{m: config.Migration{Nodes: []config.Node{n}, Gates: config.Gates{StepTimeout: time.Minute}}, nodes: map[int32]remote.Node{1: remote.NewLocal()}, blobs: original}
	install.Action = plan.Action{Kind: plan.Install, Node: &n.ID, Version: "4.1.1", Path: n.Properties, After: remote.Sum(original), Argv: []string{"sh", "-c", `cd "$0" && ` + script, dir}}
	install.Step.Actions = []plan.Action{install.Action, {Kind: plan.Write, Node: &n.ID, After: remote.Sum(original)}}
	return e, install, dir
}

func TestInstall_PreservesPropertiesFile(t *testing.T) {
	for script, fails := range map[string]bool{"ln -sfn new kafka": false, "ln -sfn new kafka; rm new/*": false, "ln -sfn new kafka; exit 1": true, "cp new/* old": false} {
		t.Run(script, func(t *testing.T) {
			e, install, _ := newInstallFixture(t, script)
			if _, err := e.Do(t.Context(), install); (err != nil) != fails {
				t.Fatal(err)
			}
			current, _ := os.ReadFile(install.Action.Path)
			if info, err := os.Stat(install.Action.Path); err != nil || info.Mode() != 0o600 || remote.Sum(current) != install.Action.After {
				t.Errorf("the file is %q: %v, %v", current, info, err)
			}
		})
	}
}

// The first try ends like a crashed service: the package's file is in place, and cannot be restored.
func TestInstall_KeepsThePermissionsThroughAnInterruption(t *testing.T) {
	e, install, dir := newInstallFixture(t, "ln -sfn new kafka")
	// This is `setfacl -m u:4242:r` on a file with the mode 600, in the kernel's format.
	acl, _ := hex.DecodeString("0200000001000600ffffffff020004009210000004000000ffffffff10000400ffffffff20000000ffffffff")
	if err := unix.Setxattr(install.Action.Path, "system.posix_acl_access", acl, 0); err != nil {
		t.Fatal(err)
	}
	obstacle := remote.BackupPath(dir+"/new/server.properties", remote.Sum([]byte("broker.id=0\n")))
	if err := os.Mkdir(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Do(t.Context(), install); !strings.Contains(fmt.Sprint(err), "cannot be restored") {
		t.Fatalf("the first try: %v", err)
	}
	removed := os.Remove(obstacle)
	if _, err := e.Do(t.Context(), install); errors.Join(removed, err) != nil {
		t.Fatal(removed, err)
	}
	kept := make([]byte, len(acl))
	_, aclErr := unix.Getxattr(install.Action.Path, "system.posix_acl_access", kept)
	if info, err := os.Stat(install.Action.Path); err != nil || info.Mode() != 0o640 || !bytes.Equal(kept, acl) {
		t.Errorf("the file is %v with the ACL %x: %v, %v", info.Mode(), kept, err, aclErr)
	}
	if left, _ := filepath.Glob(dir + "/../*/" + permissionsFile); len(left) > 0 {
		t.Errorf("%v remains", left)
	}
}

func TestStart_RequiresPlannedPropertiesFile(t *testing.T) {
	e, task, dir := newInstallFixture(t, "ln -sfn nowhere kafka")
	if _, err := e.Do(t.Context(), task); err == nil {
		t.Fatal("install succeeded, want an error")
	}
	task.Restore, task.Action = true, plan.Action{Kind: plan.Start, Node: task.Action.Node, Argv: []string{"touch", dir + "/started"}}
	_, err := e.Do(t.Context(), task)
	if _, statErr := os.Stat(dir + "/started"); statErr == nil || !strings.Contains(fmt.Sprint(err), "no longer has the planned content") {
		t.Errorf("%v, %v", err, statErr)
	}
}

func TestFindSoftware_RequiresNewAndPreviousVersions(t *testing.T) {
	e, _, dir := newInstallFixture(t, "")
	e.m.Kafka.Version, e.m.Nodes[0].Role = "3.9.2", cluster.Controller // a controller does not have to be running
	if err := errors.Join(os.WriteFile(dir+"/new/kafka-clients-4.1.1.jar", nil, 0o600), os.WriteFile(dir+"/old/kafka-clients-3.9.2.jar", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ install, back, want string }{{"new", "old", "<nil>"}, {"newer", "old", "/newer` exits with code 1"}, {"new", "older", "/older` exits with code 1"}} {
		e.m.Nodes[0].Software = []config.Software{{Version: "4.1.1", Install: []string{"ln", "-sfn", tt.install, dir + "/kafka"}, Back: []string{"ln", "-sfn", tt.back, dir + "/kafka"}}}
		if _, err := e.Do(t.Context(), Task{Action: plan.Action{Kind: plan.FindSoftware, Version: "4.1.1"}}); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%v, want %s", err, tt.want)
		}
	}
}

func TestStop_OnlyKafka4ControllerMayOmitShutdownMessage(t *testing.T) {
	for _, tt := range []struct {
		role    cluster.Role
		series  string
		unclean bool
	}{{cluster.Controller, cluster.Series4, false}, {cluster.Controller, cluster.Bridge, true}, {cluster.Broker, cluster.Series4, true}} {
		e, _, dir := newInstallFixture(t, "")
		n := &e.m.Nodes[0]
		n.Role, n.Logs.Files, n.Commands.Running = tt.role, []string{n.Properties}, []string{"test", "-e", dir + "/new"}
		stop := Task{Permit: granted(), Action: plan.Action{Kind: plan.Stop, Node: &n.ID, Argv: []string{"rm", "-r", dir + "/new"}}}
		stop.Snapshot.API = map[int32]facts.Fact[facts.API]{1: facts.Known(facts.API{Series: tt.series}, "", time.Now())}
		if res, err := e.Do(t.Context(), stop); err != nil || res.Unclean != tt.unclean {
			t.Errorf("%s of %s: %+v, %v", tt.role, tt.series, res, err)
		}
	}
}

func TestInstall_ThatChangesNothingFailsAndKeepsTheBrokerOutOfMigrationMode(t *testing.T) {
	e, task, dir := newInstallFixture(t, "")
	// ln exits with code 0, but creates the link inside the directory.
	if err := errors.Join(os.Remove(dir+"/kafka"), os.Rename(dir+"/old", dir+"/kafka"), os.WriteFile(dir+"/kafka/kafka-clients-3.7.2.jar", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	task.Action.Version, task.Action.Argv = "3.9.2", []string{"ln", "-sfn", dir + "/new", dir + "/kafka"}
	task.Step.Actions[0], task.Step.Mode = task.Action, cluster.ZKMigrating
	e.m.Nodes[0].Software = []config.Software{{Version: "3.9.2", Install: task.Action.Argv}}
	if _, err := e.Do(t.Context(), task); !strings.Contains(fmt.Sprint(err), "contains Kafka 3.7.2 instead of 3.9.2") {
		t.Errorf("install: %v", err)
	}
	task.Restore, task.Action = true, plan.Action{Kind: plan.Start, Node: task.Action.Node, Argv: []string{"touch", dir + "/started"}}
	_, err := e.Do(t.Context(), task)
	if _, statErr := os.Stat(dir + "/started"); statErr == nil || !strings.Contains(fmt.Sprint(err), "would enter migration mode without Kafka 3.9.2") {
		t.Errorf("start: %v, %v", err, statErr)
	}
}

func TestInstall_IsVerifiedByTheInstalledCommand(t *testing.T) {
	for printed, want := range map[string]string{"4.1.1 (Commit:abc)": "<nil>", "8.1.0-ccs": "<nil>", "3.9.2": `printed "3.9.2" instead of 4.1.1`} {
		e, task, _ := newInstallFixture(t, "true")
		e.m.Nodes[0].Software = []config.Software{{Version: "4.1.1", Install: task.Action.Argv, Installed: []string{"echo", printed}}}
		if _, err := e.Do(t.Context(), task); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", printed, err)
		}
	}
}

func TestFindSoftware_ExcusesOnlyAControllerThatIsNotRunning(t *testing.T) {
	for role, want := range map[cluster.Role]string{cluster.Controller: "<nil>", cluster.Broker: "the start check could not run"} {
		e, _, _ := newInstallFixture(t, "")
		n := &e.m.Nodes[0]
		n.Role, n.Properties, n.Software = role, "/nowhere/stopped.properties", []config.Software{{Version: "4.1.1", Install: []string{"true"}}}
		if _, err := e.Do(t.Context(), Task{Action: plan.Action{Kind: plan.FindSoftware, Version: "4.1.1"}}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %s", role, err, want)
		}
	}
}

func TestDo_NamesTheTimeoutThatEndedAnAction(t *testing.T) {
	e, install, _ := newInstallFixture(t, "sleep 3")
	e.local = localHost
	e.m.Gates.StepTimeout, e.m.Nodes[0].Software = time.Nanosecond, []config.Software{{Version: "4.1.1", Install: []string{"true"}}}
	dryRun := plan.Action{Kind: plan.DryRunHook, Argv: []string{"sleep", "3"}}
	for _, a := range []plan.Action{install.Action, dryRun, {Kind: plan.FindSoftware, Version: "4.1.1"}} {
		if _, err := e.Do(t.Context(), Task{Action: a}); !strings.Contains(fmt.Sprint(err), "(gates.step_timeout is ") {
			t.Errorf("%s: %v", a.Kind, err)
		}
	}
}
