package web

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/history/report"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func minute(n int) time.Time { return now.Add(time.Duration(n-60) * time.Minute) }

// restartStep returns a step that restarts a broker. If failed is set, the first start attempt
// fails.
func restartStep(id int32, at int, failed bool) evidence.Step {
	try := func(ok bool, after time.Duration) evidence.Try {
		return evidence.Try{Intent: minute(at), Outcome: ptr(minute(at).Add(after)), OK: ptr(ok)}
	}
	start := []evidence.Try{try(true, 9*time.Second)}
	if failed {
		start = []evidence.Try{try(false, 5*time.Second), try(true, 40*time.Second)}
	}
	return evidence.Step{Plan: cluster.Load, ID: "roll", Kind: plan.Roll, Sentence: "restart <broker>", Opened: minute(at), Done: ptr(minute(at + 1)), Actions: []evidence.Action{
		{ID: "stop", Kind: plan.Stop, Node: &id, Tries: []evidence.Try{try(true, time.Second)}}, {ID: "start", Kind: plan.Start, Node: &id, Tries: start}}}
}

func sampleEvidence() evidence.Pack {
	first := int32(3001)
	return evidence.Pack{Name: "payments", KafkaVersion: "3.9.2", ClusterID: "A43R", Started: ptr(minute(0)), ToolVersion: "1.0", Generated: now, Brokers: []int32{1, 2},
		Plans: []evidence.Plan{
			{Name: "load", ApprovedBy: "anna", ApprovedAt: minute(1), Ended: ptr(minute(20))},
			{Name: "back-to-initial", Revert: true, ApprovedBy: "ben <b>", ApprovedAt: minute(30), Confirmed: "payments"}},
		Steps: []evidence.Step{
			{ID: "provision", Kind: plan.Provision, Sentence: "start the controllers", Opened: minute(1), Done: ptr(minute(2)), Actions: []evidence.Action{{Kind: plan.Start, Node: &first, Tries: []evidence.Try{{Intent: minute(1), Outcome: ptr(minute(2)), OK: ptr(true)}}}}},
			restartStep(1, 3, false), restartStep(2, 5, true), restartStep(1, 31, false),
			{ID: "canary", Kind: plan.CanaryRemove, Sentence: "delete the topic", Opened: minute(40), Actions: []evidence.Action{{Tries: []evidence.Try{{Records: &record.Records{Acked: 90, ReadBack: 89, Lost: 1}}}}}}},
		Windows:  []evidence.Window{{Begun: minute(32), Seconds: ptr(9.0)}},
		Drill:    evidence.Drill{Runs: []facts.Drill{{Kind: "clean", Node: 3001, Passed: true, UnavailableMS: ptr(int64(812))}}},
		Soak:     &evidence.Soak{Phase: cluster.DualWrite, RequiredSeconds: 3600, ElapsedSeconds: 3600},
		Canary:   facts.Felt{Sent: 100, Acked: 90, Lost: 1, LongestStallMS: 2100},
		Accepted: []evidence.Accepted{{At: minute(1), By: "anna", Gate: "isr-full", Subjects: []string{"x-0"}, Reason: "scratch"}},
		Blocked:  []evidence.Blocked{{At: minute(4), What: "no space left", Until: ptr(minute(5)), By: "ben"}}}
}

func reportPage(t *testing.T, s status.Status) ReportPage {
	page, err := NewReportPage(s, sampleEvidence(), nil, now)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func TestReportPage_IsTheDocumentOfTheEvidence(t *testing.T) {
	file, err := report.Render(sampleEvidence())
	if page := reportPage(t, asking()); err != nil || page.Report == "" || !strings.Contains(string(file), string(page.Report)) {
		t.Errorf("the file does not contain the page (%v)", err)
	}
}
