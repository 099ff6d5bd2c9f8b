package status

import (
	"slices"
	"time"

	"migrator/internal/base/lists"
)

// Severity is how the cluster is, whatever migrator is doing.
type Severity string

const (
	SeverityNone     Severity = "none"
	SeverityWarning  Severity = "warning"
	SeverityCritical Severity = "critical"
)

// Severities lists them, the mildest first.
func Severities() []Severity { return []Severity{SeverityNone, SeverityWarning, SeverityCritical} }

// Condition is a problem that has lasted long enough to alert.
type Condition struct {
	ID       ConditionID `json:"id"`
	Severity Severity    `json:"severity"`
	Headline string      `json:"headline"`
	Cause    string      `json:"cause"`
	Action   string      `json:"action"`
	Nodes    []int32     `json:"nodes"`
	Since    time.Time   `json:"since"`
}

// Critical reports whether the cluster, or migrator's control of it, needs an operator now.
func (s Status) Critical() bool { return s.Severity == SeverityCritical }

// or returns the worse of two severities.
func (s Severity) or(other Severity) Severity {
	all := Severities()
	return all[max(slices.Index(all, s), slices.Index(all, other))]
}

// Conditions are the problems that alert, each kind once, the most severe first.
func (s Status) Conditions() []Condition {
	out, all := []Condition{}, slices.Concat(s.Problems, lists.FlatMap(s.Problems, func(p Problem) []Problem { return p.Effects }))
	for _, id := range conditionIDs {
		if p, ok := lists.Find(all, func(p Problem) bool { return p.ID == id && p.Raised }); ok {
			out = append(out, Condition{id, id.Severity(), p.Headline, p.Cause, Advice(p.Action), p.Nodes, p.Since})
		}
	}
	return out
}

// withProblems sets the list, and the severity that follows from it.
func (s *Status) withProblems(list []Problem) {
	s.Problems = list
	s.Severity = append(s.Conditions(), Condition{Severity: SeverityNone})[0].Severity
}
