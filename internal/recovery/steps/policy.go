package steps

import (
	"context"
	"fmt"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config/secrets"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/planner"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

const (
	// optionalHookLimit bounds a hook whose failure is ignored, so that one that hangs cannot prolong an outage.
	optionalHookLimit = 30 * time.Second
	gateCommandLimit  = time.Minute
	gateCommandEvery  = 5 * time.Second
)

const emergencyHint = "Fix the cause, or repeat the command with --emergency"

// withBrokerPolicy applies the policy of migrations.yaml to a step that stops and starts a
// broker: gates.command, before_node, restart, after_node. A broker that is already down
// is not kept waiting. Call it only while the quorum has a leader, because it can block.
// pending is false if an earlier attempt has already stopped the broker.
func (q *Runner) withBrokerPolicy(ctx context.Context, m member, pending bool, restart func() error) (detail string, err error) {
	running, err := nodectl.IsRunning(ctx, m.Node, m.disk)
	if err != nil {
		return "", err
	}
	var before string
	if pending && running {
		if err := q.awaitGateCommand(ctx, m.ID); err != nil {
			return "", err
		}
	}
	if pending {
		if before, err = q.runHook(ctx, "before_node", planner.NodeHookArgv(q.Cluster.Hooks.BeforeNode, m.Node), !running); err != nil {
			return "", err
		}
	}
	if err := restart(); err != nil {
		return "", err
	}
	after, err := q.runHook(ctx, "after_node", planner.NodeHookArgv(q.Cluster.Hooks.AfterNode, m.Node), false)
	return strings.TrimSpace(before + "\n" + after), err
}

// awaitGateCommand waits until gates.command allows the restart of a broker.
func (q *Runner) awaitGateCommand(ctx context.Context, id int32) error {
	var reported string
	for range sleep.Poll(ctx, gateCommandEvery) {
		err := q.runGateCommand(ctx, id)
		if err == nil {
			q.notePassed(gateCommandCheck)
			return nil
		}
		if ctx.Err() == nil && err.Error() != reported {
			reported = err.Error()
			q.Waits(fmt.Sprintf("gates.command blocks the restart of broker %d: %s", id, reported))
		}
	}
	return fmt.Errorf("%w: gates.command blocks the restart of broker %d: %s. %s", context.Cause(ctx), id, reported, emergencyHint)
}

const gateCommandCheck = "gates.command"

// checkGateCommand runs gates.command again if a hook or a wait has outlasted its last result.
func (q *Runner) checkGateCommand(id int32) check {
	return q.recently(gateCommandCheck, func(ctx context.Context) error {
		if err := q.runGateCommand(ctx, id); err != nil {
			return fmt.Errorf("gates.command blocks the restart of broker %d: %w. %s", id, err, emergencyHint)
		}
		return nil
	})
}

func (q *Runner) runGateCommand(ctx context.Context, id int32) error {
	var argv []string
	for _, arg := range q.Cluster.Gates.Command {
		argv = append(argv, strings.ReplaceAll(arg, "{ids}", fmt.Sprint(id)))
	}
	if len(argv) == 0 || q.Emergency {
		return nil
	}
	return runLocal(ctx, gateCommandLimit, argv, planner.GateVariables(q.hookEnv(), false))
}

func (q *Runner) hookEnv() []string {
	return planner.HookVariables(q.Cluster.Name, "quorum-"+q.Plan.Verb, q.Plan.Aborts != "", q.Plan.LastPlan)
}

// runHook runs a hook, if it is configured. The failure of an optional hook is returned as a warning.
func (q *Runner) runHook(ctx context.Context, name string, argv []string, optional bool) (warning string, err error) {
	if len(argv) == 0 {
		return "", nil
	}
	limit := q.Cluster.Gates.StepTimeout
	if optional = optional || q.Emergency; optional {
		limit = min(limit/2, optionalHookLimit)
	}
	err = runLocal(ctx, limit, argv, q.hookEnv())
	switch {
	case err == nil:
		return "", nil
	case optional && ctx.Err() == nil:
		return fmt.Sprintf("warning: the %s hook failed, and the plan continues without it: %v", name, err), nil
	}
	return "", fmt.Errorf("the %s hook failed: %w. %s", name, err, emergencyHint)
}

// runPlanHook runs freeze or thaw. A recovery or a restart begins during an outage, so freeze must
// not block it.
func (q *Runner) runPlanHook(ctx context.Context, kind recovery.Kind) (string, error) {
	if kind == recovery.Freeze {
		return q.runHook(ctx, "freeze", q.Cluster.Hooks.Freeze, q.Plan.Verb == recovery.VerbRecover || q.Plan.Verb == recovery.VerbRestart)
	}
	return q.runHook(ctx, "thaw", q.Cluster.Hooks.Thaw, false)
}

func runLocal(ctx context.Context, limit time.Duration, argv, env []string) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	res, err := (&remote.Local{Redact: secrets.Redact, Env: env}).Run(ctx, argv)
	if err == nil && res.Exit != 0 {
		err = fmt.Errorf("%s exited with code %d: %s", argv[0], res.Exit, sanitize.Line(nodectl.Output(res)))
	}
	return err
}
