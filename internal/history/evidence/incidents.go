package evidence

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/phases/record"
)

// BlockID marks a blocked step among the conditions of an incident.
const BlockID = "blocked"

// Incident is the conditions and blocks that belong together in time.
type Incident struct {
	Began      time.Time          `json:"began"`
	Ended      *time.Time         `json:"ended"`
	Critical   bool               `json:"critical"`
	Conditions []record.Condition `json:"conditions"` // oldest first
}

// sameIncident keeps a warning that lasts for days from absorbing every later outage.
const sameIncident = 15 * time.Minute

func (b *builder) takeCondition(c record.Condition) {
	for i, open := range slices.Backward(b.conditions) {
		if open.ID == c.ID && open.Since.Equal(c.Since) {
			b.conditions[i] = c
			return
		}
	}
	b.conditions = append(b.conditions, c)
}

// retry is the last retry, until the journal shows whether it has helped.
type retry struct {
	block *record.BlockedState
	at    time.Time
}

func (r retry) after(before record.State, e record.Event) retry {
	switch e.Kind {
	case record.KindRetried:
		return retry{cmp.Or(before.Blocked, r.block), e.Time}
	case record.KindBlocked, record.KindStepDone, record.KindApproved:
		return retry{}
	default:
		return r
	}
}

// failedWith reports whether a new block is the one that was retried. An alarm has no step that
// could complete, but it returns with the next poll.
func (r retry) failedWith(e record.Event) bool {
	next := e.Body.Blocked
	same := r.block != nil && r.block.Step == next.Step && r.block.Gate == next.Gate
	return same && (next.Step != "" || e.Time.Sub(r.at) < time.Minute)
}

func incidents(conditions []record.Condition, blocks []Blocked) []Incident {
	for _, b := range blocks {
		if b.Repeated {
			previous := &conditions[len(conditions)-1]
			previous.Until, previous.Recurrences = *cmp.Or(b.Until, new(time.Time)), previous.Recurrences+1
			continue
		}
		conditions = append(conditions, record.Condition{ID: BlockID, Headline: b.Headline, Cause: b.What, Waived: b.Waived,
			Since: b.At, Until: *cmp.Or(b.Until, new(time.Time))})
	}
	slices.SortStableFunc(conditions, func(a, b record.Condition) int { return a.Since.Compare(b.Since) })
	out := []Incident{}
	for _, c := range conditions {
		if len(out) == 0 || !out[len(out)-1].includes(c) {
			out = append(out, Incident{Began: c.Since, Ended: &c.Since})
		}
		last := &out[len(out)-1]
		last.Conditions, last.Critical = append(last.Conditions, c), last.Critical || c.Critical
		if c.Until.IsZero() {
			last.Ended = nil
		} else if last.Ended != nil && c.Until.After(*last.Ended) {
			last.Ended = &c.Until
		}
	}
	return out
}

func (i Incident) includes(next record.Condition) bool {
	return slices.ContainsFunc(i.Conditions, func(c record.Condition) bool {
		return (c.Until.IsZero() || !next.Since.After(c.Until)) && (c.Critical || next.Since.Sub(c.Since) <= sameIncident)
	})
}
