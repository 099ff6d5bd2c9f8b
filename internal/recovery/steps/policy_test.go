package steps

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

func TestWithBrokerPolicy(t *testing.T) {
	for name, c := range map[string]struct {
		failing                     string
		emergency, down, wasStopped bool
		calls                       string
		fails                       bool
	}{
		"all pass":             {calls: "gate7 before7 restart after7"},
		"the gate blocks":      {failing: "gate", calls: "gate7", fails: true},
		"before_node fails":    {failing: "before", calls: "gate7 before7", fails: true},
		"after_node fails":     {failing: "after", calls: "gate7 before7 restart after7", fails: true},
		"emergency":            {failing: "before", emergency: true, calls: "before7 restart after7"},
		"the broker is down":   {failing: "before", down: true, calls: "before7 restart after7"},
		"resumed after a stop": {failing: "gate", wasStopped: true, calls: "restart after7"},
	} {
		calls := filepath.Join(t.TempDir(), "calls")
		record := func(what, id string) []string {
			script := `echo "$0" >> "$1"`
			if what == c.failing {
				script += "; exit 1"
			}
			return []string{"sh", "-c", script, what + id, calls}
		}
		ctx, cancel := context.WithCancel(t.Context())
		q := &Runner{Emergency: c.emergency, Waits: func(string) { cancel() }, Cluster: config.Migration{
			Gates: config.Gates{StepTimeout: time.Minute, Command: record("gate", "{ids}")},
			Hooks: config.Hooks{BeforeNode: record("before", "{id}"), AfterNode: record("after", "{id}")}}}
		m := member{disk: remote.NewLocal(), Node: config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Commands: config.Commands{Running: []string{strconv.FormatBool(!c.down)}}}}
		_, err := q.withBrokerPolicy(ctx, m, !c.wasStopped, func() error { return runLocal(ctx, time.Minute, record("restart", ""), nil) })
		cancel()
		text, _ := os.ReadFile(calls)
		if got := strings.Join(strings.Fields(string(text)), " "); got != c.calls || (err != nil) != c.fails {
			t.Errorf("%s: ran %q, want %q; error: %v", name, got, c.calls, err)
		}
	}
}

// failedRecovery runs a recovery up to the start of its seed, and plans its abort.
func failedRecovery(t *testing.T, own, newest kraftlogtest.Log) (q *Runner, properties []byte) {
	t.Helper()
	q = newRecoveryFixture(t, own, newest)
	seed, _ := q.Cluster.Node(1)
	properties, _ = os.ReadFile(seed.Properties)
	var done []string
	for _, step := range q.Plan.Steps {
		if step.Kind == recovery.Start {
			break
		}
		detail, err := q.Do(t.Context(), step)
		if err != nil {
			t.Fatal(err)
		}
		done = append(done, detail)
	}
	var s recovery.Survey
	for _, n := range q.Cluster.Nodes {
		s.Machines = append(s.Machines, recovery.Host{Node: n, Dirs: []string{filepath.Dir(n.Properties)}})
	}
	var err error
	if q.Plan, err = recovery.Abort(s, recovery.Options{}, q.Plan, done); err != nil {
		t.Fatal(err)
	}
	q.Blob = func(string) ([]byte, error) { return nil, os.ErrNotExist } // as in a journal of an earlier release
	return q, properties
}

func TestAbort_RestoresTheSeedEvenIfStepsRepeat(t *testing.T) {
	static := kraftlogtest.Log{}.Elect(1).Topic("orders")
	dynamic := static.Voters(1, 2, 3)
	for name, logs := range map[string][2]kraftlogtest.Log{"static": {static, static}, "dynamic, behind": {dynamic, dynamic.Topic("late")}} {
		q, properties := failedRecovery(t, logs[0], logs[1])
		for _, step := range q.Plan.Steps {
			for range 2 {
				if _, err := q.Do(t.Context(), step); err != nil {
					t.Fatalf("%s: %s: %v", name, step.Text, err)
				}
			}
		}
		place := q.Plan.Places[1]
		f, err := metadir.Folder(t.Context(), remote.NewLocal(), place.Dirs[0])
		file, _ := os.ReadFile(filepath.Join(place.Dirs[0], "properties"))
		if err != nil || f.Position() != logs[0].Position || f.Heard != 17 || !bytes.Equal(file, properties) {
			t.Errorf("%s: the seed has %s, epoch %d (%v), and:\n%s", name, f.Position(), f.Heard, err, file)
		}
		for _, kept := range []string{filepath.Join(place.Dirs[0], metadir.Meta),
			filepath.Join(place.Keep, "test-aborted-1", kraftlog.Folder), filepath.Join(place.Keep, "test-backup-1", kraftlog.Folder)} {
			if _, err := os.Stat(kept); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestAbort_StopsIfABrokerFetchedAfterPlanning(t *testing.T) {
	log := kraftlogtest.Log{}.Elect(1).Topic("orders")
	q, _ := failedRecovery(t, log, log)
	log.Elect(q.Plan.Epoch+1).Write(t, q.Plan.Places[9].Dirs[0], 9, q.Plan.Epoch+1)
	if _, err := q.Do(t.Context(), q.Plan.Steps[0]); err == nil || !strings.Contains(err.Error(), "has committed") {
		t.Errorf("got %v", err)
	}
}
