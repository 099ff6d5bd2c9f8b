package execute

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"testing"
	"testing/synctest"

	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum/metadir"
)

// changingDisk gives each read of meta.properties the next result, and repeats the last one.
type changingDisk struct {
	*host
	reads []error
}

func (d *changingDisk) ReadFile(ctx context.Context, file string) ([]byte, error) {
	if path.Base(file) != metadir.Meta {
		return d.host.ReadFile(ctx, file)
	}
	err := d.reads[0]
	if len(d.reads) > 1 {
		d.reads = d.reads[1:]
	}
	return nil, err
}

func TestStartGuard_ReadsTheDiskBeforeEachCommand(t *testing.T) {
	empty, unreadable := fs.ErrNotExist, fs.ErrPermission
	trusted, replicated := gates.StartPermit{Trusted: true}, gates.StartPermit{Replicated: true}
	for name, tt := range map[string]struct {
		permit        gates.StartPermit
		reads, breaks []error
		starts        bool
	}{
		"intact":                       {reads: []error{nil}, starts: true},
		"empty":                        {permit: trusted, reads: []error{empty}},
		"empty and replicated":         {permit: replicated, reads: []error{empty}, starts: true},
		"unreadable":                   {reads: []error{unreadable}},
		"unreadable and trusted":       {permit: trusted, reads: []error{unreadable}, starts: true},
		"unreadable and replicated":    {permit: replicated, reads: []error{unreadable}, starts: true},
		"empty after a failed read":    {permit: trusted, reads: []error{notStarted, empty}},
		"empty after a failed command": {reads: []error{nil, empty}, breaks: []error{notStarted}},
		"empty after a lost command":   {reads: []error{nil, empty}, breaks: []error{lostBefore}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &host{breaks: map[string][]error{"start": tt.breaks}}
				e, start := h.on(), task(plan.Start, "start")
				e.m.Nodes[0].Role, e.nodes[7] = cluster.Broker, &changingDisk{h, tt.reads}
				start.Start = tt.permit
				if _, err := e.Do(t.Context(), start); h.runs != tt.starts || errors.Is(err, nodectl.ErrNotBegun) == tt.starts {
					t.Errorf("running %t, error %v", h.runs, err)
				}
			})
		})
	}
}

func TestStartGuard_Drill(t *testing.T) {
	for name, tt := range map[string]struct {
		read    error
		running []error
		starts  bool
	}{
		"empty":       {read: fs.ErrNotExist},
		"unreadable":  {read: fs.ErrPermission, starts: true},
		"unreachable": {read: notStarted, running: slices.Repeat([]error{notStarted}, 9)},
	} {
		h := &host{breaks: map[string][]error{"running": tt.running}}
		e := h.on()
		e.nodes[7] = &changingDisk{h, []error{tt.read}}
		// ErrNotBegun would mean that the drill has left no controller down.
		if err := e.giveStart(t.Context(), e.m.Nodes[0]); h.runs != tt.starts || errors.Is(err, nodectl.ErrNotBegun) {
			t.Errorf("%s: running %t, error %v", name, h.runs, err)
		}
	}
}

func TestStartGuard_AControllerThatCouldNotReturnIsNotStopped(t *testing.T) {
	h := &host{runs: true}
	e, stop := h.on(), task(plan.Stop, "stop", "isr-full")
	e.nodes[7], stop.Step.Actions = &changingDisk{h, []error{fs.ErrNotExist}}, []plan.Action{task(plan.Start, "start").Action}
	if _, err := e.Do(t.Context(), stop); !h.runs || !errors.Is(err, nodectl.ErrNotBegun) {
		t.Errorf("running %t, error %v", h.runs, err)
	}
}
