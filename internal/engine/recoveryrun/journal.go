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
	"migrator/internal/engine/execute"
	"migrator/internal/quorum/recovery"
)

// Kinds of entries.
const (
	approved   = "quorum-approved"
	begun      = "quorum-step-begun"
	ended      = "quorum-step-done"
	failed     = "quorum-step-failed"
	abandoned  = "quorum-abandoned"
	overridden = "quorum-emergency-override"
)

// stream is the name of all entries in the store.
const stream = "quorum"

// stepEntry is the body of the entries about a step.
type stepEntry struct {
	Step   int    `json:"step"` // from 0
	Detail string `json:"detail,omitempty"`
}

// Run is an approved plan, and how far it got.
type Run struct {
	Plan    recovery.Plan `json:"plan"`
	By      string        `json:"by"`
	At      time.Time     `json:"at"`
	Details []string      `json:"done"` // one for each step that is done
	Failure string        `json:"failure,omitempty"`
	GivenUp bool          `json:"given_up"`
	// Emergency is set from the moment that the emergency override was given.
	Emergency *Override `json:"emergency,omitempty"`
}

// Override records who gave the emergency override, and before which step (from 0).
type Override struct {
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	Step int       `json:"step"`
}

// Open says that steps are left to do.
func (r *Run) Open() bool { return r != nil && !r.GivenUp && len(r.Details) < len(r.Plan.Steps) }

// Journal holds the runs of one cluster. One process at a time has it open.
type Journal struct {
	store *journal.Store
	actor string
	// Runs are all, the oldest first.
	Runs []*Run
}

// Dir is a cluster's folder within a data folder.
func Dir(data, name string) string { return filepath.Join(data, "quorum", name) }

// Open opens or makes the journal in dir; while another process has it, the error is journal.ErrLocked.
func Open(dir, actor string) (*Journal, error) {
	store, err := journal.Open(dir, func(kind string) bool {
		return slices.Contains([]string{approved, begun, ended, failed, abandoned, overridden}, kind)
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

// Peek is the last run in dir, if any. It makes nothing.
func Peek(dir string) (*Run, error) {
	if _, err := os.Stat(filepath.Join(dir, "journal.db")); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	j, err := Open(dir, "")
	if err != nil {
		return nil, err
	}
	return j.Last(), j.Close()
}

// Close lets others open it.
func (j *Journal) Close() error { return j.store.Close() }

// Last is the newest run, or nil.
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

// runAfter returns the last run as the entry leaves it. It does not modify the journal.
func (j *Journal) runAfter(e journal.Entry) (Run, error) {
	if e.Kind == approved {
		run := Run{By: e.Actor, At: e.Time}
		err := e.Decode(&run.Plan)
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
	case ended:
		run.Details, run.Failure = append(slices.Clip(run.Details), body.Detail), ""
	case failed:
		run.Failure = body.Detail
	case abandoned:
		run.GivenUp = true
	case overridden:
		run.Emergency = &Override{By: e.Actor, At: e.Time, Step: body.Step}
	}
	return run, nil
}

// commit updates the last run in place, because callers keep the pointer from Last.
func (j *Journal) commit(kind string, run Run) {
	if kind == approved {
		if j.Last().Open() {
			j.Last().GivenUp = true
		}
		j.Runs = append(j.Runs, new(Run))
	}
	*j.Last() = run
}

// write stores an entry only if it applies: one that does not would fail every later Open.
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
	return j.write(abandoned, stepEntry{Step: len(j.Last().Details)})
}

// Override applies the emergency override to the rest of the open run.
func (j *Journal) Override() error {
	if j.Last().Emergency != nil {
		return nil
	}
	return j.write(overridden, stepEntry{Step: len(j.Last().Details)})
}

// Approve begins a run, in place of an open one.
func (j *Journal) Approve(p recovery.Plan) error {
	for _, file := range p.Files {
		if _, err := j.store.Blobs().Put(file); err != nil {
			return err
		}
	}
	// One entry closes the old run too: a crash between two would leave nothing to resume or abort.
	return j.write(approved, p)
}

// Resume does the steps that are left of the last run, and tells of each. One that was begun
// and not seen to end is done again.
func (j *Journal) Resume(ctx context.Context, m config.Migration, tell func(line string)) error {
	run := j.Last()
	below := func(text string) { tell(Indented(secrets.Redact(text))) }
	hands := execute.Quorum{Cluster: m, Plan: run.Plan, Label: run.At.UTC().Format("20060102T150405Z"), Blob: j.store.Blobs().Get,
		Emergency: run.Emergency != nil,
		Waits:     func(why string) { below("waiting: " + why) }}
	for run.Open() {
		at := len(run.Details)
		if err := j.write(begun, stepEntry{Step: at}); err != nil {
			return err
		}
		tell(run.Line(at))
		hands.Index = at
		detail, err := hands.Do(ctx, run.Plan.Steps[at])
		if err != nil {
			return errors.Join(fmt.Errorf("step %d: %w", at+1, err), j.write(failed, stepEntry{at, secrets.Redact(err.Error())}))
		}
		if err := j.write(ended, stepEntry{at, secrets.Redact(detail)}); err != nil {
			return err
		}
		if detail != "" {
			below(detail)
		}
	}
	return nil
}

// Line names a step.
func (r *Run) Line(step int) string {
	return fmt.Sprintf("[%d/%d] %s", step+1, len(r.Plan.Steps), r.Plan.Steps[step].Text)
}

// Indented is text to stand below a step.
func Indented(text string) string {
	const indent = "        "
	return indent + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n"+indent)
}
