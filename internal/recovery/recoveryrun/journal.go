// Package recoveryrun executes a quorum recovery plan step by step and journals it.
// It needs no service: it has its own journal in DATA/quorum/NAME.
package recoveryrun

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/datadir/journal"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/steps"
)

// Journal entry kinds.
const (
	entryApproved   = "quorum-approved"
	entryStepBegun  = "quorum-step-begun"
	entryStepDone   = "quorum-step-done"
	entryStepFailed = "quorum-step-failed"
	entryAbandoned  = "quorum-abandoned"
	entryOverridden = "quorum-emergency-override"
)

// stream is the journal stream that contains all entries.
const stream = "quorum"

// stepEntry is the body of an entry that refers to a step.
type stepEntry struct {
	Step   int    `json:"step"` // zero-based
	Detail string `json:"detail,omitempty"`
}

// Run is an approved plan and its progress.
type Run struct {
	Plan    recovery.Plan `json:"plan"`
	By      string        `json:"by"`
	At      time.Time     `json:"at"`
	Details []string      `json:"done"` // one per completed step
	Failure string        `json:"failure,omitempty"`
	GivenUp bool          `json:"given_up"`
	// Emergency is non-nil once the emergency override has been applied.
	Emergency *Override `json:"emergency,omitempty"`
}

// Override records who applied the emergency override, and before which step (zero-based).
type Override struct {
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	Step int       `json:"step"`
}

// Open reports whether the run has steps left and has not been abandoned.
func (r *Run) Open() bool { return r != nil && !r.GivenUp && len(r.Details) < len(r.Plan.Steps) }

// Journal stores the runs of one cluster. Only one process can have it open at a time.
type Journal struct {
	store *journal.Store
	actor string
	// Runs lists all runs, oldest first.
	Runs []*Run
}

// Dir returns a cluster's directory within the data directory.
func Dir(data, name string) string { return filepath.Join(data, "quorum", name) }

// Open opens or creates the journal in dir. It returns journal.ErrLocked if another process has the
// journal open.
func Open(dir, actor string) (*Journal, error) {
	store, err := journal.Open(dir, func(kind string) bool {
		return slices.Contains([]string{entryApproved, entryStepBegun, entryStepDone, entryStepFailed, entryAbandoned, entryOverridden}, kind)
	})
	if err != nil {
		return nil, err
	}
	j := &Journal{store: store, actor: actor}
	if err := store.Each(stream, 0, j.apply); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return j, nil
}

// Peek returns the last run in dir, or nil. It does not create a journal.
func Peek(dir string) (*Run, error) {
	if _, err := os.Stat(journal.File(dir)); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	j, err := Open(dir, "")
	if err != nil {
		return nil, err
	}
	return j.Last(), j.Close()
}

// Close closes the journal and releases its lock.
func (j *Journal) Close() error { return j.store.Close() }

// Last returns the newest run, or nil.
func (j *Journal) Last() *Run {
	if len(j.Runs) == 0 {
		return nil
	}
	return j.Runs[len(j.Runs)-1]
}

func (j *Journal) apply(e journal.Entry) error {
	run, err := j.runAfter(e)
	if err != nil {
		return errors.Join(err, journal.ErrDamaged)
	}
	j.commit(e.Kind, run)
	return nil
}

// runAfter returns the last run with the entry applied. It does not modify the journal.
func (j *Journal) runAfter(e journal.Entry) (Run, error) {
	if e.Kind == entryApproved {
		run := Run{By: e.Actor, At: e.Time}
		err := e.Decode(&run.Plan)
		upgradePlan(e.Format, &run.Plan)
		if run.Plan.Emergency {
			run.Emergency = &Override{By: e.Actor, At: e.Time}
		}
		return run, err
	}
	var body stepEntry
	if err := e.Decode(&body); err != nil {
		return Run{}, err
	}
	if !j.Last().Open() || body.Step != len(j.Last().Details) {
		return Run{}, fmt.Errorf("journal entry %d does not refer to the next step", e.Seq)
	}
	run := *j.Last()
	switch e.Kind {
	case entryStepDone:
		run.Details, run.Failure = append(slices.Clip(run.Details), body.Detail), ""
	case entryStepFailed:
		run.Failure = body.Detail
	case entryAbandoned:
		run.GivenUp = true
	case entryOverridden:
		run.Emergency = &Override{By: e.Actor, At: e.Time, Step: body.Step}
	}
	return run, nil
}

// commit updates the last run in place, because callers keep the pointer from Last.
func (j *Journal) commit(kind string, run Run) {
	if kind == entryApproved {
		if j.Last().Open() {
			j.Last().GivenUp = true
		}
		j.Runs = append(j.Runs, new(Run))
	}
	*j.Last() = run
}

// write validates an entry before appending it, because an invalid entry would make every later
// Open fail.
func (j *Journal) write(kind string, body any) error {
	var run Run
	_, err := j.store.AppendIf(stream, kind, j.actor, 1, body, time.Now(), func(e journal.Entry) (err error) {
		run, err = j.runAfter(e)
		return err
	})
	if err != nil {
		return err
	}
	j.commit(kind, run)
	return nil
}

// Abandon closes the open run, if any. Nothing on the nodes is undone.
func (j *Journal) Abandon() error {
	if !j.Last().Open() {
		return nil
	}
	return j.write(entryAbandoned, stepEntry{Step: len(j.Last().Details)})
}

// Override applies the emergency override to the rest of the open run.
func (j *Journal) Override() error {
	if j.Last().Emergency != nil {
		return nil
	}
	return j.write(entryOverridden, stepEntry{Step: len(j.Last().Details)})
}

// Approve starts a new run and abandons the open one, if any.
func (j *Journal) Approve(p recovery.Plan) error {
	for _, file := range p.Files {
		if _, err := j.store.Blobs().Put(file); err != nil {
			return err
		}
	}
	// The same entry closes the old run. A crash between two separate entries would leave nothing
	// to resume or abort.
	return j.write(entryApproved, p)
}

// Resume executes the remaining steps of the last run and reports the progress of each. It repeats
// a step that was started but has no recorded outcome.
func (j *Journal) Resume(ctx context.Context, m config.Migration, selector quorum.Selector, report func(line string)) error {
	run := j.Last()
	reportDetail := func(text string) { report(Indented(secrets.Redact(text))) }
	executor := steps.Runner{Cluster: m, Selector: selector, Plan: run.Plan, Label: run.At.UTC().Format("20060102T150405Z"),
		Blob: j.store.Blobs().Get, Emergency: run.Emergency != nil,
		Waits: func(why string) { reportDetail("waiting: " + why) }}
	for run.Open() {
		index := len(run.Details)
		if err := j.write(entryStepBegun, stepEntry{Step: index}); err != nil {
			return err
		}
		report(run.Line(index))
		executor.Index = index
		detail, err := executor.Do(ctx, run.Plan.Steps[index])
		if err != nil {
			return errors.Join(fmt.Errorf("step %d: %w", index+1, err), j.write(entryStepFailed, stepEntry{index, secrets.Redact(err.Error())}))
		}
		if err := j.write(entryStepDone, stepEntry{index, secrets.Redact(detail)}); err != nil {
			return err
		}
		if detail != "" {
			reportDetail(detail)
		}
	}
	return nil
}

// Line returns the progress line for a step.
func (r *Run) Line(step int) string {
	return fmt.Sprintf("[%d/%d] %s", step+1, len(r.Plan.Steps), r.Plan.Steps[step].Text)
}

// Indented indents text for display below a step's progress line.
func Indented(text string) string {
	const indent = "        "
	return indent + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n"+indent)
}
