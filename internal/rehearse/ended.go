package rehearse

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"migrator/internal/kafka/cluster"
	"migrator/internal/server/service"
)

// A rehearsal that came to its end leaves its report in the data folder too: what
// its journal says is not to be told once more as the result of the next one.

// over: it came to its end, and from where the cluster stands nothing goes on.
func (r Report) over() bool {
	return (r.Result == Green || r.Result == Unkept) && (r.Reverted || r.To == cluster.Finalize)
}

// goOn looks whether the data folder holds a rehearsal to go on with.
func (o *Existing) goOn() error {
	before, err := readReport(filepath.Join(o.Data, reportFile))
	switch {
	case errors.Is(err, fs.ErrNotExist): // none, or one that was interrupted or held
		return nil
	case err != nil:
		return usage("--data: %v", err)
	case before.over():
		fmt.Fprintf(o.Stderr, "the rehearsal in %s has completed (%s); starting a new one\n", o.Data, before.Result)
		if err := o.forget(); err != nil {
			return usage("--data %s contains a completed rehearsal and cannot be emptied: %v", o.Data, err)
		}
	case !o.Revert && o.To.Index() <= before.To.Index():
		return usage("the rehearsal in --data %s completed in %s (%s), and %s is still in that phase, so there is nothing to rehearse up to %s. Revert it with --then-revert, or specify a later phase",
			o.Data, before.To, before.Result, o.Name, o.To)
	}
	return nil
}

// settle notes in the data folder that the rehearsal came to its end. When it is
// green and over, nobody needs the journal and the secrets beside it any more.
func (o *Existing) settle(r Report) error {
	if r.Result != Green && r.Result != Unkept {
		return nil
	}
	if err := r.save(o.Data); err != nil {
		return err
	}
	if r.Result != Green || !r.over() {
		return nil
	}
	if err := o.forget(); err != nil { // no fault of the rehearsal, and no hindrance for the next one
		fmt.Fprintf(o.Stderr, "%s could not be emptied and may contain secrets: delete it manually: %v\n", o.Data, err)
	}
	return nil
}

// forget empties the data folder; the note goes last, so that half of it is
// never taken for a rehearsal to go on with.
func (o *Existing) forget() error {
	if err := service.Forget(o.Data, o.Name); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(o.Data, reportFile)); err != nil {
		return err
	}
	_ = os.Remove(o.Data) // stays where something else is in it, or a volume is mounted there
	return nil
}
