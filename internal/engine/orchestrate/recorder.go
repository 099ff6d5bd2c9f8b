package orchestrate

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/record"
)

// recorder is the only writer of the journal. It maintains the state that results from the entries.
type recorder struct {
	*env
	state         record.State
	live          config.Migration  // cfg without the brokers that were accepted as lost
	inv           cluster.Inventory // inventory of live
	clock         phases.Clock      // the soak clock, which runs ahead of its last entry
	checkpointSeq uint64            // the last entry that the checkpoint covers
	broken        error             // the journal cannot be written, so only nodes that are down are brought back
	brokenAt      time.Time
	backlog       backlog
	halted        <-chan struct{}
}

// append writes one entry and applies it to the state. If the journal cannot be written, execution
// stops permanently, except for the entries that bring a node back.
func (j *recorder) append(kind record.Kind, actor string, body record.Body) bool {
	if closed(j.halted) {
		j.broken = errHalted
	}
	if j.broken != nil {
		return j.keep(kind, actor, body)
	}
	// A durable entry that cannot be replayed would fail every later start.
	var next record.State
	e, err := j.deps.Journal.Append(string(kind), actor, j.state.Attempt, body, func(e journal.Entry) (err error) {
		next, err = replay(j.state, e)
		return err
	})
	if err != nil {
		j.fail(fmt.Errorf("append to the journal: %w", err))
		return j.keep(kind, actor, body)
	}
	same := slices.Equal(j.state.LostNodes(), next.LostNodes())
	if j.state = next; !same {
		j.excludeLostNodes()
	}
	j.logEntry(kind, e.Seq, body)
	j.checkpoint()
	return true
}

// logEntry logs a journal entry. Entries that are of no interest to operators use the debug level.
func (j *recorder) logEntry(kind record.Kind, seq uint64, b record.Body) {
	log := j.deps.Log.With("cluster", j.cfg.Name, "phase", string(j.state.Phase), "seq", seq)
	switch {
	case b.Moved != nil:
		log.Info("phase recorded", "why", b.Moved.Why)
	case b.Approved != nil:
		log.Info("plan approved", "plan", b.Approved.Plan.Goal(), "digest", b.Approved.Plan.Digest)
	case b.Scheduled != nil:
		log.Info("plan scheduled", "plan", b.Scheduled.Plan, "digest", b.Scheduled.Digest)
	case b.Unscheduled != nil:
		log.Info("approval canceled", "plan", b.Unscheduled.Plan, "why", b.Unscheduled.Why)
	case b.Opened != nil && b.Opened.Why != "":
		log.Info("step started", "step", b.Opened.Step, "why", b.Opened.Why)
	case b.Opened != nil:
		log.Info("step started", "step", b.Opened.Step)
	case b.StepDone != nil:
		log.Info("step done", "step", b.StepDone.Step)
	case b.Outcome != nil && b.Outcome.OK && b.Outcome.Unclean:
		log.Warn("unclean shutdown", "step", b.Outcome.Step, "action", b.Outcome.Action, "detail", b.Outcome.Detail)
	case b.Outcome != nil && !b.Outcome.OK:
		log.Warn("action failed", "step", b.Outcome.Step, "action", b.Outcome.Action, "error", b.Outcome.Detail)
	case b.Blocked != nil:
		log.Warn("blocked", "what", b.Blocked.What)
	case b.Retried != nil && b.Retried.Why != "":
		log.Warn("retrying automatically", "why", b.Retried.Why)
	case b.Condition != nil:
		log.Info("condition "+string(kind), "condition", b.Condition.ID, "what", b.Condition.Headline)
	case b.Drill != nil:
		log.Info("drill measured", "kind", b.Drill.Kind, "node", b.Drill.Node, "passed", b.Drill.Passed)
	case kind == record.KindPlanDone || kind == record.KindPlanVoid || kind == record.KindFinished || kind == record.KindLifted:
		log.Info("migration event", "event", string(kind))
	default:
		log.Debug("journalled", "event", string(kind))
	}
}

func (j *recorder) fail(err error) {
	j.broken, j.brokenAt = errors.Join(j.broken, err), j.deps.Now()
	j.deps.Log.Error("the journal is unusable; only nodes that are down are brought back", "cluster", j.cfg.Name, "error", err.Error())
}

// service is the actor that is recorded for automatic actions.
const service = record.Service

// excludeLostNodes rebuilds live and inv without the brokers that an operator accepted as lost.
func (j *recorder) excludeLostNodes() {
	j.live = j.cfg.Without(j.state.LostNodes())
	j.inv = j.live.Inventory()
}
