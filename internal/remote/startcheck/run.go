package startcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/semaphore"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

var (
	errNoProcess = errors.New("its process is not running, or is not visible")
	errNoUser    = errors.New("migrator cannot run commands as the user of its process")
)

// runAs runs a script that prints "probing" first.
func runAs(ctx context.Context, host remote.Node, inside []string, prefixes [][]string, script []string, input []byte) (string, error) {
	answer, ran, err := noderead.RunAs(ctx, host, inside, prefixes, script, "probing", input)
	if err == nil && !ran {
		return "", errNoUser
	}
	return answer, err
}

// reportExit ends a script with the exit code of its JVM, which prints nothing when it is killed.
const reportExit = `
printf '\nexit\t%s\n' $?`

// whyUnfinished explains the output of a check that did not finish.
func whyUnfinished(answer string) string {
	output, exit, _ := strings.Cut(answer, "\nexit\t")
	switch strings.TrimSpace(exit) {
	case "124", "143": // from the timeout command of coreutils and of BusyBox
		return "the check timed out (the host may be overloaded)"
	case "137":
		return "the check was killed (the host may be short of memory)"
	}
	lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(output), "\n"), func(line string) bool { return strings.HasPrefix(line, "log4j:") })
	return fmt.Sprintf("the check printed %q", sanitize.Line(secrets.Redact(strings.Join(lines, "\n"))))
}

// hostLocks has a semaphore for each host. Preflight and the plans of all clusters share it.
var hostLocks sync.Map

// lockHost waits until no other start check runs a JVM on a node's host. Concurrent JVMs would
// use up each other's time limit, and take memory from the nodes.
func lockHost(ctx context.Context, n config.Node) (unlock func(), err error) {
	entry, _ := hostLocks.LoadOrStore(n.Machine(), semaphore.NewWeighted(1))
	lock := entry.(*semaphore.Weighted)
	if err := lock.Acquire(ctx, 1); err != nil {
		return nil, fmt.Errorf("wait for another start check on %s: %w", n.Machine(), err)
	}
	return func() { lock.Release(1) }, nil
}
