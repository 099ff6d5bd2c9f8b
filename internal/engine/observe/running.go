package observe

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

// runningRead asks whether a node's process exists.
func (o *Observer) runningRead(n config.Node, rest bool, set func(*facts.Snapshot, facts.Fact[bool])) read {
	source := fmt.Sprintf("`running` command of %s %d", n.Role, n.ID)
	r := question(o, source, set, func(ctx context.Context) (bool, error) { return o.isRunning(ctx, n) })
	r.ask = func(ctx context.Context, begun time.Time) put {
		f := o.runningFact(ctx, n, rest, source, begun)
		return func(s *facts.Snapshot) { set(s, f) }
	}
	return r
}

// runningFact runs the node's command, which every login and sudo on the node
// notes in its logs. At rest an answer holds for as long as the processes show that
// nothing changed; without them it is kept, with its time, for half of what gates
// let it count, or until the node's process shows.
func (o *Observer) runningFact(ctx context.Context, n config.Node, rest bool, source string, begun time.Time) facts.Fact[bool] {
	last := o.answers[n.ID]
	var seen processes
	if machine, err := o.machine(n); err == nil && rest {
		seen, _ = machine.(processes)
	}
	if seen == nil {
		v, err := o.isRunning(ctx, n)
		*last = lastAnswer{fact: Fact(v, source, begun, err)}
		return last.fact
	}
	if last.holds(ctx, seen, begun) {
		yes, _ := last.fact.Get()
		return facts.Known(yes, source, begun)
	}
	if last.fact.Known() && last.process == nil && begun.Sub(last.fact.Begun()) < o.m.Gates.MaxFactAge/2 {
		if _, err := seen.Find(ctx, n.StartedWith()); err != nil {
			return last.fact
		}
	}
	java, hidden := seen.Java(ctx) // before the command: what begins while it runs is news
	v, err := o.isRunning(ctx, n)
	next := lastAnswer{fact: Fact(v, source, begun, err)}
	switch {
	case err != nil:
	case v:
		if last.process == nil { // else the container may be another one by now
			next.container = last.container
		}
		next.process = o.processOf(ctx, n, seen, &next.container, begun)
	case hidden == nil:
		next.java = stoppedAmong(ctx, n, seen, java)
	}
	*last = next
	return last.fact
}

// isRunning asks the node's own command: 0 is yes, 1 to 4 no (3 is what
// systemctl is-active answers), anything else is no answer. Of a node that a
// person drives its port is asked.
func (o *Observer) isRunning(ctx context.Context, n config.Node) (bool, error) {
	if n.Access.IsManual() {
		return o.listens(ctx, n)
	}
	if len(n.Commands.Running) == 0 {
		return false, errors.New("no `running` command is configured")
	}
	machine, err := o.machine(n)
	if err != nil {
		return false, err
	}
	result, err := machine.Run(ctx, n.Commands.Running)
	running, known := result.Running()
	switch {
	case err != nil:
		return false, err
	case known:
		return running, nil
	case result.Signal != "":
		return false, fmt.Errorf("%s was terminated by %s", n.Commands.Running[0], result.Signal)
	default:
		return false, fmt.Errorf("%s exited with code %d: %s", n.Commands.Running[0], result.Exit, sanitize.Truncate(result.Stderr, maxCause/2))
	}
}
