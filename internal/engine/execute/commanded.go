package execute

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// lateLimit is how long after a node's end its last line is waited for where a
// command brings it, as from the journal of its machine.
const lateLimit = 3 * time.Second

// commandedLines starts the node's log command, beside the one that the gates
// listen to. Where it cannot be heard the node is one without logs, for whatever
// cause: asking again brings nothing back.
func commandedLines(ctx context.Context, t Task, n config.Node, node remote.Node) (heard heardOf, done func()) {
	f, err := commanded(ctx, t, n, node)
	if err != nil {
		err = fmt.Errorf("%w: %v", noderead.ErrNoLogs, err)
		return func(context.Context) (string, bool, error) { return "", false, err }, func() {}
	}
	heard = func(ctx context.Context) (string, bool, error) { return late(ctx, f) }
	return heard, func() { _ = f.Close() } // what is left of it ends with its way
}

// commanded follows from now on. What the command said to an earlier life of the
// service cannot be asked of it.
func commanded(ctx context.Context, t Task, n config.Node, node remote.Node) (*noderead.Commanded, error) {
	if _, doubt := t.Cursors[n.ID]; doubt {
		return nil, fmt.Errorf("%s no longer prints the log lines that it printed when the step started", n.Logs.Argv[0])
	}
	f, err := noderead.NewCommanded(node, n.Logs.Argv)
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, 2*nodectl.QueryLimit)
	defer cancel()
	if _, err := f.AtEnd(limited); err != nil {
		_ = f.Close() // the error above says more
		return nil, err
	}
	return f, nil
}

// late waits a while for the line: it comes by another way than the news that
// the process is gone.
func late(ctx context.Context, f *noderead.Commanded) (string, bool, error) {
	limited, cancel := context.WithTimeout(ctx, lateLimit)
	defer cancel()
	for range sleep.Poll(limited, nodectl.PollInterval) {
		got, err := f.Poll(limited)
		if line, seen := first(got.Events, noderead.ShutDown); seen {
			return line, true, nil
		}
		if err == nil && got.Lost != "" {
			err = fmt.Errorf("%w: %s", noderead.ErrNoLogs, got.Lost)
		}
		if err != nil {
			return "", false, err
		}
	}
	return "", false, nil
}
