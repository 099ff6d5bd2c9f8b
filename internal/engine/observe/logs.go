package observe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote/noderead"
)

// follower reads what a node's logs say since its last poll. After an error it
// goes on from where it was.
type follower interface {
	Poll(context.Context) (noderead.Polled, error)
	AtEnd(context.Context) ([]noderead.FileCursor, error)
	Close() error
}

// nodeLog follows the logs of one node from its mark on. The channel is a
// lock that can be waited for with a context: it is held while the node is asked.
type nodeLog struct {
	node config.Node
	busy chan struct{}

	// What follows belongs to the holder of busy.
	marked bool
	from   []noderead.FileCursor // where a follower begins, while there is none
	follow follower
	left   bool // not followed until the next mark or Want.Resume
	heard  heard
	polled bool // at least once without an error
}

func newNodeLog(n config.Node) *nodeLog {
	return &nodeLog{node: n, busy: make(chan struct{}, 1)}
}

// readable says whether there is something to follow.
func (l *nodeLog) readable() bool {
	return !l.node.Logs.None && (len(l.node.Logs.Files) > 0 || l.byCommand())
}

func (l *nodeLog) lock(ctx context.Context) error {
	select {
	case l.busy <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for an earlier read of the server logs: %w", ctx.Err())
	}
}

func (l *nodeLog) unlock() { <-l.busy }

// lineReads poll the logs of the wanted nodes.
func (o *Observer) lineReads(want Want) []read {
	lines := func(s *facts.Snapshot) *map[int32]facts.Fact[facts.Lines] { return &s.Lines }
	var reads []read
	for _, id := range want.Lines {
		l, ok := o.logs[id]
		if !ok {
			continue
		}
		source := fmt.Sprintf("server log of %s %d", l.node.Role, id)
		reads = append(reads, o.onNode(l.node, question(o, source, byID(lines, id), func(ctx context.Context) (facts.Lines, error) {
			lines, err := o.pollLines(ctx, l, slices.Contains(want.Resume, id))
			if err == nil && (lines.Silent || lines.Unsupported) && slices.Contains(want.Console, id) {
				lines.Console = o.console(ctx, l.node)
			}
			return lines, err
		})))
	}
	return reads
}

// ReadLogs polls only the server logs of these nodes, which costs Kafka nothing. The next round
// still reports the same lines.
func (o *Observer) ReadLogs(ctx context.Context, ids []int32) map[int32]facts.Fact[facts.Lines] {
	var s facts.Snapshot
	o.collect(ctx, &s, o.lineReads(Want{Lines: ids}))
	return s.Lines
}

// console is empty if the node has none that can be read.
func (o *Observer) console(ctx context.Context, n config.Node) string {
	host, err := o.machine(n)
	if err != nil {
		return ""
	}
	text, _ := noderead.Console(ctx, host, n)
	return text
}

// pollLines adds new events where they are read, not where the round collects:
// a poll that comes back too late for its round loses nothing.
func (o *Observer) pollLines(ctx context.Context, l *nodeLog, resume bool) (facts.Lines, error) {
	if !l.readable() {
		return facts.Lines{Unsupported: true}, nil
	}
	if err := l.lock(ctx); err != nil {
		return facts.Lines{}, err
	}
	defer l.unlock()
	switch {
	case !l.marked && l.byCommand():
		return missing(facts.Lines{}, errUnmarked.Error()), nil
	case !l.marked && resume: // a leader keeps logging a lost ISR change, so its new lines suffice
		if _, err := o.followFromEnd(ctx, l); err != nil {
			return facts.Lines{}, err
		}
	case !l.marked:
		return facts.Lines{}, errUnmarked
	case resume && l.byCommand():
		l.left = false
	case l.left:
		return l.heard.lines(o.deps.Now()), nil
	}
	if host, err := o.machine(l.node); err == nil && !l.polled {
		noderead.LearnSecrets(ctx, host, l.node)
	}
	if l.follow == nil {
		f, err := o.openLogs(l.node, l.from)
		if err != nil {
			return facts.Lines{}, err
		}
		o.admit(ctx, l)
		l.follow = f
	}
	polled, err := l.follow.Poll(ctx)
	l.polled = l.polled || err == nil
	if polled.Lost != "" && l.heard.lost == "" {
		o.deps.Log.Warn("a node's server log is not followed until the next step records its position", "cluster", o.m.Name, "node", l.node.ID, "error", sanitize.Truncate(polled.Lost, maxCause))
	}
	l.heard.add(polled, o.deps.Now())
	if err == nil && polled.More {
		err = errors.New("the log has more new lines than one poll can read; still reading")
	}
	if err != nil {
		return facts.Lines{}, err
	}
	return l.heard.lines(o.deps.Now()), nil
}

