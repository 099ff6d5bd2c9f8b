package statusdoc

import (
	"encoding/json"
	"slices"
	"testing"

	"migrator/internal/engine/status"
)

func TestOf_DerivesTheDocumentedFieldsAndSurvivesAClient(t *testing.T) {
	s := status.Status{Story: status.Story{Headline: "Broker 2 is down.", ToDo: "Start broker 2."}, Problems: []status.Problem{
		{ID: status.StepBlocked, Effects: []status.Problem{{ID: status.NodeDown, Raised: true}}},
		{ID: status.PartitionsOffline, Accepted: true},
		{ID: status.ConfigUnapplied, Reminder: true, Headline: "nodes have changed"},
		{ID: "leftover", Reminder: true, Headline: "a topic remains"},
	}}
	text, err := json.Marshal(Of(s))
	var received Status
	if err != nil || json.Unmarshal(text, &received) != nil {
		t.Fatalf("%v: %s", err, text)
	}
	for _, doc := range []Status{received, Of(received.Whole())} {
		if len(doc.Problems) != 2 || len(doc.Conditions) != 1 || doc.Conditions[0].ID != status.NodeDown {
			t.Errorf("problems %v, conditions %v", doc.Problems, doc.Conditions)
		}
		if doc.Headline != s.Story.Headline || doc.Next != "Start broker 2.; nodes have changed; a topic remains" {
			t.Errorf("headline %q, next %q", doc.Headline, doc.Next)
		}
		if !slices.Equal(doc.Unapplied, []string{"nodes have changed"}) {
			t.Errorf("unapplied: %q", doc.Unapplied)
		}
	}
}
