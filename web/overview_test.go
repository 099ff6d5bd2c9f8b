package web

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

func withBrokers(count int32) status.Status {
	s := asking()
	s.Nodes = nil
	for id := range count {
		s.Nodes = append(s.Nodes, status.Node{ID: id, Role: cluster.Broker, Rack: fmt.Sprint("rack-", id%3), Mode: ptr(cluster.KRaft), Running: ptr(true), ISRFull: ptr(true)})
	}
	return s
}

func TestEveryUnhealthyBrokerOfALargeClusterHasATile(t *testing.T) {
	s := withBrokers(1000)
	s.Nodes[999].Running, s.Nodes[500].ISRFull, s.Nodes[700].Mode = ptr(false), ptr(false), nil
	var shown []int32
	folded := 0
	for _, rack := range nodeMap(s).Racks {
		for _, tile := range rack.Tiles {
			shown = append(shown, tile.ID)
		}
		folded += rack.Folded[0].Count
	}
	if slices.Sort(shown); !slices.Equal(shown, []int32{500, 700, 999}) || folded != 997 {
		t.Errorf("tiles %v, and %d folded", shown, folded)
	}
}

func TestAnUnknownValueIsNotShownAsZero(t *testing.T) {
	got := metrics(asking(), series.Curves{Latest: series.Values{series.Offline: 0}})
	if got[0].Value != "Unknown" || got[1].Value != "0" {
		t.Errorf("%+v", got)
	}
}

func TestStepCard_CountsTheReplicasThatHaveRejoined(t *testing.T) {
	s := withBrokers(2)
	s.Nodes[0].Replicas, s.Nodes[1].Replicas = &status.Replicas{InSync: 9, Total: 9}, &status.Replicas{InSync: 1648, Total: 2060}
	s.Step = &status.StepView{Step: plan.Step{Batch: []int32{1}, Done: []string{gates.ISRAsBefore}}}
	if got := stepChecklist(s, now).Items[0]; got != (Item{"running", "Rejoining the ISR", "1,648 of 2,060"}) {
		t.Errorf("%+v", got)
	}
}

func TestPlanPage_ListsEachDistinctCommand(t *testing.T) {
	var steps []status.StepView
	for id := range int32(5) {
		argv := []string{"systemctl", "stop", fmt.Sprint("kafka@", id)}
		if id == 3 {
			argv = []string{"pkill", "java"}
		}
		steps = append(steps, status.StepView{Step: plan.Step{Actions: []plan.Action{{Kind: plan.Stop, Node: &id, Argv: argv}}}})
	}
	if got := hostCommands(steps, withBrokers(5).Nodes); len(got) != 2 || got[0].Others != 3 || got[1].Line != "pkill java" {
		t.Errorf("%+v", got)
	}
}

func TestThePlanShowsEachChangeOnceAndCallsOutOutliers(t *testing.T) {
	s := withBrokers(6)
	s.Plan.Steps = nil
	for id := range int32(6) {
		diff := plan.Diff{Node: id, Unified: fmt.Sprintf("-broker.id=%d\n+node.id=%d\n", id, id), Reasons: []plan.Reason{{Key: "node.id", Reason: "the same ID"}}}
		if id == 3 {
			diff.Unified += "+num.replica.fetchers=4\n"
		}
		s.Plan.Steps = append(s.Plan.Steps, status.StepView{State: "planned", Step: plan.Step{ID: fmt.Sprint("roll-", id), Kind: plan.Roll, Batch: []int32{id}, Diffs: []plan.Diff{diff}}})
	}
	view := NewPlanPage(s, "/plan", nil, now).Plan
	if len(view.Changes) != 2 || len(view.Rows) != 1 {
		t.Fatalf("%+v\n%+v", view.Changes, view.Rows)
	}
	common, outlier := view.Changes[0], view.Changes[1]
	if common.Outlier || !strings.HasPrefix(common.Note, "Brokers 0-2, 4-5.") || common.Lines[1].Reason != "The same ID" {
		t.Errorf("%+v", common)
	}
	if !outlier.Outlier || outlier.Title != "Broker 3" || !strings.Contains(outlier.Note, "only here: +num.replica.fetchers=4") {
		t.Errorf("%+v", outlier)
	}
}

func TestNodesAreSortedAcrossPages(t *testing.T) {
	s := withBrokers(250)
	s.Nodes[240].Running = ptr(false)
	page := NewNodesPage(s, "/nodes", "", "state", 1, nil, now)
	if page.Nodes[0].ID != 240 || !strings.HasSuffix(page.Turn.Later, "&sort=state") {
		t.Errorf("first is %d, next page %s", page.Nodes[0].ID, page.Turn.Later)
	}
}

func TestProseMarksCommandsAndEscapesTheRest(t *testing.T) {
	for text, want := range map[string]string{
		"run `migrator retry`":      "Run <code>migrator retry</code>.",
		"<b> `<i>` odd ` <u>":       "&lt;b&gt; <code>&lt;i&gt;</code> odd ` &lt;u&gt;.",
		"start it: systemctl start": "Start it: systemctl start",
		"min.insync.replicas is 2":  "min.insync.replicas is 2.",
	} {
		if got := string(prose(text)); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestBanner_AcknowledgesARequestedPause(t *testing.T) {
	s := rolling()
	s.Pausing = true
	if page := draw(t, NewView(&s, Recent{}, nil, now)); !strings.Contains(page, `<span class="pill paused">Pause requested</span>`) {
		t.Errorf("the banner does not show the pause:\n%s", page)
	}
}

func TestPicture_ShowsEachBrokersModeAndAPendingRestart(t *testing.T) {
	s := withBrokers(3)
	s.Nodes[1].Mode, s.Nodes[2].RestartPending = ptr(cluster.ZKMigrating), true
	s.Metadata = status.Metadata{State: status.DualWriting, Behind: new(int64(7))}
	page := draw(t, NewView(&s, Recent{}, nil, now))
	for _, want := range []string{"dual write, 7 records behind", "KRaft mode: 1", "migration mode: 1", "needs a restart for an accepted edit: 1"} {
		if !strings.Contains(page, want) {
			t.Errorf("the overview lacks %q", want)
		}
	}
	if racks := nodeMap(s).Racks; len(racks) != 1 {
		t.Errorf("three brokers form %d rows", len(racks))
	}
}
