package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/server/auth"
)

// The test is not parallel, because every service in this process gets its signals.
func TestServe_RejectedReloadRevokesAndGrantsNothing(t *testing.T) {
	h := &standbyHost{t: t, dir: t.TempDir(), listen: porttest.Reserve(t), logged: make(chan string, 1000), ended: make(chan error, 1)}
	user := func(name string) (token, line string) {
		secret, hash, err := auth.NewToken(name)
		h.must(err)
		return secret.Reveal(), fmt.Sprintf("- {name: %s, role: approver, hash: %q}\n", name, hash)
	}
	ann, annLine := user("ann")
	bob, bobLine := user("bob")
	valid := h.serviceSection() + h.migrations(porttest.Reserve(t)) + "    approvals: 2\n"
	h.put("migrations.yaml", valid)
	h.put("users.yaml", annLine+bobLine)
	root := newRootCommand()
	root.SetErr(h)
	root.SetArgs([]string{"serve", "--config", filepath.Join(h.dir, "migrations.yaml"), "--data", t.TempDir(), "--listen", h.listen})
	ctx, cancel := context.WithCancel(t.Context())
	go func() { h.ended <- root.ExecuteContext(ctx); close(h.ended) }()
	t.Cleanup(func() { cancel(); t.Log("serve ended with:", <-h.ended) })
	h.awaitLog("msg=serving")

	const rejected, accepted = "the configuration was rejected", "configuration reloaded"
	const in, out = http.StatusOK, http.StatusForbidden
	for _, step := range []struct {
		name, file, users, logged string
		ann, bob                  int
	}{
		{"one of two approvers is deleted", valid, annLine, rejected, in, out},
		{"an invalid file adds a user", valid + "    typo: [\n", annLine + bobLine, rejected, in, out},
		{"the file is corrected", valid, annLine + bobLine, accepted, in, in},
		{"both files are unparsable", valid + "    typo: [\n", "- {name: [\n" + bobLine, rejected, out, in},
		{"the last user is deleted", valid, "", rejected, out, out},
		{"authentication is removed", h.migrations(porttest.Reserve(t)), "", rejected, out, out},
		{"the users are restored", valid, annLine + bobLine, accepted, in, in},
	} {
		t.Log(step.name)
		h.put("migrations.yaml", step.file)
		h.put("users.yaml", step.users)
		h.must(syscall.Kill(os.Getpid(), syscall.SIGHUP))
		h.awaitLog(step.logged)
		h.expect(ann, "/metrics", step.ann, "")
		h.expect(bob, "/metrics", step.bob, "")
		h.expect("", "/metrics", http.StatusUnauthorized, "")
	}
}
