package steps

import (
	"bytes"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

// newRecoveryFixture builds a recovery plan for local directories, which are accessed with commands
// as over SSH. Controller 1 and broker 9 are stopped, and controllers 2 and 3 are lost.
func newRecoveryFixture(t *testing.T, controllerLog, brokerLog kraftlogtest.Log) *Runner {
	t.Helper()
	q := &Runner{Label: "test", Cluster: config.Migration{Gates: config.Gates{StepTimeout: time.Minute}}}
	q.observer = func(config.Migration) quorum.Observation { return quorum.Observation{} }
	var s recovery.Survey
	for n, log := range map[cluster.Node]kraftlogtest.Log{{ID: 1, Role: cluster.Controller}: controllerLog, {ID: 9, Role: cluster.Broker}: brokerLog} {
		dir := t.TempDir()
		log.Write(t, dir, n.ID, 17)
		m := recovery.Host{Dirs: []string{dir}, Node: config.Node{Node: n, Properties: filepath.Join(dir, "properties"),
			Access: config.Access{Kind: config.Wrapper, Argv: []string{"env"}}, Commands: config.Commands{Running: []string{"false"}}}}
		text := []byte("node.id=1\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@c1:9093,2@c2:9093,3@c3:9093\n")
		var errFile, errDir error
		m.File, errFile = configgen.Parse(text)
		m.Folder, errDir = metadir.Folder(t.Context(), remote.NewLocal(), dir)
		if err := errors.Join(errFile, errDir, os.WriteFile(m.Properties, text, 0o600)); err != nil {
			t.Fatal(err)
		}
		s.Machines, q.Cluster.Nodes = append(s.Machines, m), append(q.Cluster.Nodes, m.Node)
	}
	var err error
	if q.Plan, err = recovery.Recover(s, recovery.Options{}); err != nil {
		t.Fatal(err)
	}
	q.Plan.Off, q.Blob = nil, func(sum string) ([]byte, error) { return q.Plan.Files[sum], nil }
	return q
}

// runStepsTwice runs each step before the first start twice, as after a crash just before its
// journal entry.
func runStepsTwice(t *testing.T, q *Runner) error {
	for _, step := range q.Plan.Steps {
		for range 2 {
			if step.Kind == recovery.Start {
				return nil
			}
			if _, err := q.Do(t.Context(), step); err != nil {
				return err
			}
		}
	}
	return errors.New("the plan has no start step")
}

func TestRecovery_StepsAreIdempotent(t *testing.T) {
	static := kraftlogtest.Log{}.Elect(1).Topic("orders")
	dynamic := static.Voters(1, 2, 3)
	torn := dynamic
	torn.Bytes = dynamic.Topic("half").Bytes[:len(dynamic.Bytes)+20]
	for name, logs := range map[string][2]kraftlogtest.Log{"static": {static, static}, "static, behind": {static, static.Topic("late")},
		"dynamic, torn": {torn, dynamic}, "dynamic, behind": {dynamic, dynamic.Topic("late")}} {
		q := newRecoveryFixture(t, logs[0], logs[1])
		if err := runStepsTwice(t, q); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		f, err := metadir.Folder(t.Context(), remote.NewLocal(), q.Plan.Places[1].Dirs[0])
		if err != nil || !f.Log.Contains(logs[1].Position) || f.Log.Cut != nil || max(f.Heard, f.Log.Epoch) < 1_000_017 || len(f.Listed)+len(f.Log.Voters()) != 1 {
			t.Errorf("%s: the seed has %+v at %s, %v", name, f, f.Position(), err)
		}
		if backup, err := os.ReadFile(filepath.Join(q.Plan.Places[1].Keep, "test-backup-1", kraftlog.Folder, kraftlog.SegmentName(0))); !bytes.Equal(backup, logs[0].Bytes) {
			t.Errorf("%s: the backup differs from the original metadata log: %v", name, err)
		}
	}
}

func TestRecovery_StopsWhenPreconditionsChange(t *testing.T) {
	log := kraftlogtest.Log{}.Elect(1).Topic("orders")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for want, change := range map[string]func(*Runner){
		"at the address of a lost controller":  func(q *Runner) { q.Plan.Off = []string{listener.Addr().String()} },
		"may have committed since":             func(q *Runner) { log.Topic("more").Write(t, q.Plan.Places[1].Dirs[0], 1, 17) },
		"has changed since the plan was built": func(q *Runner) { n, _ := q.Cluster.Node(1); _ = os.WriteFile(n.Properties, nil, 0o600) },
		"no longer lists node 1":               func(q *Runner) { q.Cluster.Nodes[0].Host, q.Cluster.Nodes[1].Host = "other", "other" },
	} {
		q := newRecoveryFixture(t, log, log)
		change(q)
		if err := runStepsTwice(t, q); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
		if _, err := os.Stat(q.Plan.Places[1].Keep); err == nil && len(q.Plan.Off) > 0 {
			t.Error("a surviving controller was modified while a lost controller was reachable")
		}
	}
}
