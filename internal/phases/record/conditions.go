package record

import (
	"slices"
	"time"
)

// Condition is an outage or a warning, as it was raised or cleared.
type Condition struct {
	ID       string    `json:"id"`
	Critical bool      `json:"critical"`
	Headline string    `json:"headline"`
	Cause    string    `json:"cause"`
	Nodes    []int32   `json:"nodes,omitempty"`
	Since    time.Time `json:"since"`
	Until    time.Time `json:"until,omitzero"`
	// Recurrences counts how often it ended and returned between the two entries.
	Recurrences int `json:"recurrences,omitempty"`
	// Unobserved: it ended at some time before Until, while no service was running.
	Unobserved bool `json:"unobserved,omitempty"`
	// Waived: no recovery was observed. It was accepted, or it no longer applied.
	Waived bool `json:"waived,omitempty"`
}

func (s *State) applyCondition(e Event) error {
	return with(e.Body.Condition, func(c Condition) error {
		sameKind := func(other Condition) bool { return other.ID == c.ID }
		s.Raised = slices.DeleteFunc(slices.Clone(s.Raised), sameKind)
		if e.Kind == KindRaised {
			s.Raised = append(s.Raised, c)
		} else {
			s.Cleared = append(slices.DeleteFunc(slices.Clone(s.Cleared), sameKind), c)
		}
		return nil
	})
}
