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
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// hung is a host with a broker as a unit of systemd. It hangs as the broker is told
// to stop, so that the connection is lost, and the broker needs a while longer.
type hung struct {
	remote.Node
	answers time.Time // from then on
	ends    time.Time // the broker does, with its last line
	noTail  time.Duration
}

func (h *hung) Run(ctx context.Context, argv []string) (remote.Result, error) {
	if argv[1] == "stop" && !h.ends.IsZero() { // which waits for the stop that is under way
		time.Sleep(time.Until(h.ends))
		return remote.Result{}, nil
	}
	if argv[1] == "stop" {
		h.answers, h.ends = time.Now().Add(time.Minute), time.Now().Add(90*time.Second)
		time.Sleep(15 * time.Second)
		return remote.Result{}, fmt.Errorf("ssh b1: %w", remote.ErrLost)
	}
	if time.Now().Before(h.answers) {
		<-ctx.Done()
		return remote.Result{}, ctx.Err()
	}
	state := "inactive"
	if time.Now().Before(h.ends) {
		state = "deactivating"
	}
	if strings.Contains(strings.Join(argv, " "), "--quiet") {
		state = ""
	}
	return remote.Result{Exit: 3, Stdout: state + "\n"}, nil
}

func (h *hung) Tail(_ context.Context, path string, from remote.Cursor) (remote.Tailed, error) {
	switch {
	case from.FromEnd || time.Now().Before(h.ends):
		return remote.Tailed{}, nil
	case h.noTail > 0:
		time.Sleep(h.noTail)
		h.noTail = 0
		return remote.Tailed{}, fmt.Errorf("tail %s: %w", path, remote.ErrLost)
	}
	return remote.Tailed{Data: []byte("[2026-12-01 04:40:06,042] INFO [KafkaServer id=7] shut down completed (kafka.server.KafkaServer)\n")}, nil
}

func (*hung) ReadFile(context.Context, string) ([]byte, error) { return []byte("log.dirs=/d\n"), nil }

func (*hung) Stat(_ context.Context, path string) (remote.Info, error) {
	return remote.Info{Exists: path == "/d", Dir: path == "/d"}, nil
}

// systemctl is-active said no while the broker was still on its way down: its last
// line was looked for too early, and the roll blocked at an end that was clean.
func TestAHostThatHangsWhileItsBrokerStops(t *testing.T) {
	for _, noTail := range []time.Duration{0, 2 * wayLimit} {
		synctest.Test(t, func(t *testing.T) {
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: "/p", Logs: config.Logs{Files: []string{"server.log"}},
				Commands: config.Commands{Running: []string{"systemctl", "is-active", "--quiet", "kafka"}, Stop: []string{"systemctl", "stop", "kafka"}}}
			m := config.Migration{Nodes: []config.Node{n}}
			m.Gates.StepTimeout = 10 * time.Minute
			e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: &hung{noTail: noTail}}}
			res, err := e.stop(t.Context(), Task{Permit: granted(), Action: plan.Action{ID: "stop-7", Kind: plan.Stop, Node: &n.ID, Argv: n.Commands.Stop}})
			if err != nil || res.Unclean {
				t.Errorf("its log hangs for %s: %+v, %v", noTail, res, err)
			}
		})
	}
}

// restarts is a controller's unit that has died and that systemd starts again in a moment.
type restarts struct {
	remote.Node
	state string
	told  []string
}

func (r *restarts) Run(_ context.Context, argv []string) (remote.Result, error) {
	r.told = append(r.told, argv[1])
	switch {
	case argv[1] == "stop":
		r.state = "inactive"
	case argv[1] == "is-active" && r.state != "active":
		return remote.Result{Exit: 3, Stdout: r.state + "\n"}, nil
	}
	return remote.Result{}, nil
}

func (*restarts) Tail(context.Context, string, remote.Cursor) (remote.Tailed, error) {
	return remote.Tailed{}, nil
}

func (*restarts) ReadFile(context.Context, string) ([]byte, error) { return nil, fs.ErrNotExist }

// A controller that had just died counted as stopped, got no stop command, and was
// back when the way back had deleted /controller.
func TestAUnitThatSystemdIsAboutToStartIsStopped(t *testing.T) {
	for state, stopped := range map[string]bool{"activating": true, "failed": false, "inactive": false} {
		for _, running := range [][]string{{"systemctl", "is-active", "kafka"}, {"pgrep", "is-kafka"}} {
			synctest.Test(t, func(t *testing.T) {
				r := &restarts{state: state}
				n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Controller}, Logs: config.Logs{Files: []string{"server.log"}},
					Commands: config.Commands{Running: running, Start: []string{"systemctl", "start", "kafka"}, Stop: []string{"systemctl", "stop", "kafka"}}}
				m := config.Migration{Nodes: []config.Node{n}}
				m.Gates.StepTimeout = time.Minute
				e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: &denies{r}}}
				if err := e.noneRuns(t.Context()); (err != nil) != stopped {
					t.Errorf("%s by %s: znodes may be deleted: %v", state, running[0], err)
				}
				_, err := e.stop(t.Context(), Task{Permit: granted(), Action: plan.Action{ID: "stop-7", Kind: plan.Stop, Node: &n.ID, Argv: n.Commands.Stop}})
				if err != nil || slices.Contains(r.told, "stop") != stopped {
					t.Errorf("%s by %s: told %v, %v", state, running[0], r.told, err)
				}
			})
		}
	}
}

// denies has a process list without the controller.
type denies struct{ *restarts }

func (d *denies) Run(ctx context.Context, argv []string) (remote.Result, error) {
	if argv[0] == "pgrep" {
		return remote.Result{Exit: 1}, nil
	}
	return d.restarts.Run(ctx, argv)
}
