package status

import (
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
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

func overridesOf(s record.State) (out []Override) {
	if s.Finished {
		return nil
	}
	for _, a := range s.Accepted {
		out = append(out, Override{Gate: a.Gate, Subjects: a.Subjects, Lasting: gates.Lasting(a.Gate), By: a.By, At: a.At, Reason: a.Reason})
	}
	return out
}

// lostBrokers names the brokers that an operator has declared lost, until they return or are removed.
func lostBrokers(nodes []Node) []string {
	var ids []int32
	for _, n := range nodes {
		if n.Lost && n.Absent == "" {
			ids = append(ids, n.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return []string{cluster.Broker.NameNodes(ids) + humanize.Plural(len(ids), " is", " are") + " down and accepted as lost, so any partition with a replica there stays under-replicated"}
}
