package status

import (
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Override is the override of a gate that is in effect.
type Override struct {
	Gate     string    `json:"gate"`
	Subjects []string  `json:"subjects"`
	Lasting  bool      `json:"lasting"` // false if it ends with its fault or its plan
	By       string    `json:"by"`
	At       time.Time `json:"at"`
	Reason   string    `json:"reason"`
}

// Scope says what the override covers, and for how long.
func (o Override) Scope() string {
	return "for " + sanitize.Line(humanize.List(o.Subjects, namedAtOnce)) + ", " + gates.OverrideLifetime(o.Gate)
}

// String is the override as a sentence.
func (o Override) String() string {
	return operator(o.By) + " has overridden the gate " + o.Gate + " " + o.Scope() + "."
}

func overridesOf(s record.State) []Override {
	if s.Finished {
		return nil
	}
	return lists.Map(s.Accepted, func(a gates.Acceptance) Override {
		return Override{Gate: a.Gate, Subjects: a.Subjects, Lasting: gates.Lasting(a.Gate), By: a.By, At: a.At, Reason: a.Reason}
	})
}
