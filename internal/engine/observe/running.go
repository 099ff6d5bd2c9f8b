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

// runningRead returns the read that checks whether a node's process exists.
func (o *Observer) runningRead(n config.Node, idle bool, set func(*facts.Snapshot, facts.Fact[bool])) read {
	source := fmt.Sprintf("`running` command of %s %d", n.Role, n.ID)
	r := question(o, source, set, func(ctx context.Context) (bool, error) { return o.isRunning(ctx, n) })
	r.ask = func(ctx context.Context, begun time.Time) put {
		f := o.runningFact(ctx, n, idle, source, begun)
		return func(s *facts.Snapshot) { set(s, f) }
	}
	return r
}

// runningFact runs the node's `running` command. The host logs each login and sudo call, so an idle
// migration reuses the result while the process list shows no change. If the process list cannot
// confirm the result, it is reused with its original timestamp for half of max_fact_age, or until
// the node's process appears.
func (o *Observer) runningFact(ctx context.Context, n config.Node, idle bool, source string, begun time.Time) facts.Fact[bool] {
	last := o.answers[n.ID]
	var inspector processInspector
	if host, err := o.machine(n); err == nil && idle {
		inspector, _ = host.(processInspector)
	}
	if inspector == nil {
		v, err := o.isRunning(ctx, n)
		*last = lastAnswer{fact: Fact(v, source, begun, err)}
		return last.fact
	}
	if last.isValid(ctx, inspector, begun) {
		running, _ := last.fact.Get()
		return facts.Known(running, source, begun)
	}
	if last.fact.Known() && last.process == nil && begun.Sub(last.fact.Begun()) < o.m.Gates.MaxFactAge/2 {
		if _, err := inspector.Find(ctx, n.StartedWith()); err != nil {
			return last.fact
		}
	}
	java, listErr := inspector.Java(ctx) // list first, so that a process that starts during the command counts as new
	v, err := o.isRunning(ctx, n)
	next := lastAnswer{fact: Fact(v, source, begun, err)}
	switch {
	case err != nil:
	case v:
		if last.process == nil { // otherwise the container may have been replaced
			next.container = last.container
		}
		next.process = o.findProcess(ctx, n, inspector, &next.container, begun)
	case listErr == nil:
		next.java = stoppedBaseline(ctx, n, inspector, java)
	}
	*last = next
	return last.fact
}

// isRunning runs the node's `running` command. Exit code 0 means running, 1 to 4 mean stopped
// (systemctl is-active uses 3), and any other code is an error. For a manual node, it probes the
// port instead.
func (o *Observer) isRunning(ctx context.Context, n config.Node) (bool, error) {
	if n.Access.IsManual() {
		return o.listens(ctx, n)
	}
	if len(n.Commands.Running) == 0 {
		return false, errors.New("no `running` command is configured")
	}
	host, err := o.machine(n)
	if err != nil {
		return false, err
	}
	result, err := host.Run(ctx, n.Commands.Running)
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
