// Package statusdoc is the status as the API and --json publish it.
package statusdoc

import (
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
)

// Status adds the other formats of the problems that the manual shows. Its problems leave out the
// reminders, so that an empty list still tells a script that nothing is wrong.
type Status struct {
	status.Status
	Conditions []status.Condition `json:"conditions"` // most severe first
	Headline   string             `json:"headline"`
	Next       string             `json:"next"`
	Reminders  []string           `json:"reminders,omitempty"`
	Unapplied  []string           `json:"unapplied,omitempty"` // changes to migrations.yaml that are not in effect
}

// Of derives the document.
func Of(s status.Status) Status {
	doc := Status{Status: s, Conditions: s.Conditions(), Headline: s.Story.Headline}
	doc.Reminders, doc.Unapplied = s.Reminders(), s.Reminders(status.ConfigUnapplied)
	doc.Next = strings.Join(append([]string{status.Instruction(s.Story.ToDo, s.Story.Act)}, doc.Reminders...), "; ")
	doc.Problems = append([]status.Problem{}, s.Faults()...)
	return doc
}

// List is the document for several migrations.
type List struct {
	Migrations []Status `json:"migrations"`
}

// ListOf derives the document.
func ListOf(all []status.Status) List { return List{append([]Status{}, lists.Map(all, Of)...)} }

// Whole is the inverse of Of, for a client.
func (doc Status) Whole() status.Status {
	s := doc.Status
	for _, text := range doc.Reminders {
		p := status.Problem{ID: "reminder", Headline: text, Reminder: true}
		if slices.Contains(doc.Unapplied, text) {
			p.ID = status.ConfigUnapplied
		}
		s.Problems = append(s.Problems, p)
	}
	return s
}
