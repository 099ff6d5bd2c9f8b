package execute

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// The last line comes by a command: what it printed of an earlier stop is none,
// and neither is what it cannot tell.
func TestACleanStopOfWhichACommandTells(t *testing.T) {
	const line = `[2024-05-01 10:00:00,000] INFO [KafkaServer id=7] shut down completed (kafka.server.KafkaServer)`
	for _, tt := range []struct {
		name    string
		stop    string // beside the end of the process
		logs    []string
		files   bool // migrations.yaml names the file itself
		cursors map[int32]string
		unclean bool
		how     string
	}{
		{name: "its line is heard", stop: `echo "$1" >> log`, how: "clean: [KafkaServer id=7] shut down completed"},
		{name: "its line comes late", stop: `(sleep 0.7; echo "$1" >> log) >/dev/null 2>&1 &`, how: "clean: [KafkaServer id=7] shut down completed"},
		{name: "only an old line is there", stop: `:`, unclean: true, how: "its server log has no shutdown message"},
		{name: "the command may begin with old lines", stop: `echo "$1" >> log`, logs: []string{"tail", "-f", "log"}, unclean: true, how: "make it start at the end"},
		{name: "the command ends", stop: `kill $(cat pid); sleep 0.3`, unclean: true, how: "its server log cannot be read"},
		{name: "the command does not begin", stop: `:`, logs: []string{"/no/such/journalctl", "-f", "-n", "0"}, unclean: true, how: "its server log cannot be read"},
		{name: "the step began in an earlier life of the service", stop: `echo "$1" >> log`, cursors: map[int32]string{7: noderead.MarkedByCommand}, unclean: true, how: "its server log cannot be read"},
		{name: "migrations.yaml named a command when the step began", stop: `echo "$1" >> log`, files: true, cursors: map[int32]string{7: noderead.MarkedByCommand}, unclean: true, how: "specified a log command when the step started"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for name, text := range map[string]string{"log": line + "\n", "alive": ""} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Logs: config.Logs{Argv: tt.logs},
				Commands: config.Commands{Running: []string{"test", "-e", filepath.Join(dir, "alive")},
					Stop: []string{"sh", "-c", `cd "$2" && rm alive && ` + tt.stop, "sh", line, dir}}}
			if tt.logs == nil {
				n.Logs.Argv = []string{"sh", "-c", `cd "$1" && echo $$ > pid && exec tail -n 0 -f log`, "sh", dir}
			}
			if tt.files {
				n.Logs = config.Logs{Files: []string{filepath.Join(dir, "log")}}
			}
			m := config.Migration{Nodes: []config.Node{n}}
			m.Gates.StepTimeout = 10 * time.Second
			e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: remote.NewLocal()}}
			do := Task{Permit: granted(), Action: plan.Action{ID: "stop-7", Kind: plan.Stop, Node: &n.ID, Argv: n.Commands.Stop}, Cursors: tt.cursors}
			if tt.cursors != nil { // the earlier life has sent the command
				if do.Permit = nil; nodectl.Run(t.Context(), e.nodes[n.ID], n, "stop", n.Commands.Stop) != nil {
					t.Fatal("the stop command failed")
				}
			}
			res, err := e.Do(t.Context(), do)
			if err != nil || res.Unclean != tt.unclean || !strings.Contains(res.Detail, tt.how) {
				t.Errorf("unclean %v, %q, %v; want %v, %q", res.Unclean, res.Detail, err, tt.unclean, tt.how)
			}
		})
	}
}
