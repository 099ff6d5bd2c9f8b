package simcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// pollEvery is how often a request that waits for the cluster checks it.
const pollEvery = 100 * time.Millisecond

// request is a command, a file operation, or a request to Kafka or ZooKeeper.
type request struct {
	name    string
	host    int32         // the node that receives it; 0: any server
	timeout time.Duration // of the client, if it notices a dead connection before hangTime
	changes bool
	stops   bool // it is a node's stop or kill command
	starts  bool // it is a node's start command
}

// Fate is what happens to a request on its way.
type Fate string

// The fates of a request.
const (
	Delivered   Fate = ""
	Refused     Fate = "refused"     // no connection
	Lost        Fate = "lost"        // the connection breaks before the effect
	Unconfirmed Fate = "unconfirmed" // the connection breaks after the effect
	Late        Fate = "late"        // the connection breaks, and the command takes effect after lateTime
	Hangs       Fate = "hangs"       // like Lost, but only after hangTime
	Denied      Fate = "denied"      // the server rejects it
	Misreported Fate = "misreported" // a command has its effect, but exits with code 1
	Unending    Fate = "unending"    // a command has its effect, but outlives its deadline
	timesOut    Fate = "times-out"
)

// hangTime is about how long keepalives take to find a dead connection.
const hangTime = 30 * time.Second

// lateTime is the longest delay after which a host still runs a command; see the package remote.
const lateTime = 9 * time.Second

var (
	errDenied      = errors.New("permission denied")
	errMisreported = errors.New("timed out waiting for the process")
)

// Request identifies a request, by its action, its operation and its number among equal ones.
type Request struct {
	Name    string
	Changes bool
	Signals bool // it starts, stops or kills a node
}

// Fates lists the faults that make a difference for a request.
func (r Request) Fates() []Fate {
	if r.Signals {
		return []Fate{Refused, Lost, Unconfirmed, Late, Hangs, Denied, Misreported, Unending}
	}
	if r.Changes {
		return []Fate{Refused, Lost, Unconfirmed, Hangs, Denied}
	}
	return []Fate{Refused, Hangs, Denied}
}

// requestTrace numbers requests, so that a fault can be aimed at one of them.
type requestTrace struct {
	counts map[string]int // nil while requests are not traced
	seen   []Request
	victim string
	fate   Fate
}

// tracedRepeats keeps a polling loop from filling the trace.
const tracedRepeats = 3

func (t requestTrace) clone() requestTrace {
	t.counts, t.seen = maps.Clone(t.counts), slices.Clone(t.seen)
	return t
}

// FailRequest traces the requests from now on, and gives the named one a fate.
func (c *Cluster) FailRequest(name string, fate Fate) {
	defer c.still()()
	c.env.trace = requestTrace{counts: map[string]int{}, victim: name, fate: fate}
}

// Requests lists those since FailRequest.
func (c *Cluster) Requests() []Request {
	defer c.still()()
	return slices.Clone(c.env.trace.seen)
}

// RequestFailed reports whether the request of FailRequest has been sent.
func (c *Cluster) RequestFailed() bool {
	defer c.still()()
	return slices.ContainsFunc(c.env.trace.seen, func(r Request) bool { return r.Name == c.env.trace.victim })
}

// LoseCommand gives the next stop or kill command a fate.
func (c *Cluster) LoseCommand(fate Fate) {
	defer c.still()()
	c.env.nextStop = fate
}

// Reject makes the server deny every request of these kinds of action.
func (c *Cluster) Reject(kinds ...plan.ActionKind) {
	defer c.still()()
	c.rejected = kinds
}

// TimeOutRequests fails migrator's elections, topic changes and backups for d, as on a busy cluster.
func (c *Cluster) TimeOutRequests(d time.Duration) {
	defer c.still()()
	c.env.timeoutsTo = c.now.Add(d)
}

var slowActions = []plan.ActionKind{plan.ElectPreferred, plan.ReturnLeaders, plan.CreateTopic, plan.DeleteTopic, plan.SaveZnodes,
	plan.CreateStates, plan.HoldTakeover, plan.ReleaseTakeover, plan.CheckProducerIDs}

func (c *Cluster) fateOf(a plan.Action, r request) Fate {
	defer c.still()()
	switch env := &c.env; {
	case r.host != 0 && (c.nodes[r.host] == nil || c.unreachable(r.host)):
		return Refused
	case slices.Contains(c.rejected, a.Kind):
		return Denied
	case c.now.Before(env.timeoutsTo) && slices.Contains(slowActions, a.Kind):
		return timesOut
	case r.stops && env.nextStop != Delivered:
		defer func() { env.nextStop = Delivered }()
		return env.nextStop
	default:
		return env.trace.add(a, r)
	}
}

func (t *requestTrace) add(a plan.Action, r request) Fate {
	if t.counts == nil {
		return Delivered
	}
	key := cmp.Or(a.ID, "service") + ":" + r.name
	if t.counts[key]++; t.counts[key] > tracedRepeats {
		return Delivered
	}
	name := fmt.Sprint(key, "#", t.counts[key])
	if t.seen = append(t.seen, Request{name, r.changes, r.stops || r.starts}); name == t.victim {
		return t.fate
	}
	return Delivered
}

// send delivers a request of this service, and runs serve on the locked cluster.
func (l *Life) send(ctx context.Context, r request, serve func() error) error {
	if l.awaitEarlierSuspension() != nil || l.Killed() {
		return errKilled
	}
	if ctx.Err() != nil {
		return &remote.NotStartedError{Argv: []string{r.name}, Err: ctx.Err()}
	}
	sender := callOf(ctx)
	fate := l.c.fateOf(sender.Action, r)
	switch fate {
	case Refused:
		return &remote.NotStartedError{Argv: []string{r.name}, Err: remote.ErrNoAnswer}
	case Lost:
		return remote.ErrLost
	case Hangs:
		_, leave := l.enter(ctx, &call{}) // End waits for it
		defer leave()
		return cmp.Or(sleep.For(ctx, cmp.Or(r.timeout, hangTime)), remote.ErrLost)
	case Denied:
		return errDenied
	case timesOut:
		return errors.New("the request timed out")
	default:
	}
	lock := l.c.still
	if r.changes {
		if err := sender.audit(); err != nil {
			return err
		}
		lock = l.c.hold
	}
	deliver := func() error {
		defer lock()()
		return serve()
	}
	if fate == Late {
		time.AfterFunc(lateTime, func() { _ = deliver() }) // the sender no longer listens
		return remote.ErrLost
	}
	err := deliver()
	switch fate {
	case Unconfirmed:
		return remote.ErrLost
	case Misreported:
		return errMisreported
	case Unending:
		return &remote.StillRunningError{Argv: []string{r.name}, Err: cmp.Or(sleep.For(ctx, hangTime), context.DeadlineExceeded)}
	default:
		return err
	}
}

// await blocks a request until the locked cluster satisfies done.
func (l *Life) await(ctx context.Context, done func() bool) error {
	check := func() bool {
		defer l.c.still()()
		return done()
	}
	for range sleep.Poll(ctx, pollEvery) {
		if check() {
			return nil
		}
	}
	return ctx.Err()
}
