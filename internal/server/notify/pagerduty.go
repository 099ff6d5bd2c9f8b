package notify

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// maxSummary is PagerDuty's limit for payload.summary. The other limits cannot be
// reached: a migration name has at most 63 characters (dedup_key allows 255), and the
// details are a few bounded lines (an event allows 512 KB).
const maxSummary = 1024

// pagerDutyEvent is a request of the PagerDuty Events API v2.
type pagerDutyEvent struct {
	RoutingKey string            `json:"routing_key"`
	Action     string            `json:"event_action"`
	DedupKey   string            `json:"dedup_key"`
	Payload    *pagerDutyPayload `json:"payload,omitempty"`
	Client     string            `json:"client,omitempty"`
	ClientURL  string            `json:"client_url,omitempty"`
	Links      []pagerDutyLink   `json:"links,omitempty"`
}

type pagerDutyPayload struct {
	Summary   string           `json:"summary"`
	Source    string           `json:"source"`
	Severity  string           `json:"severity"`
	Timestamp time.Time        `json:"timestamp"`
	Component string           `json:"component"`
	Class     string           `json:"class"`
	Details   pagerDutyDetails `json:"custom_details"`
}

type pagerDutyDetails struct {
	Cause      string   `json:"cause"`
	Action     string   `json:"action"`
	Conditions []string `json:"conditions,omitempty"`
}

type pagerDutyLink struct {
	Href string `json:"href"`
	Text string `json:"text"`
}

func sendPagerDuty(ctx context.Context, r config.Receiver, m Message) (string, error) {
	key, err := secrets.Read(ctx, r.RoutingKey) // from here on, secrets.Redact covers the key
	if err != nil {
		return "", err
	}
	var answer string
	for _, m.outage = range append([]string{m.outage}, m.outages...) { // a repeated resolve is harmless
		body, err := json.Marshal(pagerDutyEventOf(m, key))
		if err != nil {
			return "", fmt.Errorf("encode the event: %w", err)
		}
		if answer, err = post(ctx, r, http.Header{}, body); err != nil {
			return answer, err
		}
	}
	return answer, nil
}

func pagerDutyEventOf(m Message, key config.Secret) pagerDutyEvent {
	event := pagerDutyEvent{RoutingKey: key.Reveal(), Action: "resolve", DedupKey: dedupKey(m)}
	if m.Kind == Resolved {
		return event
	}
	event.Action, event.Client = "trigger", "migrator"
	event.Payload = &pagerDutyPayload{
		Summary:   sanitize.Truncate(m.subject(), maxSummary-len("...")),
		Source:    m.Migration,
		Severity:  map[Kind]string{Critical: "critical", Warning: "warning", Stopped: "error", QuorumPlanFailed: "critical"}[m.Kind],
		Timestamp: m.Time,
		Component: "kafka",
		Class:     string(m.Kind),
		Details:   pagerDutyDetails{Cause: sanitize.Line(m.Why), Action: sanitize.Brief(m.ToDo, sanitize.MaxCauseBytes)},
	}
	for _, c := range m.Conditions {
		event.Payload.Details.Conditions = append(event.Payload.Details.Conditions, string(c.ID)+": "+sanitize.Line(c.Headline))
	}
	if m.Page != nil {
		event.ClientURL, event.Links = *m.Page, []pagerDutyLink{{Href: *m.Page, Text: "Dashboard of " + m.Migration}}
	}
	return event
}

// dedupKey of a first incident depends on no stored state, so that a service that has lost told-NAME.json
// updates the open incident. A test has its own key and cannot resolve a real incident.
func dedupKey(m Message) string {
	kind := m.Kind
	if m.Resolves != nil {
		kind = *m.Resolves
	}
	key := "migrator/" + m.Migration + "/" + string(kind)
	if m.Incident != "" {
		key += "/" + m.Incident
	}
	if m.outage != "" {
		key += "/" + m.outage
	}
	if m.Test {
		key += "/test"
	}
	return key
}
