package simcluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// BeginPoll takes the time of a poll, and tells the audit of it. It reports false if the service has ended.
func (l *Life) BeginPoll(ctx context.Context, want observe.Want) bool {
	if sleep.For(ctx, l.c.slow) != nil || l.AwaitRunning() != nil {
		return false
	}
	defer l.c.still()()
	l.c.follow()
	l.c.notePoll()
	l.polls.add(l.c.now)
	if want.Machines == nil {
		l.filePolls.add(l.c.now)
	}
	return true
}

// Round answers what readers would see.
func (l *Life) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	begun := time.Now()
	if !l.BeginPoll(ctx, want) {
		return facts.Snapshot{Begun: begun}
	}
	defer l.c.still()()
	l.mu.Lock()
	defer l.mu.Unlock()
	s := facts.Snapshot{Begun: begun}
	l.c.zooKeeperFacts(&s, begun)
	l.c.brokerFacts(&s, want, begun)
	l.c.quorumFacts(&s, begun)
	l.c.probeFacts(&s, begun)
	l.c.oldClientFacts(&s, begun)
	l.c.gateCommandFact(&s, want, begun)
	l.applicationFacts(&s, want, begun)
	l.machineFacts(&s, want, begun)
	l.lineFacts(&s, want, begun)
	l.topicScan(&s, want, begun)
	if want.Restarts && !l.c.startsUnlogged {
		s.Restarts = facts.Known([]time.Duration{5 * time.Second}, "last starts in the brokers' server logs", begun)
	}
	s.CanaryStats = l.c.clientFact(begun)
	if !want.Logins {
		s.Logins = facts.Fact[map[int32]facts.LoginCheck]{}
	}
	l.c.distort(&s, l.last)
	l.last = s
	return s
}

// topicScan is a whole reading of the topics, made now and then only.
func (l *Life) topicScan(s *facts.Snapshot, want observe.Want, begun time.Time) {
	if !want.Topics && !want.TopicsSoon {
		return
	}
	every := 10 * time.Second
	last, known := l.scan.Get()
	if want.TopicsSoon || want.CompleteScan && last.Followed() {
		every = time.Second
	}
	if l.scan.Begun().IsZero() || begun.Sub(l.scan.Begun()) >= every || !known {
		completeAt := cmp.Or(last.FollowedSince, l.scan.Begun())
		l.scan = l.c.scanTopics(begun)
		if scan, ok := l.scan.Get(); ok && known && !want.CompleteScan {
			scan.FollowedSince = completeAt
			l.scan = facts.Known(scan, l.scan.Source(), begun)
		}
	}
	s.ZKTopics = l.scan
}

// machineFacts looks at the wanted machines and keeps the others as they were.
func (l *Life) machineFacts(s *facts.Snapshot, want observe.Want, begun time.Time) {
	s.Running, s.Files, s.Meta = map[int32]facts.Fact[bool]{}, map[int32]facts.Fact[facts.File]{}, map[int32]facts.Fact[[]facts.MetaProperties]{}
	for _, cfg := range l.c.cfg.Nodes {
		id := cfg.ID
		if want.Machines != nil && !slices.Contains(want.Machines, id) {
			s.Running[id], s.Files[id], s.Meta[id] = l.seen.Running[id], l.seen.Files[id], l.seen.Meta[id]
			continue
		}
		n := l.c.nodes[id]
		if l.c.unreachable(id) {
			s.Running[id] = facts.Unknown[bool]("connection timed out", "running command", begun)
			s.Files[id] = facts.Unknown[facts.File]("connection timed out", n.Properties, begun)
			s.Meta[id] = facts.Unknown[[]facts.MetaProperties]("connection timed out", "meta.properties", begun)
			continue
		}
		s.Running[id] = facts.Known(n.reportsRunning(l.c), "running command", begun)
		file, _ := n.fileFact(begun).Get()
		file.Tiered = l.c.tiered && n.broker()
		s.Files[id] = facts.Known(file, n.Properties, begun)
		s.Meta[id] = n.metaFact(begun)
	}
	l.seen = *s
	s.Kept = map[int32]facts.Fact[[]facts.KeptFile]{}
	for _, id := range want.Kept {
		s.Kept[id] = l.c.keptFact(id, begun)
	}
}

// unmarked is why the real observer reads no log before a step has marked it.
const unmarked = "no step has recorded a position in its server log"

// ReadLogs reads server logs between two rounds.
func (l *Life) ReadLogs(_ context.Context, ids []int32) map[int32]facts.Fact[facts.Lines] {
	if l.AwaitRunning() != nil {
		return nil
	}
	defer l.c.still()()
	l.mu.Lock()
	defer l.mu.Unlock()
	var s facts.Snapshot
	l.lineFacts(&s, observe.Want{Lines: ids}, time.Now())
	return s.Lines
}

