package execute

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// The alarm at another quorum's /migration asks to stop all controllers at
// once; the way back then took each for uncleanly stopped and blocked.
func TestAStopOfANodeThatSomebodyStoppedBefore(t *testing.T) {
	for _, tt := range []struct {
		name    string
		role    cluster.Role
		unclean bool
	}{
		{"a controller loses nothing by its end", cluster.Controller, false},
		{"a broker's clean end must be proven all the same", cluster.Broker, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			n := config.Node{Node: cluster.Node{ID: 7, Role: tt.role}, Access: config.Access{Kind: "local"}, Logs: config.Logs{None: true},
				Commands: config.Commands{Running: []string{"false"}, Stop: []string{"true"}}}
			node, err := remote.Open(n.Access)
			if err != nil {
				t.Fatal(err)
			}
			m := config.Migration{Nodes: []config.Node{n}}
			m.Gates.StepTimeout = 10 * time.Second
			e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: node}}
			res, err := e.Do(t.Context(), Task{Permit: granted(), Action: stopOf(n)})
			if err != nil || res.Unclean != tt.unclean {
				t.Errorf("unclean %v, %q, %v; want unclean %v", res.Unclean, res.Detail, err, tt.unclean)
			}
		})
	}
}

// cutOff is a node whose connection is lost in the middle of each command but
// `running`; the commands themselves go on there.
type cutOff struct{ remote.Node }

func (c cutOff) Run(ctx context.Context, argv []string) (remote.Result, error) {
	r, err := c.Node.Run(ctx, argv)
	if err == nil && argv[0] != "test" {
		return remote.Result{}, fmt.Errorf("run %s: %w", argv[0], remote.ErrLost)
	}
	return r, err
}

// A cut connection blocked the roll although the broker stopped and started as
// it was told.
func TestALinkCutWhileANodeStopsOrStarts(t *testing.T) {
	alive := filepath.Join(t.TempDir(), "alive")
	n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Logs: config.Logs{None: true},
		Commands: config.Commands{Running: []string{"test", "-e", alive}, Start: []string{"touch", alive}, Stop: []string{"rm", alive}}}
	m := config.Migration{Nodes: []config.Node{n}}
	m.Gates.StepTimeout = 10 * time.Second
	e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: cutOff{remote.NewLocal()}}}
	start := plan.Action{ID: "start-7", Kind: plan.Start, Node: &n.ID, Argv: n.Commands.Start}
	if _, err := e.Do(t.Context(), Task{Start: gates.StartPermit{Trusted: true}, Action: start}); err != nil {
		t.Errorf("start: %v", err)
	}
	if _, err := e.Do(t.Context(), Task{Permit: granted(), Action: stopOf(n)}); err != nil {
		t.Errorf("stop: %v", err)
	}
}

// The same cut in the middle of format blocked the step, and the folder was
// formatted a second later.
func TestALinkCutWhileAFolderIsFormatted(t *testing.T) {
	dir := t.TempDir()
	n := config.Node{Node: cluster.Node{ID: 3001, Role: cluster.Controller}, LogDirs: []string{dir}}
	argv := []string{"sh", "-c", `(sleep 0.4; printf 'version=1\ncluster.id=c1\nnode.id=3001\n' > "$0".new && mv "$0".new "$0") &`, filepath.Join(dir, "meta.properties")}
	e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, nodes: map[int32]remote.Node{n.ID: cutOff{remote.NewLocal()}}}
	format := plan.Action{ID: "format-3001", Kind: plan.FormatDirs, Node: &n.ID, Argv: argv}
	if _, err := e.Do(t.Context(), Task{ClusterID: "c1", Action: format}); err != nil {
		t.Error(err)
	}
}

// breaks is a node whose log the way does not lead to for a while.
type breaks struct {
	remote.Node
	left int
}

func (b *breaks) Tail(ctx context.Context, path string, from remote.Cursor) (remote.Tailed, error) {
	if b.left--; b.left >= 0 {
		return remote.Tailed{}, fmt.Errorf("tail %s: %w", path, remote.ErrLost)
	}
	return b.Node.Tail(ctx, path, from)
}

// A connection that broke as the log of a stopped node was read made a clean
// stop an unclean one, and the roll blocked.
func TestALinkCutAsTheEndOfALogIsRead(t *testing.T) {
	for _, tt := range []struct {
		name    string
		says    string
		unclean bool
	}{
		{"a clean end", "[2026-12-01 04:40:06,042] INFO App info kafka.server for 7 unregistered (org.apache.kafka.common.utils.AppInfoParser)", false},
		{"none", "[2026-12-01 04:40:06,042] INFO something else (kafka.server.X)", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			alive, log, properties := filepath.Join(dir, "alive"), filepath.Join(dir, "server.log"), filepath.Join(dir, "node.properties")
			for path, text := range map[string]string{alive: "", log: "[2026-12-01 04:00:00,000] INFO before (x)\n", properties: "log.dirs=" + dir + "\n"} {
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: properties, Logs: config.Logs{Files: []string{log}},
				Commands: config.Commands{Running: []string{"test", "-e", alive}, Stop: []string{"sh", "-c", `rm "$0"; echo "$1" >> "$2"`, alive, tt.says, log}}}
			m := config.Migration{Nodes: []config.Node{n}}
			m.Gates.StepTimeout = 10 * time.Second
			way := &breaks{Node: remote.NewLocal()}
			e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: way}}
			begun := marked(t, e, n)
			if err := nodectl.Run(t.Context(), way.Node, n, "stop", n.Commands.Stop); err != nil { // before a restart of the service
				t.Fatal(err)
			}
			way.left = 3
			res, err := e.Do(t.Context(), Task{Cursors: begun, Action: stopOf(n)})
			if err != nil || res.Unclean != tt.unclean || way.left >= 0 {
				t.Errorf("unclean %v, %q, %v; want unclean %v", res.Unclean, res.Detail, err, tt.unclean)
			}
			if tt.unclean && !strings.Contains(res.Detail, "its server log has no shutdown message, and .kafka_cleanshutdown does not exist") {
				t.Errorf("detail %q", res.Detail)
			}
		})
	}
}

