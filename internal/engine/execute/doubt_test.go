package execute

import (
	"os"
	"path/filepath"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

func TestAStopInDoubt(t *testing.T) {
	const earlier, ending = "[2026-12-01 04:00:00,000] INFO [KafkaServer id=7] shutting down (kafka.server.KafkaServer)\n", "[2026-12-01 04:40:06,042] INFO [KafkaServer id=7] shutting down (kafka.server.KafkaServer)\n"
	for _, tt := range []struct {
		name  string
		runs  bool
		since string // logged since the step began
		logs  bool
		want  Probed
	}{
		{"it runs and was never told", true, "[2026-12-01 04:40:06,042] INFO something else (kafka.server.X)\n", true, ProbedUntold},
		{"it is on its way down", true, ending, true, ProbedNotDone},
		{"it runs, and its log cannot be read", true, "", false, ProbedNotDone},
		{"it is gone; how it ended is still to be known", false, ending, true, ProbedNotDone},
	} {
		t.Run(tt.name, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "server.log")
			if err := os.WriteFile(log, []byte(earlier), 0o600); err != nil {
				t.Fatal(err)
			}
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Logs: config.Logs{Files: []string{log}}, Commands: config.Commands{Running: []string{"false"}}}
			if tt.runs {
				n.Commands.Running = []string{"true"}
			}
			e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, nodes: map[int32]remote.Node{n.ID: remote.NewLocal()}}
			begun := marked(t, e, n)
			if err := os.WriteFile(log, []byte(earlier+tt.since), 0o600); err != nil {
				t.Fatal(err)
			}
			task := Task{Action: plan.Action{ID: "stop-7", Kind: plan.Stop, Node: &n.ID}, Cursors: begun}
			if !tt.logs {
				task.Cursors = nil
			}
			if got, how, err := e.Probe(t.Context(), task); got != tt.want || err != nil {
				t.Errorf("found %q (%s), %v; want %q", got, how, err, tt.want)
			}
		})
	}
}
