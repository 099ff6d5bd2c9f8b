package remote

import (
	"context"
	"errors"
	"strings"
)

// Process is a Kafka process on a node, which no later one can pass for.
type Process struct {
	PID, Born string
}

// errNoProcess is a node whose process does not show.
var errNoProcess = errors.New("did not find exactly one Kafka process with this properties file")

// Find looks for the one process that runs Kafka with a properties file.
func (w *Watched) Find(ctx context.Context, properties string) (Process, error) {
	if !askable(properties) {
		return Process{}, errNoProcess
	}
	if err := w.watcher.take(ctx); err != nil {
		return Process{}, err
	}
	defer w.watcher.giveBack()
	r := w.watcher.ask(ctx, "find - %s", properties)
	pids := strings.Fields(string(r.data))
	if r.err != nil || len(pids) != 1 {
		return Process{}, errors.Join(r.err, errNoProcess)
	}
	p := Process{PID: pids[0]}
	if p.Born = w.startTime(ctx, p.PID); p.Born == "" {
		return Process{}, errNoProcess
	}
	return p, nil
}

// Lives says whether a process is certainly still there.
func (w *Watched) Lives(ctx context.Context, p Process) bool {
	if w.watcher.take(ctx) != nil {
		return false
	}
	defer w.watcher.giveBack()
	return p.Born != "" && w.startTime(ctx, p.PID) == p.Born
}

// startTime is when a process started; empty when it ended or cannot be seen.
func (w *Watched) startTime(ctx context.Context, pid string) string {
	r := w.watcher.ask(ctx, "born %s", pid)
	fields := strings.Fields(string(r.data))
	if r.err != nil || r.word != "same" || len(fields) != 2 {
		return ""
	}
	return alive(fields[0], fields[1])
}
