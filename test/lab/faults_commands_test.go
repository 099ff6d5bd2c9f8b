package lab_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/phases/record"
	"migrator/internal/rehearse/lab"
)

// stopScript runs in front of every stop and kill command. Its arguments are a directory,
// the node's ID and process link, and the command. It logs the call, waits while the file
// "hold" exists, and exits like a lost command if it can claim the file "lose".
const stopScript = `#!/bin/sh
dir=$1 node=$2 running=false lost=false
test -e "$3" && running=true
shift 3
rm "$dir/lose" 2>/dev/null && lost=true
echo "$(date +%s%N) $node $PPID $running $lost" >> "$dir/calls"
while [ -e "$dir/hold" ]; do sleep 0.05; done
$lost && exit 137
exec "$@"
`

// stopRecorder observes the stop and kill commands of a service from outside.
type stopRecorder struct {
	t   *testing.T
	dir string
}

// stopCall is one stop or kill command.
type stopCall struct {
	at      time.Time
	node    int32
	caller  int  // process ID of the service
	running bool // the node was running
	lost    bool // the command was cut off without effect
}

func (c stopCall) String() string {
	return fmt.Sprintf("stop of node %d at %s by process %d", c.node, c.at.Format("15:04:05.0"), c.caller)
}

// recordStops returns a migrations.yaml whose stop and kill commands are recorded.
func recordStops(t *testing.T, c *lab.Cluster, yaml string) (*stopRecorder, string) {
	t.Helper()
	r := &stopRecorder{t: t, dir: t.TempDir()}
	script := filepath.Join(r.dir, "stop.sh")
	write(t, script, stopScript)
	write(t, filepath.Join(r.dir, "calls"), "")
	prefix := fmt.Sprintf(`sh, %q, %q, "{id}", %q, `, script, r.dir, filepath.Join(c.Dir(), "nodes", "{id}", "process"))
	for _, command := range []string{"stop: [", "kill: ["} {
		yaml = replaceText(t, yaml, command, command+prefix)
	}
	return r, yaml
}

// hold makes commands wait before their effect, until release is called.
func (r *stopRecorder) hold() (release func()) { return holdFile(r.t, filepath.Join(r.dir, "hold")) }

// loseNext cuts the next command off without effect.
func (r *stopRecorder) loseNext() { write(r.t, filepath.Join(r.dir, "lose"), "") }

func (r *stopRecorder) calls() []stopCall {
	raw, err := os.ReadFile(filepath.Join(r.dir, "calls"))
	if err != nil {
		r.t.Error(err)
	}
	var calls []stopCall
	for line := range strings.Lines(string(raw)) {
		var c stopCall
		var nanos int64
		if _, err := fmt.Sscan(line, &nanos, &c.node, &c.caller, &c.running, &c.lost); err != nil {
			r.t.Errorf("recorded command %q: %v", line, err)
		}
		c.at = time.Unix(0, nanos)
		calls = append(calls, c)
	}
	return calls
}

// holdFile creates a file that a script waits on, and returns a function that removes it.
func holdFile(t *testing.T, path string) (release func()) {
	write(t, path, "")
	return func() {
		if err := os.RemoveAll(path); err != nil {
			t.Error(err)
		}
	}
}

// events are the journal entries after a sequence number.
func (op *operator) events(after uint64) []record.Event {
	op.t.Helper()
	entries, err := op.client.Journal(op.t.Context(), op.name, after)
	if err != nil {
		op.t.Fatal(err)
	}
	var events []record.Event
	for _, e := range entries {
		event := record.Event{Seq: e.Seq, Time: e.Time, Kind: record.Kind(e.Kind)}
		if err := e.Decode(&event.Body); err != nil {
			op.t.Fatal(err)
		}
		events = append(events, event)
	}
	return events
}

// awaitExit waits until the service exits, and returns its exit code.
func (op *operator) awaitExit(limit time.Duration) int {
	op.t.Helper()
	op.until("the service exits", limit, func() bool { return len(op.ended) > 0 })
	op.t.Log("the service has exited:", <-op.ended)
	code := op.serve.ProcessState.ExitCode()
	op.serve = nil
	return code
}

// killNode ends a node as a crash would.
func (op *operator) killNode(node string) {
	op.t.Helper()
	if err := op.c.Kill(op.t.Context(), node); err != nil {
		op.t.Fatal(err)
	}
}

// awaitSessionExpiry waits until a dead broker can register in ZooKeeper again.
func (op *operator) awaitSessionExpiry(id int32) {
	op.t.Helper()
	op.until("the broker's ZooKeeper session expires", time.Minute, func() bool {
		return op.brokerRuns(id) || op.znode(fmt.Sprint("/brokers/ids/", id)).Czxid == 0
	})
}
