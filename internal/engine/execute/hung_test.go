package execute

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

var independentUnit = remote.Result{Stdout: "Id=kafka.service\nLoadState=loaded\nActiveState=active\n"}

// hungHost runs a broker as a systemd unit. The host hangs during the stop command and drops the
// connection, while the broker continues to shut down.
type hungHost struct {
	remote.Node
	reachableAt time.Time // when the host responds again
	exitsAt     time.Time // when the broker logs its shutdown message and exits
	tailDelay   time.Duration
}

func (h *hungHost) Run(ctx context.Context, argv []string) (remote.Result, error) {
	if argv[1] == "show" {
		return independentUnit, nil
	}
	if argv[1] == "stop" && !h.exitsAt.IsZero() { // a second stop waits for the one in progress
		time.Sleep(time.Until(h.exitsAt))
		return remote.Result{}, nil
	}
	if argv[1] == "stop" {
		h.reachableAt, h.exitsAt = time.Now().Add(time.Minute), time.Now().Add(90*time.Second)
		time.Sleep(15 * time.Second)
		return remote.Result{}, fmt.Errorf("ssh b1: %w", remote.ErrLost)
	}
	if time.Now().Before(h.reachableAt) {
		<-ctx.Done()
		return remote.Result{}, ctx.Err()
	}
	if argv[0] == "sh" { // no process and no lock
		return remote.Result{}, nil
	}
	state := "inactive"
	if time.Now().Before(h.exitsAt) {
		state = "deactivating"
	}
	if strings.Contains(strings.Join(argv, " "), "--quiet") {
		state = ""
	}
	return remote.Result{Exit: 3, Stdout: state + "\n"}, nil
}

func (h *hungHost) Tail(_ context.Context, path string, from remote.Cursor) (remote.Tailed, error) {
	switch {
	case from.FromEnd || time.Now().Before(h.exitsAt):
		return remote.Tailed{}, nil
	case h.tailDelay > 0:
		time.Sleep(h.tailDelay)
		h.tailDelay = 0
		return remote.Tailed{}, fmt.Errorf("tail %s: %w", path, remote.ErrLost)
	}
	return remote.Tailed{Data: []byte("[2026-12-01 04:40:06,042] INFO [KafkaServer id=7] shut down completed (kafka.server.KafkaServer)\n")}, nil
}

func (*hungHost) ReadFile(context.Context, string) ([]byte, error) {
	return []byte("log.dirs=/d\n"), nil
}

func (*hungHost) Stat(_ context.Context, path string) (remote.Info, error) {
	return remote.Info{Exists: path == "/d", Dir: path == "/d"}, nil
}

// systemctl is-active already fails while the broker is shutting down. Reading the server log at
// that point would mistake a clean shutdown for an unclean one and block the rolling restart.
func TestStop_HostHangsDuringShutdown(t *testing.T) {
	for _, tailDelay := range []time.Duration{0, 2 * nodectl.ReconnectLimit} {
		synctest.Test(t, func(t *testing.T) {
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: "/p", Logs: config.Logs{Files: []string{"server.log"}},
				Commands: config.Commands{Running: []string{"systemctl", "is-active", "--quiet", "kafka"}, Stop: []string{"systemctl", "stop", "kafka"}}}
			m := config.Migration{Nodes: []config.Node{n}}
			m.Gates.StepTimeout = 10 * time.Minute
			e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: &hungHost{tailDelay: tailDelay}}}
			res, err := e.Do(t.Context(), Task{Permit: granted(), Action: stopOf(n)})
			if err != nil || res.Unclean {
				t.Errorf("server log delayed by %s: %+v, %v", tailDelay, res, err)
			}
		})
	}
}

// restartingUnit is the unit of a crashed controller that systemd is about to restart.
type restartingUnit struct {
	remote.Node
	state    string
	commands []string
}

func (r *restartingUnit) Run(_ context.Context, argv []string) (remote.Result, error) {
	r.commands = append(r.commands, argv[1])
	switch {
	case argv[1] == "show":
		return independentUnit, nil
	case argv[1] == "stop":
		r.state = "inactive"
	case argv[1] == "is-active" && r.state != "active":
		return remote.Result{Exit: 3, Stdout: r.state + "\n"}, nil
	}
	return remote.Result{}, nil
}

func (*restartingUnit) Tail(context.Context, string, remote.Cursor) (remote.Tailed, error) {
	return remote.Tailed{}, nil
}

func (*restartingUnit) ReadFile(context.Context, string) ([]byte, error) { return nil, fs.ErrNotExist }

// A crashed controller that systemd is about to restart needs a stop command. Otherwise it would
// come back after the revert has deleted /controller.
func TestStop_StopsActivatingUnit(t *testing.T) {
	for state, stopped := range map[string]bool{"activating": true, "failed": false, "inactive": false} {
		for _, running := range [][]string{{"systemctl", "is-active", "kafka"}, {"pgrep", "is-kafka"}} {
			synctest.Test(t, func(t *testing.T) {
				r := &restartingUnit{state: state}
				n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Controller}, Logs: config.Logs{Files: []string{"server.log"}},
					Commands: config.Commands{Running: running, Start: []string{"systemctl", "start", "kafka"}, Stop: []string{"systemctl", "stop", "kafka"}}}
				m := config.Migration{Nodes: []config.Node{n}}
				m.Gates.StepTimeout = time.Minute
				e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: &noProcessHost{r}}}
				if err := e.noneRuns(t.Context()); (err != nil) != stopped {
					t.Errorf("%s unit checked with %s: noneRuns returned %v", state, running[0], err)
				}
				_, err := e.Do(t.Context(), Task{Permit: granted(), Action: stopOf(n)})
				if err != nil || slices.Contains(r.commands, "stop") != stopped {
					t.Errorf("%s unit checked with %s: commands %v, error %v", state, running[0], r.commands, err)
				}
			})
		}
	}
}

// noProcessHost is a host on which pgrep does not find the controller.
type noProcessHost struct{ *restartingUnit }

func (d *noProcessHost) Run(ctx context.Context, argv []string) (remote.Result, error) {
	if argv[0] == "pgrep" {
		return remote.Result{Exit: 1}, nil
	}
	return d.restartingUnit.Run(ctx, argv)
}
