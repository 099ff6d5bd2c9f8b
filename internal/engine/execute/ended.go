package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// since is where the log of the node ended as the step began; a stop that was
// begun before the service was killed has its lines after that.
func (e *Executor) since(ctx context.Context, t Task, n config.Node, node remote.Node) ([]noderead.FileCursor, error) {
	if text, ok := t.Cursors[n.ID]; ok {
		if text == noderead.MarkedByCommand {
			return nil, fmt.Errorf("%w: migrations.yaml specified a log command when the step started", noderead.ErrNoLogs)
		}
		var cursors []noderead.FileCursor
		if err := json.Unmarshal([]byte(text), &cursors); err != nil {
			return nil, fmt.Errorf("log cursors of %s: %w", nodectl.Label(n), err)
		}
		return cursors, nil
	}
	f, err := noderead.NewFollower(node, n.Logs, nil)
	if err != nil {
		return nil, err
	}
	return f.AtEnd(ctx)
}

// howItEnded says whether the stop was clean, and by what. A way that breaks in
// this moment says neither: it is asked again for a while. A controller without
// readable logs leaves no proof at all, and loses nothing by its end: that it was
// told to stop and went has to do.
func (e *Executor) howItEnded(ctx context.Context, n config.Node, node remote.Node, logs heardOf) (clean bool, how string) {
	_ = nodectl.Persist(ctx, func() error {
		line, seen, err := logs(ctx)
		if seen {
			clean, how = true, "clean: "+line
			return nil
		}
		if errors.Is(err, noderead.ErrNoLogs) && n.Role == cluster.Controller {
			clean, how = true, "it exited after the stop command; its server log cannot be read"
			return nil
		}
		how = "its server log has no shutdown message"
		if err != nil {
			how = "its server log cannot be read: " + err.Error()
		}
		marked, markErr := cleanFile(ctx, n, node)
		switch {
		case marked:
			clean, how = true, "clean: .kafka_cleanshutdown"
			return nil
		case markErr != nil:
			how += ", and it is unknown whether .kafka_cleanshutdown exists: " + markErr.Error()
		default:
			how += ", and .kafka_cleanshutdown does not exist"
		}
		return errors.Join(err, markErr)
	})
	return clean, how
}

// heardOf answers whether a clean shutdown line came since the step began.
type heardOf func(context.Context) (line string, seen bool, err error)

// listen hears clean shutdown lines from when the step began on; done is to be
// called in the end. A stop that is not heard is unclean, so it fails where the way
// to the node is broken and the stop can wait.
func (e *Executor) listen(ctx context.Context, t Task, n config.Node, node remote.Node) (heard heardOf, done func(), err error) {
	if t.Permit != nil {
		t.Cursors = nil // this stop is about to be sent, so earlier lines are not its lines
	}
	if len(n.Logs.Argv) > 0 {
		heard, done = commandedLines(ctx, t, n, node)
		return heard, done, nil
	}
	var cursors []noderead.FileCursor
	err = triesFor(t)(ctx, func() (err error) {
		limited, cancel := context.WithTimeout(ctx, 2*nodectl.QueryLimit) // the stop needs the step's time
		defer cancel()
		cursors, err = e.since(limited, t, n, node)
		return err
	})
	if err = notBegun(t, err); errors.Is(err, nodectl.ErrNotBegun) {
		return nil, func() {}, fmt.Errorf("record the server log position of %s: %w", nodectl.Label(n), err)
	}
	return fileLines(n, node, cursors, err, noderead.ShutDown), func() {}, nil
}

// fileLines looks for the first line of one of the kinds; err is what already
// keeps it from reading.
func fileLines(n config.Node, node remote.Node, cursors []noderead.FileCursor, err error, kinds ...noderead.Kind) heardOf {
	var f *noderead.Follower
	if err == nil {
		f, err = noderead.NewFollower(node, n.Logs, cursors)
	}
	if err != nil {
		return func(context.Context) (string, bool, error) { return "", false, err }
	}
	return func(ctx context.Context) (string, bool, error) {
		for {
			got, err := f.Poll(ctx)
			if line, seen := first(got.Events, kinds...); seen {
				return line, true, nil
			}
			if err != nil || !got.More {
				return "", false, err
			}
		}
	}
}

func first(events []noderead.Event, kinds ...noderead.Kind) (line string, seen bool) {
	for _, e := range events {
		if slices.Contains(kinds, e.Kind) {
			return e.Text, true
		}
	}
	return "", false
}

// cleanFile says whether every folder of partitions has Kafka's mark of a clean
// stop. Where migrations.yaml names the folders, the file may name those inside a
// container, in the same order.
func cleanFile(ctx context.Context, n config.Node, node remote.Node) (bool, error) {
	limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	dirs, err := partitionDirs(limited, n, node)
	if err != nil {
		return false, err
	}
	clean, _, err := noderead.CleanShutdown(limited, node, dirs)
	return clean, err
}

func partitionDirs(ctx context.Context, n config.Node, node remote.Node) ([]string, error) {
	content, err := node.ReadFile(ctx, n.Properties)
	if err != nil {
		return nil, err
	}
	dirs, err := configgen.PartitionDirs(content)
	if err == nil && len(n.LogDirs) > 0 {
		dirs = n.LogDirs[:min(len(dirs), len(n.LogDirs))]
	}
	return dirs, err
}

// endsUnheard says that the node may be a controller of 4.x. Its logging shuts down beside
// it, so the last line is mostly lost, and unlike a broker it leaves no mark on its disk.
func endsUnheard(n config.Node, t Task) bool {
	_, gets := n.SoftwareOf(cluster.Series4)
	api, answered := t.Snapshot.API[n.ID].Get()
	return n.Role == cluster.Controller && (api.Series == cluster.Series4 || gets && !answered && t.Snapshot.Ended())
}

// newestError returns the root cause of the last error in a node's server logs, if there is one.
func newestError(ctx context.Context, t Task, n config.Node, node remote.Node) string {
	ctx, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	running, _ := t.Snapshot.Running[n.ID].Get()
	found := noderead.RecentErrors(ctx, node, n, running, time.Now())
	if len(found) == 0 {
		return ""
	}
	return slices.MaxFunc(found, func(a, b facts.LoggedError) int { return a.Last.Compare(b.Last) }).Text
}