var errUnmarked = errors.New("no step has recorded a position in its server log")

func (o *Observer) openLogs(n config.Node, from []noderead.FileCursor) (follower, error) {
	machine, err := o.machine(n)
	if err != nil {
		return nil, err
	}
	return o.sources.nodes.follow(machine, n.Logs, from)
}

// MarkLogs forgets what the logs of these nodes said and follows them from
// their present end. The marks, opaque text by node id, belong in the journal;
// nodes without readable logs have none. An error names each node that could
// not be marked, and that keeps its earlier mark; the others are marked. ctx bounds
// how long that may take, an earlier read of the logs included.
func (o *Observer) MarkLogs(ctx context.Context, ids []int32) (map[int32]string, error) {
	type result struct {
		id     int32
		cursor string
		err    error
	}
	results := make(chan result, len(ids))
	for _, id := range ids {
		go func() {
			defer panics.Contain(ctx)
			cursor, err := o.markLog(ctx, id)
			results <- result{id, cursor, err}
		}()
	}
	cursors := make(map[int32]string, len(ids))
	var problems []error
	for range ids {
		r := <-results
		switch {
		case r.err != nil:
			problems = append(problems, r.err)
		case r.cursor != "":
			cursors[r.id] = r.cursor
		}
	}
	return cursors, errors.Join(problems...)
}

func (o *Observer) markLog(ctx context.Context, id int32) (string, error) {
	l, ok := o.logs[id]
	if !ok {
		return "", fmt.Errorf("record the server log position of node %d: the node is not in migrations.yaml", id)
	}
	if !l.readable() {
		return "", nil
	}
	mark := o.moveToEnd
	if l.byCommand() {
		mark = o.markCommand
	}
	text, err := mark(ctx, l)
	if err != nil {
		return "", fmt.Errorf("record the server log position of %s %d: %w", l.node.Role, id, err)
	}
	return text, nil
}

func (o *Observer) moveToEnd(ctx context.Context, l *nodeLog) (string, error) {
	if err := l.lock(ctx); err != nil {
		return "", err
	}
	defer l.unlock()
	return o.followFromEnd(ctx, l)
}

// followFromEnd requires the log's lock.
func (o *Observer) followFromEnd(ctx context.Context, l *nodeLog) (string, error) {
	f, err := o.openLogs(l.node, nil)
	if err != nil {
		return "", err
	}
	cursors, err := f.AtEnd(ctx)
	if err != nil {
		return "", err
	}
	text, err := json.Marshal(cursors)
	if err != nil {
		return "", err
	}
	l.marked, l.left, l.from, l.follow, l.heard = true, false, cursors, f, heard{}
	return string(text), nil
}

// RestoreLogs goes on from marks of an earlier MarkLogs, after a restart of
// the service: what log files said since then is read again. Nothing is
// restored if one mark is not understood.
func (o *Observer) RestoreLogs(marks map[int32]string) error {
	parsed := make(map[int32]restored, len(marks))
	for id, text := range marks {
		l, ok := o.logs[id]
		if !ok {
			return fmt.Errorf("restore the server log position of node %d: the node is not in migrations.yaml", id)
		}
		r, err := restore(l, text)
		if err != nil {
			return fmt.Errorf("restore the server log position of %s %d: %w", l.node.Role, id, err)
		}
		parsed[id] = r
	}
	for id, r := range parsed {
		l := o.logs[id]
		select {
		case l.busy <- struct{}{}:
		default:
			return fmt.Errorf("restore the server log position of %s %d: polling has already started", l.node.Role, id)
		}
		l.marked, l.from, l.follow, l.heard = true, r.from, nil, heard{lost: r.lost}
		l.left = r.lost != "" && !l.byCommand() // its files would be read from their beginning
		l.unlock()
	}
	return nil
}
