package web

import (
	"cmp"
	"net/url"

	"migrator/internal/base/lists"
)

// Notice is the answer to a form that was rejected.
type Notice struct {
	Title, Text, Code string
	// Field is the cause, if a field is. Values are those that were submitted.
	Field  string
	Values url.Values
}

// Refused returns the notice for a failed form submission, with a plain summary before the details.
func Refused(code, why string) *Notice {
	title := map[string]string{
		"outdated":     "The migration has changed since you opened the page.",
		"stale-digest": "The plan has changed. Review it again.",
		"wrong-name":   "The name does not match. Nothing was changed.",
		"confirm":      "The name does not match. Nothing was changed.",
		"no-reason":    "A reason is required. Nothing was changed.",
		"no-answer":    "The request timed out. Check the status before you try again.",
	}[code]
	return &Notice{Title: cmp.Or(title, "The request was rejected. Nothing was changed."), Text: why, Code: code}
}

// Entry is a field of a form, with the value that a rejected submission had.
type Entry struct {
	Label, Value string
	Invalid      bool
}

var fieldLabels = map[string]string{"at": "Start later (UTC)", "confirm": "Confirmation", "kind": "Kind", "reason": "Reason"}

// Entry is empty on a page that answers no form.
func (n *Notice) Entry(field string) Entry {
	if n == nil {
		return Entry{}
	}
	return Entry{fieldLabels[field], n.Values.Get(field), n.Field == field}
}

// Entries repeats what the operator has typed, because the page may no longer have the form.
func (n *Notice) Entries() []Entry {
	return lists.Filter([]Entry{n.Entry("at"), n.Entry("reason")}, func(e Entry) bool { return e.Value != "" })
}

// Cleared reports a checkbox that a rejected submission has left out.
func (n *Notice) Cleared(checkbox string) bool { return n != nil && !n.Values.Has(checkbox) }