func (l *Life) lineFacts(s *facts.Snapshot, want observe.Want, begun time.Time) {
	s.Lines = map[int32]facts.Fact[facts.Lines]{}
	for _, id := range want.Lines {
		n := l.c.nodes[id]
		if l.c.unreachable(id) {
			s.Lines[id] = facts.Unknown[facts.Lines]("connection timed out", "log", begun)
			continue
		}
		mark, ok := l.marks[id]
		switch {
		case n.Logs.None:
			s.Lines[id] = facts.Known(facts.Lines{Unsupported: true}, "log", begun)
			continue
		case !ok && len(n.Logs.Argv) > 0:
			s.Lines[id] = facts.Known(facts.Lines{Unsupported: true, Why: unmarked}, "log", begun)
			continue
		case !ok && slices.Contains(want.Resume, id):
			mark = len(n.lines)
			l.marks[id] = mark
		case !ok:
			s.Lines[id] = facts.Unknown[facts.Lines](unmarked, "log", begun)
			continue
		}
		lines := said(n.lines[min(mark, len(n.lines)):])
		if l.lost[id] {
			lines = facts.Lines{Unsupported: true, Why: "not marked in this life of the service", Fatal: lines.Fatal, Dropped: lines.Dropped, StartRace: lines.StartRace, Fault: lines.Fault, Faults: lines.Faults, Refused: lines.Refused}
		}
		s.Lines[id] = facts.Known(lines, "log", begun)
	}
}

func said(lines []line) facts.Lines {
	var out facts.Lines
	started := false
	for _, ln := range lines {
		switch ln.kind {
		case lineStarting:
			out.Fatal, out.StartRace, out.DeadChannels, out.Dropped, out.Unapplied = nil, false, nil, "", ""
			out.Loading, out.Stopped, started = facts.Loading{}, false, true
		case lineLoaded:
			out.Loading.Logs++
		case lineStarted:
			out.Started, out.Loading = true, facts.Loading{}
		case lineShutDown:
			out.ShutDown, out.Stopped = true, started
		case lineState:
			out.State = ln.state
		case lineCopyDone:
			out.CopyDone = true
		case lineFatal:
			out.Fatal = append(out.Fatal, ln.text)
			out.Crashes++
		case lineDropped:
			out.Dropped = ln.text
		case lineRace:
			out.Fatal, out.StartRace = append(out.Fatal, ln.text), true
		case lineFault:
			out.Fault, out.Faults = ln.text, out.Faults+1
		case lineQuotaFault:
			out.QuotaFault = true
		case lineRefused:
			out.Refused = ln.text
		case lineFrozen:
			out.DeadChannels = append(out.DeadChannels, ln.text)
		}
	}
	return out
}

// MarkLogs answers the present end of the nodes' logs.
func (l *Life) MarkLogs(_ context.Context, ids []int32) (map[int32]string, error) {
	if err := l.AwaitRunning(); err != nil {
		return nil, err
	}
	defer l.c.still()()
	l.mu.Lock()
	defer l.mu.Unlock()
	out := map[int32]string{}
	for _, id := range ids {
		if l.c.unreachable(id) {
			return nil, fmt.Errorf("log of node %d: connection timed out", id)
		}
		n := l.c.nodes[id]
		l.marks[id], l.lost[id] = len(n.lines), false
		out[id] = noderead.MarkedByCommand
		if len(n.Logs.Files) > 0 {
			text, _ := json.Marshal([]noderead.FileCursor{{Path: n.Logs.Files[0], Cursor: remote.Cursor{Offset: int64(len(n.lines))}}}) // it always encodes
			out[id] = string(text)
		}
	}
	return out, nil
}

// RestoreLogs goes on from journalled marks.
func (l *Life) RestoreLogs(cursors map[int32]string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, text := range cursors {
		if text == noderead.MarkedByCommand {
			l.marks[id], l.lost[id] = len(l.c.nodes[id].lines), true
			continue
		}
		var files [1]noderead.FileCursor
		if err := json.Unmarshal([]byte(text), &files); err != nil {
			return fmt.Errorf("log cursor of node %d: %w", id, err)
		}
		l.marks[id] = int(files[0].Cursor.Offset)
	}
	return nil
}

// ForgetStarts removes the brokers' last starts from their server logs.
func (c *Cluster) ForgetStarts() {
	defer c.hold()()
	c.startsUnlogged = true
}
