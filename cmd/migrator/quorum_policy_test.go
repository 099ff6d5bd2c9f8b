package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"mvdan.cc/sh/v3/shell"

	"migrator/internal/datadir/journal"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/server/notify"
)

// lostQuorum is controller 1 of three, stopped, whose start command fails. Its freeze hook and its receiver fail too.
type lostQuorum struct {
	t                *testing.T
	dir, logs        string
	properties       string
	log              kraftlogtest.Log
	mu               sync.Mutex
	notified         []notify.Kind
	originalContents string
}

func newLostQuorum(t *testing.T) *lostQuorum {
	t.Setenv("MIGRATOR_SERVER", "")
	dir := t.TempDir()
	q := &lostQuorum{t: t, dir: dir, logs: filepath.Join(dir, "logs"), properties: filepath.Join(dir, "server.properties"), log: kraftlogtest.Log{}.Elect(1).Topic("orders")}
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m notify.Message
		_ = json.NewDecoder(r.Body).Decode(&m)
		q.mu.Lock()
		defer q.mu.Unlock()
		q.notified = append(q.notified, m.Kind)
		w.WriteHeader(http.StatusBadGateway)
	}))
	t.Cleanup(receiver.Close)
	var ports []any
	for range 4 {
		// A client's port refuses connections, and no parallel test can listen on it.
		conn, err := net.Dial("tcp", receiver.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		ports = append(ports, conn.LocalAddr().(*net.TCPAddr).Port)
	}
	q.log.Write(t, q.logs, 1, 1)
	q.originalContents = fmt.Sprintf("node.id=1\nprocess.roles=controller\nlog.dirs=%s\ncontroller.listener.names=CONTROLLER\n", q.logs) +
		fmt.Sprintf("controller.quorum.voters=1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d\n", ports[:3]...)
	config := fmt.Sprintf(`migrations:
  - name: payments
    kafka: {version: 4.1.1, bootstrap: ["127.0.0.1:%d"]}
    hooks: {freeze: ["false"], thaw: ["true"]}
    notify: {receivers: [{name: automation, kind: webhook, url: %q}]}
    controllers:
      - {id: 1, host: 127.0.0.1, port: %d, properties: %q, access: {kind: local}, commands: {start: ["false"], stop: ["true"], running: ["false"]}}
`, ports[3], receiver.URL, ports[0], q.properties)
	for path, text := range map[string]string{q.properties: q.originalContents, filepath.Join(dir, "migrations.yaml"): config} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return q
}

func (q *lostQuorum) args(args ...string) []string {
	return slices.Concat([]string{"quorum"}, args, []string{"--config", filepath.Join(q.dir, "migrations.yaml"), "--data", filepath.Join(q.dir, "data")})
}

func (q *lostQuorum) run(args []string, exit int, words ...string) string {
	q.t.Helper()
	var out bytes.Buffer
	root, code := newRootCommand(), 0
	root.SetArgs(args)
	root.SetIn(strings.NewReader(""))
	root.SetOut(&out)
	root.SetErr(&out)
	if err := root.ExecuteContext(q.t.Context()); err != nil {
		out.WriteString(err.Error())
		code = exitCode(err)
	}
	if code != exit || slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(out.String(), word) }) {
		q.t.Fatalf("%v: exit %d, want %d and %q in:\n%s", args, code, exit, words, &out)
	}
	return out.String()
}

// approval returns the command that a plan offers.
func (q *lostQuorum) approval(args []string, words ...string) []string {
	q.t.Helper()
	offered, err := shell.Fields(regexp.MustCompile(`approve it with:\n  migrator (.*)`).FindStringSubmatch(q.run(args, exitWaiting, words...))[1], nil)
	if err != nil {
		q.t.Fatal(err)
	}
	return offered
}

func TestQuorumRecover_PolicyAndAbort(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for real timeouts: runs in `make test`")
	}
	q := newLostQuorum(t)
	q.run(q.args("recover", "--abort"), 3, "no unfinished recovery")
	approval := q.approval(q.args("recover"), "run the freeze hook", "MIGRATOR_LAST_PLAN=true")
	q.run(approval, 1, "the freeze hook failed, and the plan continues", "the only voter", "receiver automation was not notified", "--abort")
	if want := []notify.Kind{notify.QuorumPlanStarted, notify.QuorumPlanFailed}; !slices.Equal(q.notified, want) {
		t.Errorf("notified of %v, want %v", q.notified, want)
	}

	service, err := journal.Open(filepath.Join(q.dir, "data"), func(string) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	q.run(q.args("recover"), 3, "`migrator serve` is running", "locked the data directory", "--emergency")
	q.run(q.args("recover", "--json"), 3, `"code": "service-running"`)
	q.run(q.args("recover", "--emergency"), 1, "EMERGENCY OVERRIDE", "start controller 1")
	q.run(q.args("journal"), 0, "EMERGENCY OVERRIDE by", "confirmed: lose an unknown number")
	if err := service.Close(); err != nil {
		t.Fatal(err)
	}

	q.run(q.approval(q.args("recover", "--abort"), "plan to abort recovery"), 0, "Done.", "Plan again")
	file, _ := os.ReadFile(q.properties)
	segment, _ := os.ReadFile(filepath.Join(q.logs, kraftlog.Folder, kraftlog.SegmentName(0)))
	if string(file) != q.originalContents || !bytes.Equal(segment, q.log.Bytes) || q.notified[len(q.notified)-1] != notify.QuorumPlanFinished {
		t.Errorf("not restored, or not announced (%v):\n%s", q.notified, file)
	}
	q.approval(q.args("recover", "--emergency"), "at epoch 2000000", "2 is lost", "EMERGENCY OVERRIDE")
}

func TestQuorumRecover_JSON(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for real timeouts: runs in `make test`")
	}
	q := newLostQuorum(t)
	q.run(q.args("recover", "--json"), 4, `"plan": {`, `"losses": [`, `"kind": "unknown"`)
	q.run(q.args("recover", "--json", "--digest", "0123"), 3, `"refusal": {`, `"code": "plan-changed"`, "Nothing was started")
}
