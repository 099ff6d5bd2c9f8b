package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/server/auth"
	"migrator/internal/zkread/zkfake"
)

// standbyHost runs serve on a mirror whose owner has stopped.
type standbyHost struct {
	t           *testing.T
	dir, listen string
	pair        mirror.Pair
	logged      chan string
	ended       chan error
}

func (h *standbyHost) Write(line []byte) (int, error) {
	select {
	case h.logged <- string(line):
	default:
	}
	return len(line), nil
}

func (h *standbyHost) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *standbyHost) put(name, text string) {
	h.must(os.WriteFile(filepath.Join(h.dir, name), []byte(text), 0o600))
}

func (h *standbyHost) setOnlyUser(name string) (token string) {
	secret, hash, err := auth.NewToken(name)
	h.must(err)
	h.put("users.yaml", fmt.Sprintf("- {name: %s, role: approver, hash: %q}\n", name, hash))
	return secret.Reveal()
}

func (h *standbyHost) migrations(zookeeper string) string {
	return fmt.Sprintf(`migrations:
  - name: payments
    zookeeper: {connect: %q}
    kafka: {version: 3.9.2, bootstrap: [%q]}
    quorum: {mode: static, listener: {name: CONTROLLER, protocol: PLAINTEXT, port: 9093}}
    broker_defaults: {%[3]s, commands: {start: ["true"], stop: ["true"], running: ["false"]}}
    controller_defaults: {%[3]s, log_dirs: ["/nowhere/{id}"], commands: {format: ["true"], start: ["true"], stop: ["true"], running: ["false"], kill: ["true"]}}
    brokers: [{id: 1, host: 127.0.0.1}]
    controllers: [{id: 3001, host: 127.0.0.1, port: %d}, {id: 3002, host: 127.0.0.1, port: %d}, {id: 3003, host: 127.0.0.1, port: %d}]
`, zookeeper, porttest.Reserve(h.t), `access: {kind: local}, properties: "/nowhere/{id}.properties", logs: none`, porttest.Port(h.t), porttest.Port(h.t), porttest.Port(h.t))
}

func (h *standbyHost) serviceSection() string {
	return fmt.Sprintf("service: {users: %q}\n", filepath.Join(h.dir, "users.yaml"))
}

func (h *standbyHost) awaitLog(text string) {
	h.t.Helper()
	for line := ""; !strings.Contains(line, text); {
		select {
		case line = <-h.logged:
			if strings.Contains(line, "no ZooKeeper answers") {
				h.t.Fatal(line)
			}
		case err := <-h.ended:
			h.t.Fatalf("serve ended: %v", err)
		}
	}
}

func (h *standbyHost) expect(token, path string, code int, text string) {
	h.t.Helper()
	request, err := http.NewRequestWithContext(h.t.Context(), http.MethodGet, "http://"+h.listen+path, nil)
	h.must(err)
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(request)
	h.must(err)
	body, err := io.ReadAll(response.Body)
	h.must(errors.Join(err, response.Body.Close()))
	if response.StatusCode != code || !strings.Contains(string(body), text) {
		h.t.Errorf("%s: got %d, want %d with %q:\n%.2000s", path, response.StatusCode, code, text, body)
	}
}

// startStandby returns the token of the only user. The configured ZooKeeper is down.
func startStandby(t *testing.T) (*standbyHost, string) {
	t.Parallel()
	h := &standbyHost{t: t, dir: t.TempDir(), listen: porttest.Reserve(t), logged: make(chan string, 1000), ended: make(chan error, 1),
		pair: mirror.Pair{Mirror: t.TempDir(), Data: t.TempDir(), Known: func(string) bool { return true }}}
	owner := t.TempDir()
	store, err := journal.Open(owner, h.pair.Known)
	h.must(err)
	w := mirror.Start(h.pair.Mirror, owner, store)
	for deadline := time.Now().Add(time.Minute); w.Behind() != nil; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the mirror has not caught up: %v", w.Behind())
		}
	}
	w.Close()
	h.must(store.Close())

	token := h.setOnlyUser("ann")
	h.put("migrations.yaml", h.serviceSection()+h.migrations(porttest.Reserve(t)))
	root := newRootCommand()
	root.SetErr(h)
	root.SetArgs([]string{"serve", "--config", filepath.Join(h.dir, "migrations.yaml"), "--data", h.pair.Data, "--mirror", h.pair.Mirror, "--listen", h.listen})
	ctx, cancel := context.WithCancel(t.Context())
	go func() { h.ended <- root.ExecuteContext(ctx); close(h.ended) }()
	t.Cleanup(func() { cancel(); t.Log("serve ended:", <-h.ended) })
	h.awaitLog("standby: waiting")
	return h, token
}

// takeOverManually does what `migrator service take-over` does after its checks.
func (h *standbyHost) takeOverManually() {
	c, err := h.pair.Restore()
	h.must(err)
	h.must(errors.Join(c.Claim(), c.Close()))
	h.awaitLog("msg=serving")
}

func TestStandby_TakesOverWithTheCurrentWindowsAndUsers(t *testing.T) {
	h, ann := startStandby(t)
	bob := h.setOnlyUser("bob")
	h.put("migrations.yaml", h.serviceSection()+h.migrations(porttest.Reserve(t))+"    windows: {zone: UTC, open: [{days: Mon-Sun, hours: 03:17-04:00}]}\n")
	h.takeOverManually()
	h.expect(bob, "/all", http.StatusOK, "03:17")
	h.expect(ann, "/api/v1/migrations/payments", http.StatusForbidden, "")
}

func TestStandby_ChecksTheLocksOfTheCurrentFile(t *testing.T) {
	h, _ := startStandby(t)
	zk, err := zkfake.Start()
	h.must(err)
	defer zk.Close()
	h.put("migrations.yaml", h.serviceSection()+h.migrations(zk.Addr()))
	h.awaitLog("msg=serving")
}

func TestStandby_TakesOverDespiteARejectedFile(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		edit    func(*standbyHost)
		revoked bool
	}{
		"invalid migrations": {func(h *standbyHost) { h.put("migrations.yaml", "migrations: [") }, false},
		"invalid users":      {func(h *standbyHost) { h.put("users.yaml", "- {name: bob}") }, true},
		"no authentication":  {func(h *standbyHost) { h.put("migrations.yaml", h.migrations(porttest.Reserve(h.t))) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			h, ann := startStandby(t)
			c.edit(h)
			h.takeOverManually()
			if c.revoked {
				h.expect(ann, "/metrics", http.StatusForbidden, "")
			} else {
				h.expect(ann, "/metrics", http.StatusOK, "\nmigrator_config_last_reload_successful 0\n")
			}
			h.expect("", "/api/v1/migrations/payments", http.StatusUnauthorized, "")
		})
	}
}
