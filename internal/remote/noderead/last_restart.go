package noderead

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	"migrator/internal/remote"
)

const (
	// historyBytes is the most that is read of a broker's old server logs. Common layouts rotate at 100 MB.
	historyBytes = 128 << 20
	// maxPause between a stop and a start counts as part of the restart. A longer one was maintenance.
	maxPause = 3 * time.Minute
)

// ErrNoRestart means that the server log does not show the start of the running broker.
var ErrNoRestart = errors.New("the server log does not have the broker's last start")

// LastRestart returns how long a running broker took for its last start, and for the stop before it.
func LastRestart(ctx context.Context, host remote.Node, serverLog, logDir string) (time.Duration, error) {
	history, ok := remote.LogHistoryOf(host)
	lock, err := host.Stat(ctx, path.Join(logDir, ".lock")) // Kafka creates it at its start
	if err != nil || !ok || !lock.Exists {
		return 0, errors.Join(ErrNoRestart, err)
	}
	files, err := history.WrittenSince(ctx, serverLog, lock.ModTime)
	if err != nil {
		return 0, err
	}
	var timer restartTimer
	budget := int64(historyBytes)
	for _, file := range files {
		if budget -= file.Size; budget < 0 {
			break
		}
		if err := timer.read(ctx, history, file); err != nil {
			return 0, fmt.Errorf("read %s: %w", file.Path, err)
		}
		if timer.starting.IsZero() { // otherwise the start continues in the next file
			break
		}
	}
	if timer.took <= 0 {
		return 0, ErrNoRestart
	}
	return timer.took, nil
}

// unusualStart says nothing about a rolling restart: the broker recovers from a crash, or has no data yet.
func unusualStart(line []byte) bool {
	return bytes.Contains(line, []byte("no clean shutdown file")) || bytes.Contains(line, []byte("No logs found to be loaded"))
}

// restartTimer follows the life cycle of a broker in its server log.
type restartTimer struct {
	stopping, stopped time.Time
	starting          time.Time // of the restart that is under way
	took              time.Duration
}

func (r *restartTimer) read(ctx context.Context, history remote.LogHistory, file remote.LogFile) error {
	var rest []byte
	for offset := int64(0); offset < file.Size; offset += remote.MaxTail {
		data, err := history.ReadAt(ctx, file.Path, offset, min(remote.MaxTail, file.Size-offset))
		if err != nil {
			return err
		}
		data = append(rest, data...)
		end := bytes.LastIndexByte(data, '\n') + 1
		for line := range bytes.Lines(data[:end]) {
			if unusualStart(line) {
				*r = restartTimer{}
			} else if bytes.Contains(line, []byte("tart")) || bytes.Contains(line, []byte("hut")) { // Parse is too slow for every line
				event, _ := Parse(bytes.TrimSpace(line))
				r.see(event)
			}
		}
		rest = data[end:min(end+maxLine, len(data))]
	}
	return nil
}

func (r *restartTimer) see(e Event) {
	switch e.Kind {
	case ShuttingDown:
		r.stopping = e.Time
	case ShutDown:
		r.stopped = e.Time
	case Starting:
		r.starting, r.took = e.Time, 0
		if stoppedCleanly := !r.stopping.IsZero() && !r.stopped.Before(r.stopping); stoppedCleanly {
			r.starting = r.stopping
			if pause := e.Time.Sub(r.stopped); pause > maxPause {
				r.starting = r.stopping.Add(pause)
			}
		}
	case StartedZK, StartedKRaft:
		if !r.starting.IsZero() {
			*r = restartTimer{took: e.Time.Sub(r.starting)}
		}
	default:
	}
}
