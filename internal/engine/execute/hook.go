package execute

import (
	"context"
	"errors"
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/nodectl"
	"migrator/internal/remote"
)

// hook runs a command of the operator's own on the service's machine. One that
// outlives the step's limit is left alone, as any command is; a retry runs it
// again, perhaps beside it.
func (e *Executor) hook(ctx context.Context, t Task) (Result, error) {
	limited, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	res, err := e.local(t.HookEnv).Run(limited, t.Action.Argv)
	switch err = nodectl.CheckExit(t.Action.Argv, res, err); {
	case errors.As(err, new(*remote.StillRunningError)):
		return Result{}, fmt.Errorf("the hook %s did not finish within %s and was left running; %s runs it again: %w", t.Action.ID, e.m.Gates.StepTimeout, cmdline.For(e.m.Name, "migrator retry").Code(), err)
	case err != nil:
		return Result{}, fmt.Errorf("the hook %s: %w", t.Action.ID, err)
	}
	return Result{Detail: "exited 0: " + nodectl.Output(res)}, nil
}
