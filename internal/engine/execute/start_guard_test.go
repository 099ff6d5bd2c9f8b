package execute

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum/quorumread"
	"migrator/internal/quorum/recovery"
)

// changingDisk gives each read of meta.properties the next result, and repeats the last one.
type changingDisk struct {
	*host
	reads []error
}

func (d *changingDisk) ReadFile(ctx context.Context, file string) ([]byte, error) {
	if path.Base(file) != quorumread.Meta {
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
				if _, err := e.Do(t.Context(), start); h.runs != tt.starts || errors.Is(err, ErrNotBegun) == tt.starts {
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
		if err := e.giveStart(t.Context(), e.m.Nodes[0]); h.runs != tt.starts || errors.Is(err, ErrNotBegun) {
			t.Errorf("%s: running %t, error %v", name, h.runs, err)
		}
	}
}

func TestStartGuard_AControllerThatCouldNotReturnIsNotStopped(t *testing.T) {
	h := &host{runs: true}
	e, stop := h.on(), task(plan.Stop, "stop", "isr-full")
	e.nodes[7], stop.Step.Actions = &changingDisk{h, []error{fs.ErrNotExist}}, []plan.Action{task(plan.Start, "start").Action}
	if _, err := e.Do(t.Context(), stop); !h.runs || !errors.Is(err, ErrNotBegun) {
		t.Errorf("running %t, error %v", h.runs, err)
	}
}

func TestStartGuard_QuorumPlan(t *testing.T) {
	garble := func(file string) error { return os.WriteFile(file, []byte("version=9"), 0o600) }
	for name, tt := range map[string]struct {
		id                       int32
		damage                   func(string) error
		wasDown, needed, started bool
	}{
		"empty controller":                  {id: 3, damage: os.Remove},
		"empty last replica":                {id: 9, damage: os.Remove, needed: true},
		"empty broker without partitions":   {id: 9, damage: os.Remove, started: true},
		"unreadable after its stop":         {id: 9, damage: garble, needed: true, started: true},
		"unreadable, and it was found down": {id: 9, damage: garble, needed: true, wasDown: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := runningCluster(t, quorumOf(3, 1, 1, 2), recovery.Plan{})
			q.Cluster.Gates.StepTimeout = time.Minute
			if tt.needed {
				kraftlogtest.Log{}.Elect(1).Topic("orders").Partition("orders", 9).Write(t, q.Plan.Places[1].Dirs[0], 1, 17)
			}
			m, err := q.member(tt.id)
			if err == nil && tt.wasDown {
				err = os.Remove(nodeFile(q, tt.id, "alive"))
			}
			if err != nil {
				t.Fatal(err)
			}
			checks := func(bool) []check { return []check{q.checkLeader} }
			err = q.whileStopped(t.Context(), m, checks, func() error { return tt.damage(nodeFile(q, tt.id, quorumread.Meta)) })
			if runs := nodeHas(q, tt.id, "alive"); runs != tt.started || (err == nil) != runs {
				t.Errorf("running %t, error %v", runs, err)
			}
		})
	}
}

func TestQuorumStart_IsNotSentTwiceOrBesideALostController(t *testing.T) {
	t.Parallel()
	q := runningCluster(t, quorumOf(3, 0, 1), recovery.Plan{})
	address, _ := closingListener(t)
	q.Plan.Off = []string{address}
	m, err := q.member(1)
	if err == nil {
		err = errors.Join(q.start(t.Context(), m), os.Remove(nodeFile(q, 1, "alive")))
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := q.start(t.Context(), m); err == nil || nodeHas(q, 1, "alive") {
		t.Errorf("the controller was started: %v", err)
	}
}

func TestQuorumStart_RepeatsALostCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{breaks: map[string][]error{"start": {lostBefore}}}
		m := member{Node: h.on().m.Nodes[0], disk: readableDisk{hostDisk{host: h}}}
		if err := new(Quorum).start(t.Context(), m); err != nil || !h.runs {
			t.Errorf("running %t, error %v", h.runs, err)
		}
	})
}

type readableDisk struct{ hostDisk }

func (d readableDisk) ReadFile(ctx context.Context, file string) ([]byte, error) {
	return d.host.ReadFile(ctx, file)
}

func TestStartGuard_ARunningNodeNeedsNoReadableDisk(t *testing.T) {
	h := &host{runs: true}
	if err := checkData(t.Context(), gates.StartPermit{}, &changingDisk{h, []error{fs.ErrPermission}}, h.on().m.Nodes[0]); err != nil {
		t.Error(err)
	}
}
