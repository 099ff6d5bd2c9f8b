package notify

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
)

// Message is the JSON payload of a webhook. The other receivers get the same content as text.
type Message struct {
	ID        string       `json:"id"` // stable across retries
	Time      time.Time    `json:"time"`
	Migration string       `json:"migration"`
	Kind      Kind         `json:"kind"`
	Headline  string       `json:"headline"`
	Why       string       `json:"why"`
	ToDo      string       `json:"todo"`
	Page      *string      `json:"page"`
	Test      bool         `json:"test"` // true for the fictitious messages of `migrator service notify test`
	Story     status.Story `json:"story"`

	Severity   status.Severity    `json:"severity"` // of the cluster, when the message is sent
	Conditions []status.Condition `json:"conditions"`
	Resolves   *Kind              `json:"resolves"` // the kind of alert that a resolved message ends
	// Incident separates an alert from the migration's own alert of the same kind.
	Incident string `json:"incident,omitempty"`

	// outage names the further incident that the message opens, and outages those that it resolves.
	outage  string
	outages []string
}

// newMessage builds the message for a ledger entry, with the current status summary.
func newMessage(e *entry, s status.Status, page string, now time.Time) Message {
	n := e.news()
	var resolves *Kind
	if !e.Ended.IsZero() {
		n, resolves = e.resolution(s), new(e.Kind)
	}
	m := Message{ID: e.id(s.Name), Time: now.UTC(), Migration: s.Name, Kind: n.kind, Headline: n.headline, Why: n.reason, ToDo: n.action, Story: s.Story,
		Severity: s.Severity, Conditions: s.Conditions(), Resolves: resolves}
	if resolves == nil {
		m.outage = e.Page
	} else {
		m.outages = slices.Clone(e.Pages)
	}
	if page != "" {
		m.Page = new(clusterPage(page, s.Name))
	}
	return m
}

// clusterPage is the dashboard page of one migration, given the base URL of the dashboard.
// A URL that already selects a migration is used as it is.
func clusterPage(base, name string) string {
	u, err := url.Parse(base)
	if err != nil || u.Query().Has("name") {
		return base
	}
	u = u.JoinPath("/")
	if u.RawQuery != "" {
		u.RawQuery += "&"
	}
	u.RawQuery += "name=" + url.QueryEscape(name)
	return u.String()
}

// label is the word that classifies the message at a glance.
func (m Message) label() string {
	switch m.Kind {
	case Critical, Warning, Resolved:
		return humanize.Capitalize(string(m.Kind))
	case ApprovalPending, ApprovalCanceled:
		return status.StateNeedsApproval
	default:
		return m.Story.Name()
	}
}

// subject returns the mail subject. It strips line breaks, because the headline may contain output
// from a node.
func (m Message) subject() string {
	test := ""
	if m.Test {
		test = "TEST: "
	}
	severity := ""
	if m.Kind == Critical || m.Kind == Warning {
		severity = m.label() + ": "
	}
	return test + m.Migration + ": " + severity + sanitize.Line(m.Headline)
}

// text formats the message like the output of `migrator status`.
func (m Message) text() string {
	var b strings.Builder
	if m.Test {
		b.WriteString("This is a test notification. It does not describe the cluster.\n")
	}
	fmt.Fprintf(&b, "%s  %s\n%s\n", m.Migration, m.label(), sanitize.Line(m.Headline))
	line := func(word, text string) {
		if text != "" {
			b.WriteString(word + ": " + sanitize.Cause(text) + "\n")
		}
	}
	line("reason", m.Why)
	line("action", m.ToDo)
	listed := m.Story.Headline == m.Headline
	for _, c := range m.Conditions {
		listed = listed || c.Headline == m.Story.Headline
		if c.Headline != m.Headline {
			line(string(c.Severity), c.Headline)
		}
	}
	if !listed {
		line("now", m.Story.Headline)
	}
	if m.Story.More > 0 {
		fmt.Fprintf(&b, "and %d more: %s\n", m.Story.More, cmdline.For(m.Migration, "migrator status --all"))
	}
	if m.Page != nil {
		line("dashboard", *m.Page)
	}
	return b.String()
}
