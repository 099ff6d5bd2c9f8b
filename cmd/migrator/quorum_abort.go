package main

import (
	"slices"

	"migrator/internal/recovery"
	"migrator/internal/recovery/recoveryrun"
)

// planAbort makes the command plan the abort of the unfinished run.
func (r *repair) planAbort(last *recoveryrun.Run) error {
	if !last.Open() {
		return recovery.Refuse("there is no unfinished recovery to abort. Run %s", r.target.selector.Command("status").Code())
	}
	failed, done := last.Plan, slices.Clone(last.Details)
	r.build = func(s recovery.Survey, w recovery.Options) (recovery.Plan, error) {
		return recovery.Abort(s, w, failed, done)
	}
	return nil
}
