package execute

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
	"migrator/internal/quorum/quorumread"
	"migrator/internal/quorum/recovery"
	"migrator/internal/remote"
)

// stoppedSurvivors is a plan for folders on this machine, reached by commands as over ssh:
// controller 1 has own, broker 9 newest, and controllers 2 and 3 are lost.
func stoppedSurvivors(t *testing.T, own, newest kraftlogtest.Log) *Quorum {
	t.Helper()
	q := &Quorum{Label: "test", Cluster: config.Migration{Gates: config.Gates{StepTimeout: time.Minute}}}
	q.observer = func(config.Migration) quorum.Observation { return quorum.Observation{} }
	var s recovery.Survey
	for n, log := range map[cluster.Node]kraftlogtest.Log{{ID: 1, Role: cluster.Controller}: own, {ID: 9, Role: cluster.Broker}: newest} {
		dir := t.TempDir()
		log.Write(t, dir, n.ID, 17)
		m := recovery.Host{Dirs: []string{dir}, Node: config.Node{Node: n, Properties: filepath.Join(dir, "properties"),
			Access: config.Access{Kind: config.Wrapper, Argv: []string{"env"}}, Commands: config.Commands{Running: []string{"false"}}}}
		text := []byte("node.id=1\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@c1:9093,2@c2:9093,3@c3:9093\n")
		var errFile, errFolder error
		m.File, errFile = configgen.Parse(text)
		m.Folder, errFolder = quorumread.Folder(t.Context(), remote.NewLocal(), dir)
		if err := errors.Join(errFile, errFolder, os.WriteFile(m.Properties, text, 0o600)); err != nil {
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

// twiceUntilTheStart does each step as after a kill just before its entry in the journal.
func twiceUntilTheStart(t *testing.T, q *Quorum) error {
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
	return errors.New("nobody is started")
}

func TestEveryStepOfARecoveryMayBeDoneTwice(t *testing.T) {
	static := kraftlogtest.Log{}.Elect(1).Topic("orders")
	dynamic := static.Voters(1, 2, 3)
	torn := dynamic
	torn.Bytes = dynamic.Topic("half").Bytes[:len(dynamic.Bytes)+20]
	for name, logs := range map[string][2]kraftlogtest.Log{"static": {static, static}, "static, behind": {static, static.Topic("late")},
		"dynamic, torn": {torn, dynamic}, "dynamic, behind": {dynamic, dynamic.Topic("late")}} {
		q := stoppedSurvivors(t, logs[0], logs[1])
		if err := twiceUntilTheStart(t, q); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		f, err := quorumread.Folder(t.Context(), remote.NewLocal(), q.Plan.Places[1].Dirs[0])
		if err != nil || !f.Log.Contains(logs[1].Position) || f.Log.Cut != nil || max(f.Heard, f.Log.Epoch) < 1_000_017 || len(f.Listed)+len(f.Log.Voters()) != 1 {
			t.Errorf("%s: the seed has %+v at %s, %v", name, f, f.Position(), err)
		}
		if kept, err := os.ReadFile(filepath.Join(q.Plan.Places[1].Keep, "test-backup-1", kraftlog.Folder, kraftlog.SegmentName(0))); !bytes.Equal(kept, logs[0].Bytes) {
			t.Errorf("%s: the backup is not the log as it was: %v", name, err)
		}
	}
}

func TestARecoveryStopsWhenItsGroundsChange(t *testing.T) {
	log := kraftlogtest.Log{}.Elect(1).Topic("orders")
	back, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer back.Close()
	for want, change := range map[string]func(*Quorum){
		"at the address of a lost controller":  func(q *Quorum) { q.Plan.Off = []string{back.Addr().String()} },
		"may have committed since":             func(q *Quorum) { log.Topic("more").Write(t, q.Plan.Places[1].Dirs[0], 1, 17) },
		"has changed since the plan was built": func(q *Quorum) { n, _ := q.Cluster.Node(1); _ = os.WriteFile(n.Properties, nil, 0o600) },
		"no longer lists node 1":               func(q *Quorum) { q.Cluster.Nodes[0].Host, q.Cluster.Nodes[1].Host = "other", "other" },
	} {
		q := stoppedSurvivors(t, log, log)
		change(q)
		if err := twiceUntilTheStart(t, q); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
		if _, err := os.Stat(q.Plan.Places[1].Keep); err == nil && len(q.Plan.Off) > 0 {
			t.Error("a survivor was touched while a lost node answers")
		}
	}
}
