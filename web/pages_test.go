package web

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/history/timeline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

func renderPage(t *testing.T, template string, v any) string {
	t.Helper()
	page, err := New()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := page.Draw(&out, template, v); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// waitingStatus returns a status with a gate that an operator can override and a broker that is out
// of the ISR.
func waitingStatus() status.Status {
	s := asking()
	s.RunStatus, s.Plan, s.CommandTable = status.Waiting, nil, s.CommandTable[1:]
	s.Gates[1].Later = true
	s.Gates = append(s.Gates, status.Gate{Name: "no-offline-partition", Kind: "availability", Verdict: "pass", Accepted: true, Evidence: "old-0 is offline, accepted", Subjects: []string{"old-0"}})
	s.Story = status.Story{Since: s.Since, State: status.StoryWaiting,
		Headline: "Broker 3 lags behind.", Why: "1 partition lacks a replica", ToDo: "Nothing yet.", Problem: "lagging"}
	s.Problems = []status.Problem{{ID: "lagging", Headline: "Broker 3 lags behind.", Cause: "1 partition lacks a replica", Action: "Nothing yet.", Nodes: []int32{3}, Gates: []string{"isr-full"}, Hides: []string{"caught-up"}}}
	return s
}

// revertPlan returns a revert plan as the service reports it.
func revertPlan() *status.Plan {
	one := int32(1)
	p := &status.Plan{ExpectedSeconds: 130, Name: "back-to-initial", Phase: cluster.Initial, Digest: "5d1c", Revert: true, Approval: true, Steps: []status.StepView{
		{State: "planned", Step: plan.Step{ID: "follow", Kind: plan.Follow, Sentence: "wait until every broker follows", Undo: "none"}},
		{State: "planned", Step: plan.Step{ID: "roll-broker-1", Kind: plan.Roll, Sentence: "restart broker 1 with its original file", Batch: []int32{1}, Impact: []string{"scratch-0"}, Expected: ptr(130.0), Undo: "migrate again",
			Actions: []plan.Action{{ID: "stop-1", Kind: plan.Stop, Node: &one, Argv: []string{"systemctl", "stop", "kafka"}}, {ID: "start-1", Kind: plan.Start, Node: &one, Argv: []string{"systemctl", "start", "kafka"}}}, Warnings: []string{"Lost with it: <a line>."}}}}}
	waitingStatus().Summarize(p, now)
	return p
}

func summarized(s status.Status) status.Status {
	if s.Plan != nil {
		s.Plan.ExpectedSeconds = 10
		s.Summarize(s.Plan, now)
	}
	return s
}

func sampleEvents() []timeline.Event {
	return []timeline.Event{
		{At: now.Add(-25 * time.Hour), Seq: 3, Who: "anna", Text: `approved "Copy" (digest 44d40b06)`},
		{At: now.Add(-time.Minute), Seq: 5, Text: "restart broker 1", Detail: "stopped in 2.1 s, started in 4.8 s, settled after 1.2 s", End: timeline.Done, Nodes: []int32{1}},
		{At: now.Add(-time.Second), Seq: 9, Text: "restart broker 2", End: timeline.Failed, Why: "No space left on <device>", Nodes: []int32{2}}}
}

func samplePreflight() facts.Preflight {
	return facts.Preflight{Blocks: []facts.Blocking{{Code: "MIG202"}, {Code: "MIG230"}}, Warnings: 1, Found: []facts.Finding{
		{Code: "MIG202", Severity: "block", Title: "/migration is left over.", Why: "The copy would not begin.", Blocks: true, Safety: true, More: 7, Places: []facts.Place{
			{Where: "/migration", Seen: "offset <4711>", Fix: "delete it"}, {Where: "/controller", Seen: "epoch 3", Fix: "delete it"}, {Seen: "unknown: /x is not readable", Fix: "let us read it"}}},
		{Code: "MIG210", Severity: "warn", Title: "An old client is connected.", Places: []facts.Place{{Where: "broker 1", Seen: "zk-tool", Fix: "stop it"}}},
		{Code: "MIG211", Severity: "warn", Title: "A quota is odd.", Waived: "we <know>"},
		{Code: "MIG230", Severity: "block", Title: "A topic has one replica.", Blocks: true, Places: []facts.Place{{Where: "scratch-0", Seen: "1 replica", Fix: "add one"}}}}}
}

// A background tab shows only its title, so the title counts the clusters that need an operator.
func TestClusterList_SortsByUrgency(t *testing.T) {
	in := func(name string, state status.StoryState) status.Status {
		return status.Status{Name: name, Story: status.Story{State: state, Headline: "told"}, ObservedAt: &now}
	}
	page := NewClusterListPage([]status.Status{in("done", status.StoryDone), in("working", status.StoryWorking), in("asks", status.StoryYourTurn), in("waits", status.StoryWaiting), in("stopped", status.StoryStopped)}, ClusterFilter{}, now)
	var got []string
	for _, c := range page.Waves[0].Rows {
		got = append(got, c.Name)
	}
	if diff := cmp.Diff([]string{"stopped", "asks", "waits", "working", "done"}, got); diff != "" || page.Title != "(2) migrator" {
		t.Errorf("%q (-want +got):\n%s", page.Title, diff)
	}
	if calm := NewClusterListPage([]status.Status{in("working", status.StoryWorking)}, ClusterFilter{}, now); calm.Title != "migrator" {
		t.Errorf("unexpected title when no cluster needs an operator: %q", calm.Title)
	}
}

// Blocking findings come first regardless of their codes. Without a survey, the page shows no
// result.
func TestPreflightPage_ListsBlockingFindingsFirst(t *testing.T) {
	page := renderPage(t, "checks-page",
		NewChecksPage(waitingStatus(), "/preflight", "", facts.Known(samplePreflight(), "survey", now), nil, now))
	at := -1
	for _, code := range []string{"MIG202", "MIG230", "MIG210", "MIG211"} {
		next := strings.Index(page, `id="`+code)
		if next < at {
			t.Errorf("%s is listed too early", code)
		}
		at = max(at, next)
	}
	for want, seen := range map[string]facts.Fact[facts.Preflight]{
		"Preflight runs only until":             {},
		"No result yet: nobody &lt;answers&gt;": facts.Unknown[facts.Preflight]("nobody <answers>", "survey", now),
		">MIG202<":                              facts.Known(facts.Preflight{RuledOut: []string{"MIG202"}}, "survey", now),
		"No finding blocks":                     facts.Known(facts.Preflight{}, "survey", now),
	} {
		if page := renderPage(t, "checks-page", NewChecksPage(waitingStatus(), "/preflight", "", seen, nil, now)); !strings.Contains(page, want) {
			t.Errorf("no %q in\n%s", want, page)
		}
	}
}

// renderAllPages renders the pages other than the overview.
func renderAllPages(t *testing.T) map[string]string {
	finalize, wait := asking(), waitingStatus()
	migrating := rolling()
	migrating.RunStatus, migrating.Plan.Running = status.NeedsApproval, false
	migrating.CommandTable = finalize.CommandTable
	node, ok := NewNodePage(migrating, 3001, Log{Known: facts.Lines{Notes: []string{"became active"}, Fatal: []string{"FATAL No space left on <device>"}}, Files: []LogFile{{"/var/log/kafka/server.log", []string{"INFO <started>"}}}}, sampleEvents(), nil, now)
	if !ok {
		t.Fatal("no page for node 3001")
	}
	return map[string]string{
		"checks":    renderPage(t, "checks-page", NewChecksPage(wait, "/checks", "", facts.Fact[facts.Preflight]{}, nil, now)),
		"nodes":     renderPage(t, "nodes-page", NewNodesPage(wait, "/nodes", "", "", 1, nil, now)),
		"node":      renderPage(t, "node-page", node),
		"plan":      renderPage(t, "plan-page", NewPlanPage(summarized(migrating), "/plan", nil, now)),
		"plan-none": renderPage(t, "plan-page", NewPlanPage(summarized(wait), "/plan", nil, now)),
		"journal":   renderPage(t, "journal-page", NewJournalPage(wait, sampleEvents(), "", 1, nil, now)),
		"back":      renderPage(t, "plan-page", NewRevertPage(wait, cluster.Initial, revertPlan(), "", Refused("stale-digest", "the plan is <another> now"), now)),
		"back-none": renderPage(t, "plan-page", NewRevertPage(wait, cluster.Load, nil, "the point of no return and cannot be reverted", nil, now)),
		"leave":     renderPage(t, "plan-page", NewPlanPage(summarized(finalize), "/plan", nil, now)),
		"preflight": renderPage(t, "checks-page",
			NewChecksPage(wait, "/preflight", "", facts.Known(samplePreflight(), "survey", now.Add(-time.Minute)), nil, now)),
		"all":    renderPage(t, "all-page", NewClusterListPage([]status.Status{wait, migrating, stuck(), finalize}, ClusterFilter{}, now)),
		"report": renderPage(t, "report-page", reportPage(t, migrating)),
		"quorum": renderPage(t, "nodes-page", quorumPage(stuck(), nil)),
		"drill":  renderPage(t, "drill-page", NewDrillPage(wait, nil, now)),
	}
}

func TestPages_MatchGoldenFilesAndCSP(t *testing.T) {
	for name, got := range renderAllPages(t) {
		t.Run(name, func(t *testing.T) {
			golden := filepath.Join("testdata", "page-"+name+".html")
			if *update {
				if err := os.WriteFile(golden, []byte(got), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), got); diff != "" {
				t.Errorf("page (-want +got); review the diff, then run with -update:\n%s", diff)
			}
			for _, forbidden := range []string{"http://", "https://", "style=", "onclick", "<script>"} {
				if strings.Contains(got, forbidden) {
					t.Errorf("the page has %q, which the Content-Security-Policy forbids", forbidden)
				}
			}
		})
	}
}

// The confirmation fields follow the impact, so that users read it before they confirm.
func TestPages_ShowImpactAboveConfirmation(t *testing.T) {
	all := renderAllPages(t)
	for name, row := range map[string]struct{ impact, field string }{
		"plan":   {"About 10 s", `name="digest" value="9c1b"`},
		"leave":  {"Failovers took at most 0.8 s", `name="confirm"`},
		"back":   {"Unavailable while their broker restarts: scratch-0", `name="confirm"`},
		"drill":  {"metadata changes stop", `name="confirm"`},
		"checks": {"<strong>scratch-0</strong>", `name="reason"`},
	} {
		impact, field := strings.Index(all[name], row.impact), strings.Index(all[name], row.field)
		if impact < 0 || field < impact {
			t.Errorf("%s: %q at %d, %q at %d", name, row.impact, impact, row.field, field)
		}
	}
	if strings.Contains(all["plan-none"], "<form") || strings.Contains(all["back-none"], "<form") {
		t.Error("a page shows a form for an unavailable action")
	}
}

func TestChecksPage_OffersToWithdrawAnOverrideThatNoVerdictUses(t *testing.T) {
	s := waitingStatus()
	s.Overrides = []status.Override{{Gate: "isr-whole", Subjects: []string{"orders-7"}, By: "ann", Reason: "<old> data"}}
	s.CommandTable = commands.Table{{Name: commands.WithdrawOverride, On: "isr-whole", Possible: true}}
	page := renderPage(t, "checks-page", NewChecksPage(s, "/checks", "", facts.Fact[facts.Preflight]{}, nil, now))
	for _, want := range []string{s.Overrides[0].Scope(), "ann: &lt;old&gt; data", s.Name + `/withdraw"`, `name="accept" value="isr-whole"`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestChecksPage_DistinguishesVerdictsWithoutColor(t *testing.T) {
	s := waitingStatus()
	s.Gates[1].Later = false
	page := renderPage(t, "checks-page", NewChecksPage(s, "/checks", "", facts.Fact[facts.Preflight]{}, nil, now))
	for _, mark := range []string{"<strong>✗ fail</strong>", "<strong>? unknown</strong>", "<strong>✓ pass</strong>"} {
		if !strings.Contains(page, mark) {
			t.Errorf("no %q", mark)
		}
	}
}

// 250 nodes fill three pages. A filtered list is paginated from its own first row.
func TestNodesPage_Paginates(t *testing.T) {
	s := waitingStatus()
	s.Nodes = nil
	for id := range int32(250) {
		s.Nodes = append(s.Nodes, status.Node{ID: id, Role: cluster.Broker, Rack: string(rune('a' + id%2)), Running: ptr(id != 7)})
	}
	for name, row := range map[string]struct {
		show        string
		page        int
		first, last int32
		later       string
	}{
		"first page":                     {"", 1, 0, 99, "/nodes?name=payments&page=2"},
		"last page":                      {"", 3, 200, 249, ""},
		"page number too high":           {"", 9, 200, 249, ""},
		"negative page number":           {"", -1, 0, 99, "/nodes?name=payments&page=2"},
		"only nodes that are down":       {"down", 1, 7, 7, ""},
		"second page of a 125-node rack": {"rack-b", 2, 201, 249, ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := NewNodesPage(s, "/nodes", row.show, "", row.page, nil, now)
			if len(got.Nodes) == 0 || got.Nodes[0].ID != row.first || got.Nodes[len(got.Nodes)-1].ID != row.last || got.Turn.Later != row.later {
				t.Errorf("%d nodes, %+v", len(got.Nodes), got.Turn)
			}
		})
	}
	if none := NewNodesPage(s, "/nodes", "no-such-filter", "", 1, nil, now); len(none.Nodes) > 0 {
		t.Errorf("%d nodes match an unknown filter", len(none.Nodes))
	}
}

// A controller that has not been provisioned yet must not be shown as down.
func TestTile_IdleNodeIsNotDown(t *testing.T) {
	off := status.Node{ID: 3001, Role: cluster.Controller, Running: ptr(false), Idle: true}
	if got := tile(status.Status{}, off); got.State != "todo" {
		t.Errorf("%+v", got)
	}
	off.Idle = false
	if got := tile(status.Status{}, off); got.State != "dead" {
		t.Errorf("%+v", got)
	}
}
