package simnodes

import (
	"context"
	"net"
	"slices"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/permit"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/remote"
	"migrator/internal/zkread/zkfake"
)

// testbed is a simulated cluster with hosts and the real executor and observer. Its ZooKeeper is
// empty, and its bootstrap address closes every connection.
type testbed struct {
	c        *simcluster.Cluster
	m        config.Migration
	nodes    *Nodes
	executor *execute.Executor
	observer *observe.Observer
	blobs    *simcluster.Store
}

func newTestbed(t *testing.T) *testbed {
	t.Helper()
	b := &testbed{c: simcluster.New(simcluster.Options{Seed: 1, Speed: 20}), blobs: simcluster.NewStore()}
	b.m = b.c.Migration()
	zk, err := zkfake.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(zk.Close)
	b.m.ZooKeeper.Connect = zk.Addr()
	b.m.Kafka.Bootstrap = []string{listenAndDrop(t)}
	for i, n := range b.m.Nodes {
		b.m.Nodes[i].Host = "127.0.0.1"
		if n.Role == cluster.Controller {
			_, port, _ := net.SplitHostPort(listenAndDrop(t))
			b.m.Nodes[i].Port, _ = net.LookupPort("tcp", port)
		}
	}
	if b.nodes, err = Make(b.c, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := b.nodes.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := b.nodes.Describe(&b.m); err != nil {
		t.Fatal(err)
	}
	if b.executor, err = execute.New(b.m, b.blobs, execute.Deps{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.executor.Close)
	if b.observer, err = observe.New(b.m, observe.Deps{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.observer.Close() })
	return b
}

// listenAndDrop returns a local address that accepts connections and closes them immediately.
func listenAndDrop(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func (b *testbed) do(t *testing.T, id int32, step plan.StepKind, a plan.Action) execute.Result {
	t.Helper()
	a.Node = &id
	res, err := b.executor.Do(t.Context(), execute.Task{Step: plan.Step{Kind: step}, Action: a, ClusterID: b.c.ClusterID(), Try: 1, Permit: permit.Grant(time.Minute, nil)})
	if err != nil {
		t.Fatalf("%s of node %d: %v", a.Kind, id, err)
	}
	return res
}

// write replaces a node's properties file.
func (b *testbed) write(t *testing.T, id int32, step plan.StepKind, file []byte) {
	t.Helper()
	sha, err := b.blobs.Put(file)
	if err != nil {
		t.Fatal(err)
	}
	n, _ := b.m.Node(id)
	was, _ := b.poll(t).Files[id].Get()
	b.do(t, id, step, plan.Action{Kind: plan.Write, Path: n.Properties, Before: was.SHA256, After: sha})
}

func (b *testbed) poll(t *testing.T) facts.Snapshot {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	brokers, controllers := b.c.NodeIDs()
	return b.observer.Round(ctx, observe.Want{Files: true, Meta: true, Lines: append(brokers, controllers...)})
}

// waitForLog polls until a node's server log satisfies good.
func (b *testbed) waitForLog(t *testing.T, id int32, good func(facts.Lines) bool) facts.Snapshot {
	t.Helper()
	for limit := time.Now().Add(30 * time.Second); ; {
		s := b.poll(t)
		lines, ok := s.Lines[id].Get()
		if ok && good(lines) {
			return s
		}
		if time.Now().After(limit) {
			t.Fatalf("timed out waiting for the server log of node %d: %+v, %s", id, lines, s.Lines[id].Cause())
		}
	}
}

// checkSnapshot compares the node state observed on disk with the simulated cluster.
func (b *testbed) checkSnapshot(t *testing.T, s facts.Snapshot) {
	t.Helper()
	end := b.c.End()
	for _, n := range b.m.Nodes {
		runs, ok := s.Running[n.ID].Get()
		if _, serves := end.Modes[n.ID]; !ok || runs != serves {
			t.Errorf("node %d: running = %v %s, but the simulator reports %v", n.ID, runs, s.Running[n.ID].Cause(), serves)
		}
		file, ok := s.Files[n.ID].Get()
		if !ok || file.SHA256 != end.Files[n.ID] || end.Modes[n.ID] != "" && file.Mode != end.Modes[n.ID] {
			t.Errorf("node %d has the file %s in mode %q %s, but the simulator reports %s and %q", n.ID, file.SHA256, file.Mode, s.Files[n.ID].Cause(), end.Files[n.ID], end.Modes[n.ID])
		}
	}
}

func hasStarted(l facts.Lines) bool { return l.Started }

func TestBroker_StartsInTheModeOfItsFile(t *testing.T) {
	b := newTestbed(t)
	b.checkSnapshot(t, b.poll(t))
	n, _ := b.m.Node(1)
	if _, err := b.observer.MarkLogs(t.Context(), []int32{1}); err != nil {
		t.Fatal(err)
	}
	if res := b.do(t, 1, plan.Roll, plan.Action{Kind: plan.Stop, Argv: n.Commands.Stop}); res.Unclean {
		t.Errorf("the stop was not clean: %s", res.Detail)
	}
	s := b.waitForLog(t, 1, func(l facts.Lines) bool { return l.ShutDown })
	b.checkSnapshot(t, s)
	was, _ := s.Files[1].Get()
	b.write(t, 1, plan.Roll, append(slices.Clone(was.Content), "zookeeper.metadata.migration.enable=true\n"...))
	if p, err := remote.NewLocal().Find(t.Context(), n.Properties); err == nil {
		t.Errorf("the broker was stopped, but process %s still exists", p.PID)
	}
	b.do(t, 1, plan.Roll, plan.Action{Kind: plan.Start, Argv: n.Commands.Start})
	s = b.waitForLog(t, 1, hasStarted)
	if _, err := remote.NewLocal().Find(t.Context(), n.Properties); err != nil {
		t.Errorf("the broker is running, but its process was not found: %v", err)
	}
	b.checkSnapshot(t, s)
	if got := b.c.End().Modes[1]; got != cluster.ZKMigrating {
		t.Errorf("the broker runs in unexpected mode %q", got)
	}
	if metas, _ := s.Meta[1].Get(); len(metas) != 1 || metas[0].ClusterID != b.c.ClusterID() || metas[0].NodeID != "1" {
		t.Errorf("unexpected meta.properties in the log directories: %+v", metas)
	}
}

// provision writes the files of all controllers, formats and starts them.
func (b *testbed) provision(t *testing.T) (controllers []config.Node) {
	t.Helper()
	for _, n := range b.m.Nodes {
		if n.Role != cluster.Controller {
			continue
		}
		controllers = append(controllers, n)
		b.write(t, n.ID, plan.Provision, []byte("process.roles=controller\nzookeeper.metadata.migration.enable=true\nlog.dirs="+n.LogDirs[0]+"\n"))
		argv := slices.Clone(n.Commands.Format)
		argv[len(argv)-2], argv[len(argv)-1] = b.c.ClusterID(), "3.9"
		b.do(t, n.ID, plan.Provision, plan.Action{Kind: plan.FormatDirs, Argv: argv})
		b.do(t, n.ID, plan.Provision, plan.Action{Kind: plan.Enable, Argv: n.Commands.Enable})
		b.do(t, n.ID, plan.Provision, plan.Action{Kind: plan.Start, Argv: n.Commands.Start})
	}
	for _, n := range controllers {
		b.waitForLog(t, n.ID, hasStarted)
	}
	b.waitForLog(t, controllers[0].ID, func(l facts.Lines) bool { return l.Started && l.State == cluster.StatePreMigration })
	return controllers
}

func TestController_NeedsAFileAndAFormattedDirectory(t *testing.T) {
	b := newTestbed(t)
	_, ids := b.c.NodeIDs()
	first, _ := b.m.Node(ids[0])
	if _, err := b.observer.MarkLogs(t.Context(), ids); err != nil {
		t.Fatal(err)
	}
	// The process exits almost immediately, so the executor could miss it.
	if res, err := remote.NewLocal().Run(t.Context(), first.Commands.Start); err != nil || res.Exit != 0 {
		t.Fatalf("exit %d, %v", res.Exit, err)
	}
	b.waitForLog(t, first.ID, func(l facts.Lines) bool { return len(l.Fatal) > 0 })
	b.provision(t)
	s := b.poll(t)
	b.checkSnapshot(t, s)
	if metas, _ := s.Meta[first.ID].Get(); len(metas) != 1 || metas[0].Version != 1 || metas[0].DirectoryID == "" {
		t.Errorf("unexpected meta.properties in the log directories: %+v", metas)
	}
}

func TestQuorum_ResetsWhenDirectoriesAreArchived(t *testing.T) {
	b := newTestbed(t)
	_, ids := b.c.NodeIDs()
	if _, err := b.observer.MarkLogs(t.Context(), ids); err != nil {
		t.Fatal(err)
	}
	for _, n := range b.provision(t) {
		b.do(t, n.ID, plan.Roll, plan.Action{Kind: plan.Stop, Argv: n.Commands.Stop})
		b.do(t, n.ID, plan.StopControllers, plan.Action{Kind: plan.Disable, Argv: n.Commands.Disable})
		b.do(t, n.ID, plan.StopControllers, plan.Action{Kind: plan.Archive, Path: n.LogDirs[0], Argv: []string{"mv", "-T", "--", n.LogDirs[0], n.LogDirs[0] + ".aside"}})
	}
	for limit := time.Now().Add(30 * time.Second); b.c.End().State != ""; time.Sleep(syncInterval) {
		if time.Now().After(limit) {
			t.Fatalf("the cluster is still in state %s", b.c.End().State)
		}
	}
	b.provision(t) // in new log directories
}
