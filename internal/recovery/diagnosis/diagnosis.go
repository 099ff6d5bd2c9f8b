// Package diagnosis checks a controller quorum and advises on it, for `migrator quorum`, the API
// and the dashboard alike.
package diagnosis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/quorumread"
	"migrator/internal/recovery/recoveryrun"
)

// Result is one check.
type Result struct {
	quorum.Report
	// Unfinished is true if a quorum plan has steps left.
	Unfinished bool `json:"unfinished"`
	// BeforeCut is the last position that `quorum watch` recorded before the quorum lost committed
	// metadata.
	BeforeCut *recovery.Seen `json:"before_cut,omitempty"`
	// ForkedBrokers have metadata records that a recovery has dropped.
	ForkedBrokers []recovery.Fork `json:"forked_brokers,omitempty"`
	Simulated     bool            `json:"simulated,omitempty"` // a cluster of `migrator demo`
}

// Source reads a quorum, as quorumread.Reader does.
type Source interface {
	Health(context.Context) (quorum.Health, error)
	Forks(context.Context, quorum.Health) (quorumread.Forks, error)
}

// Checker checks one quorum.
type Checker struct {
	Cluster  config.Migration
	Source   Source
	Selector quorum.Selector
	Dir      string // of the recovery journal; may be empty
}

// Diagnose is the complete check.
func (c Checker) Diagnose(ctx context.Context) (Result, error) {
	result, err := c.Check(ctx, c.LastSeen())
	c.ApplyJournal(&result)
	return result, err
}

// LastSeen returns the position that `quorum watch` last recorded. An unreadable file does not
// fail a health check; a recovery reports the error.
func (c Checker) LastSeen() *recovery.Seen {
	if c.Dir == "" {
		return nil
	}
	seen, _ := recoveryrun.LastSeen(c.Dir)
	return seen
}

// Check checks the quorum and compares it with an earlier position, because a wiped quorum
// looks healthy in isolation.
func (c Checker) Check(ctx context.Context, earlier *recovery.Seen) (Result, error) {
	h, err := c.Source.Health(ctx)
	result := c.Compare(h, earlier)
	c.addForks(ctx, &result)
	return result, err
}

// Compare adds the advice, and reports a quorum whose offset has decreased.
func (c Checker) Compare(h quorum.Health, earlier *recovery.Seen) Result {
	result := Result{Simulated: c.Cluster.Simulated, Report: quorum.Report{Name: c.Cluster.Name, At: time.Now().UTC(), Health: h, ToDo: h.ToDo(c.Selector, c.Cluster)}}
	if !result.IsAdvancing() {
		return result
	}
	if previous := result.Position().After(earlier).BeforeCut; previous != nil {
		if result.BeforeCut = previous; h.Verdict != quorum.HistoryCut {
			result.Health = h.Cut(fmt.Sprintf("at %s the quorum had reached offset %d in epoch %d, and its offset has decreased since", previous.At.Format(time.RFC3339), previous.HighWatermark, previous.Epoch))
		}
		if result.ToDo = result.Health.ToDo(c.Selector, c.Cluster); c.Dir != "" {
			result.ToDo = append(result.ToDo, "To end this alarm without a recovery, also stop `migrator quorum watch`, and remove "+recoveryrun.SeenFile(c.Dir)+".")
		}
	}
	return result
}

// IsAdvancing reports whether a single leader is committing, even if to a wiped metadata log.
func (r Result) IsAdvancing() bool {
	return r.Leader != nil && r.Leader.Moves && r.Verdict != quorum.TwoLeaders
}

// Position returns the state to record for a quorum that is advancing.
func (r Result) Position() recovery.Seen {
	seen := recovery.Seen{Epoch: r.Leader.Epoch, HighWatermark: r.Leader.HighWatermark, Voters: r.VoterIDs(), At: r.At, BeforeCut: r.BeforeCut}
	for _, controller := range r.Controllers {
		if controller.Address != "" {
			seen.Addresses = append(seen.Addresses, controller.Address)
		}
	}
	return seen
}

// ApplyJournal replaces the advice while a plan is unfinished. A plan stops controllers on purpose,
// so the usual advice would be wrong.
func (c Checker) ApplyJournal(result *Result) {
	if c.Dir == "" {
		return
	}
	switch run, err := recoveryrun.Peek(c.Dir); {
	case errors.Is(err, journal.ErrLocked):
		result.Unfinished, result.ToDo = true, []string{"A `migrator quorum recover`, `rejoin`, `replace` or `restart` is running. Wait for it to finish, and do not start any node unless it asks for that."}
	case err != nil:
		warning := "Before you start any node, make sure that no recovery is unfinished. The recovery journal could not be read: " + err.Error()
		result.ToDo = append([]string{warning}, result.ToDo...)
	case run.Open():
		result.Unfinished, result.ToDo = true, []string{fmt.Sprintf("The plan that %s approved stopped at %s. Do not start any node unless the step asks for it. To resume, run %s.", run.By, run.Line(len(run.Details)), c.Selector.Command(recovery.Command(run.Plan.Verb)).Code())}
		if run.Failure != "" {
			result.ToDo = append([]string{"Fix the cause that stopped the plan: " + run.Failure}, result.ToDo...)
			if recovery.Abortable(run.Plan, len(run.Details)) {
				result.ToDo = append(result.ToDo, c.AbortHint())
			}
		}
	}
}

// AbortHint explains how to undo an unfinished recovery.
func (c Checker) AbortHint() string {
	return fmt.Sprintf("To restore the backups and plan again, run %s.", c.Selector.Command("recover", "--abort").Code())
}