// marked is where the node's log ends now, as a step keeps it.
func marked(t *testing.T, e *Executor, n config.Node) map[int32]string {
	t.Helper()
	ends, err := e.since(t.Context(), Task{}, n, e.nodes[n.ID])
	if err != nil {
		t.Fatal(err)
	}
	cursor, err := json.Marshal(ends)
	if err != nil {
		t.Fatal(err)
	}
	return map[int32]string{n.ID: string(cursor)}
}

// torn loses the connection at the first writes: before the file was touched, or
// after it was replaced. Until the last of them no look comes through.
type torn struct {
	remote.Node
	left  int
	after bool
}

func (w *torn) WriteFile(ctx context.Context, path string, data []byte, o remote.WriteOptions) error {
	if w.left--; w.left < 0 {
		return w.Node.WriteFile(ctx, path, data, o)
	}
	if w.after {
		if err := w.Node.WriteFile(ctx, path, data, o); err != nil {
			return err
		}
	}
	return fmt.Errorf("write %s: %w: %w", path, remote.ErrInDoubt, remote.ErrLost)
}

func (w *torn) Stat(ctx context.Context, path string) (remote.Info, error) {
	if w.left > 0 {
		return remote.Info{}, fmt.Errorf("stat %s: %w", path, remote.ErrLost)
	}
	return w.Node.Stat(ctx, path)
}

// A connection that broke as a file was written blocked the step with the node
// down; nothing speaks against writing again. One that broke after the file was replaced
// made our own content one that somebody else had changed.
func TestALinkCutWhileAFileIsWritten(t *testing.T) {
	for _, after := range []bool{false, true} {
		path := filepath.Join(t.TempDir(), "server.properties")
		if err := os.WriteFile(path, []byte("a=1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: path}
		want := []byte("a=2\n")
		blobs := blobsOf{remote.Sum(want): want}
		way := &torn{Node: remote.NewLocal(), left: 2, after: after}
		e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, blobs: blobs, nodes: map[int32]remote.Node{n.ID: way}}
		task := Task{Action: plan.Action{ID: "write-7", Kind: plan.Write, Node: &n.ID, Path: path, Before: remote.Sum([]byte("a=1\n")), After: remote.Sum(want)}}
		if _, err := e.Do(t.Context(), task); err != nil {
			t.Errorf("replaced before the cut %v: %v", after, err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != string(want) {
			t.Errorf("replaced before the cut %v: %q, %v", after, got, err)
		}
	}
}

type blobsOf map[string][]byte

func (b blobsOf) Put(data []byte) (string, error) {
	b[remote.Sum(data)] = data
	return remote.Sum(data), nil
}

func (b blobsOf) Get(sha string) ([]byte, error) {
	data, ok := b[sha]
	if !ok {
		return nil, os.ErrNotExist
	}
	return data, nil
}

// Each controller of a cluster without readable logs counted as stopped uncleanly,
// and every step of finalize wanted a person.
func TestAControllerWithoutReadableLogsStopsCleanly(t *testing.T) {
	for role, unclean := range map[cluster.Role]bool{cluster.Controller: false, cluster.Broker: true} {
		dir := t.TempDir()
		alive := filepath.Join(dir, "alive")
		for path, text := range map[string]string{alive: "", filepath.Join(dir, "node.properties"): "log.dirs=" + dir + "\n"} {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		n := config.Node{Node: cluster.Node{ID: 7, Role: role}, Properties: filepath.Join(dir, "node.properties"), Logs: config.Logs{None: true},
			Commands: config.Commands{Running: []string{"test", "-e", alive}, Stop: []string{"rm", alive}}}
		m := config.Migration{Nodes: []config.Node{n}}
		m.Gates.StepTimeout = 10 * time.Second
		e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: remote.NewLocal()}}
		res, err := e.Do(t.Context(), Task{Permit: granted(), Action: stopOf(n)})
		if err != nil || res.Unclean != unclean {
			t.Errorf("%s: unclean %v, %q, %v; want unclean %v", role, res.Unclean, res.Detail, err, unclean)
		}
	}
}

func stopOf(n config.Node) plan.Action {
	return plan.Action{ID: "stop-7", Kind: plan.Stop, Node: &n.ID, Argv: n.Commands.Stop}
}
