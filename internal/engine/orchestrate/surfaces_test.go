package orchestrate_test

import (
	"bytes"
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/summary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
	"migrator/internal/preflight/readiness"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/notify"
	"migrator/internal/server/statusdoc"
	"migrator/test/headlines"
	"migrator/web"
)

// In the nightly run, every fault strikes at every stage. The surfaces are compared soon after,
// around the step timeout, and in the minute after the repair. With -v, each banner is printed.
func TestSurfaces_AgreeForEveryFaultAtEveryStage(t *testing.T) {
	skipLong(t)
	for i, at := range stages() {
		for j, fault := range slices.Sorted(maps.Keys(momentFaults())) {
			if (i+j)%len(stages()) != 0 && !isNightly() {
				continue // each fault still strikes once
			}
			t.Run(at.name+"/"+fault, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { sweepMoment(t, at, fault) })
			})
		}
	}
}

func sweepMoment(t *testing.T, at stage, fault string) {
	c := simcluster.New(simcluster.Options{Seed: 1, Soak: soakFor(at)})
	r := newFixture(t, c, simcluster.NewStore()).start()
	defer r.end()
	momentFaults()[fault](c, idleBroker(r.reachStage(at)))
	struck, last := time.Now(), ""
	look := func(after time.Duration) status.Status {
		time.Sleep(after)
		synctest.Wait()
		s := r.m.Status()
		if banner(s) != last {
			last = banner(s)
			t.Logf("%3.0f s: %s", time.Since(struck).Seconds(), last)
			for _, broken := range slices.Concat(brokenBannerRules(s), contradictions(s), disagreements(t, s), r.uselessCommands(s)) {
				t.Errorf("%s: %s", broken, last)
			}
			saveMoment(t, r, time.Since(struck))
		}
		return s
	}
	for _, wait := range []time.Duration{8 * time.Second, 82 * time.Second, 3 * time.Minute} {
		look(wait)
	}
	repairAll(c)
	for second := 2; second <= 90; second += 2 {
		if s := look(2 * time.Second); second%20 == 0 && r.obey(s) {
			look(0)
		} else if lead, _ := s.Lead(); second%20 == 0 && (lead.ID == status.NodeDown || slices.Contains(lead.Explains, status.NodeDown)) && len(lead.Nodes) > 0 && !lead.Transient {
			c.Repair(lead.Nodes[0])
		}
	}
	if s := look(0); s.Story.Problem == gates.Elections { // no controller saw the restart, and the advice is to repeat it
		c.StopByHand(s.Step.Batch[0])
		time.Sleep(12 * time.Second)
		c.Repair(s.Step.Batch[0])
		look(time.Minute)
	}
	// The simulator cannot repair these, so the problem must stay.
	lasting := slices.Contains([]string{"loses a config", "drops dynamic configs", "ISR freezes", "ISR change lost", "writes lost"}, fault)
	if s := look(0); !lasting && (s.Severity != status.SeverityNone || s.Blocked != nil) {
		t.Errorf("the repair and the offered commands did not help: %s", banner(s))
	}
}

func repairAll(c *simcluster.Cluster) {
	c.Heal()
	c.FailCopy(false)
	c.TellNoSettings(false)
	c.FailLeaders("")
	c.ImpairSync(1, 0)
}

// obey gives the command that a problem offers, if it changes anything.
func (f *fixture) obey(s status.Status) bool {
	if s.Story.Problem == "" || s.Story.Act == nil {
		return false
	}
	command := orchestrate.Command{Actor: "alice"}
	switch argv := strings.Fields(s.Story.Act.CLI); s.Story.Act.Verb {
	case "retry":
		command.Verb = orchestrate.Retry
	case "revert":
		if err := turnBack(f.t.Context(), f.m, s.Name, cluster.Initial); err != nil {
			f.t.Errorf("the revert was offered and rejected: %v", err)
		}
		return true
	case "accept":
		command.Verb, command.Accept, command.Reason = orchestrate.Advance, argv[slices.Index(argv, "--gate")+1], "as advised"
	default:
		return false
	}
	if err := f.m.Do(f.t.Context(), command); err != nil {
		f.t.Errorf("%s was offered and rejected: %v", s.Story.Act.CLI, err)
	}
	return true
}

// uselessCommands checks the offered commands that read something or run on a host.
func (f *fixture) uselessCommands(s status.Status) (out []string) {
	for _, c := range s.Commands() {
		node := slices.IndexFunc(s.Nodes, func(n status.Node) bool { return strings.HasSuffix(c.CLI, fmt.Sprint(" ", n.ID)) })
		useful := true
		switch c.Verb {
		case "copy":
			useful = node >= 0 && s.Nodes[node].Role == cluster.Broker && !s.Nodes[node].Idle && !*s.Nodes[node].Running
		case "file":
			_, useful = f.m.PlannedFile(filepath.Base(s.Nodes[node].Restore))
			useful = useful && slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return len(p.Diff) > 0 })
		case "log":
			useful = node >= 0
		case "advance":
			useful = s.Story.Problem == ""
		case "pause":
			useful = false
		}
		if !useful {
			out = append(out, c.CLI+" does not help")
		}
	}
	return out
}

// contradictions compares the problems with the rest of the status.
func contradictions(s status.Status) (out []string) {
	rule := func(broken bool, text string) {
		if broken {
			out = append(out, text)
		}
	}
	advice := []string{s.Story.Why, s.Story.ToDo, s.Revert.Note}
	if s.Blocked != nil {
		advice = append(advice, s.Blocked.ToDo)
	}
	for _, p := range s.Faults() {
		rule(p.Recovering && (p.Command != nil || !needsNoAction(p.Action)), "a recovering problem asks for something")
		rule(!headlines.Documented(p.Headline), "the index of headlines lacks "+p.Headline)
		advice = append(advice, p.Cause, p.Action)
		for _, n := range s.Nodes {
			rule(p.ID == status.NodeDown && p.Severity == status.SeverityNone && slices.Contains(p.Nodes, n.ID) && n.Idle, "a node that migrator restarts is reported as failed")
		}
		outage := p.ID == status.ZooKeeperUnavailable || p.ID == status.DualWriteStopped || p.ID == status.MetadataDiverged
		outage = outage || slices.Contains(p.Gates, gates.DualWrite) && slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.DualWrite && g.Verdict == "fail" })
		rule(outage && !p.Recovering && s.Revert.Availability == status.RevertAvailable, "a revert is offered although it would fail")
	}
	rule(!headlines.Documented(s.Story.Headline), "the index of headlines lacks "+s.Story.Headline)
	rule(s.Story.Back != (s.Revert.Availability == status.RevertInProgress), "only one of banner and revert is in progress")
	rule(s.Revert.Note == "" && (s.Revert.Discouraged() || s.Revert.Availability == status.RevertUnavailable), "the revert has no reason")
	for _, g := range s.Gates {
		calm := len(s.OpenProblems()) == 0 && s.Story.State == status.StoryWorking
		rule(calm && g.Verdict == "fail" && !g.Pending, "a gate fails although nothing is wrong")
		advice = append(advice, g.ToDo)
	}
	for _, command := range quotedCommand.FindAllString(strings.Join(advice, "\n"), -1) {
		rule(!strings.Contains(command, " "+s.Name), command+" lacks the migration's name")
	}
	return out
}

var (
	dashboard     = sync.OnceValues(web.New)
	quotedCommand = regexp.MustCompile("`migrator [^`]*`")
	markup        = regexp.MustCompile("<[^>]*>")
)

func rendered(t *testing.T, template string, data any) string {
	page, err := dashboard()
	var out bytes.Buffer
	if err == nil {
		err = page.Draw(&out, template, data)
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// disagreements renders every surface, and looks in each for the same sentences.
func disagreements(t *testing.T, s status.Status) (out []string) {
	plain := func(text string) string { return strings.ToLower(strings.ReplaceAll(text, "`", "")) }
	shows := func(surface, text string, sentences ...string) {
		text = plain(text)
		for _, want := range sentences {
			if !strings.Contains(text, plain(want)) {
				out = append(out, fmt.Sprintf("%s lacks %q", surface, want))
			}
		}
	}
	page := func(template string, data any) string {
		return html.UnescapeString(markup.ReplaceAllString(rendered(t, template, data), ""))
	}
	now := time.Now()
	label, _ := s.Label()
	overviewHTML := rendered(t, "page", web.NewView(&s, web.Recent{}, nil, now))
	overview, terminal := html.UnescapeString(markup.ReplaceAllString(overviewHTML, "")), s.Story.Headline+fmt.Sprint(summary.Lines(s))
	shows("the overview", overview, label, s.Story.Headline, "Revert: "+s.Revert.Label(), s.Revert.Note)
	shows("the list of clusters", fmt.Sprint(web.NewClusterListPage([]status.Status{s}, web.ClusterFilter{}, now).Waves[0].Rows), label, s.Story.Headline)
	shows("the terminal", terminal, "Revert "+s.Revert.Label(), s.Revert.Note)
	armed := strings.TrimPrefix(s.Armed, status.NothingArmed)
	shows("the overview", overview, armed)
	shows("the terminal", terminal, s.Armed)
	if words := strings.Fields(closedBanner(overviewHTML)); len(words) > 60 {
		out = append(out, fmt.Sprintf("the banner has %d words", len(words)))
	}
	shows("the overview", overview, s.Reminders()...)
	shows("the terminal", terminal, s.Reminders()...)
	for _, p := range lists.Filter(s.Problems, func(p status.Problem) bool { return p.Accepted }) {
		shows("the closed banner", closedBanner(overviewHTML), p.Headline)
		shows("the terminal", terminal, p.Headline)
	}
	if len(s.OpenProblems()) == 0 {
		return out
	}
	p := s.OpenProblems()[0]
	var actions []string
	for _, r := range s.Remedies {
		actions = append(actions, r.Action)
	}
	said := append([]string{label, armed, p.Headline, p.Cause}, actions...)
	shows("the gates page", page("checks-page", web.NewChecksPage(s, "/checks", "", facts.Fact[facts.Preflight]{}, nil, now)), said...)
	shows("the revert page", page("plan-page", web.NewRevertPage(s, cluster.Initial, nil, "", nil, now)), said...)
	shows("the plan page", page("plan-page", web.NewPlanPage(s, "/plan", nil, now)), said...)
	if p.Recovering {
		return out
	}
	said = nil
	for _, r := range s.Actions() {
		said = append(said, r.Action)
	}
	if s.Story.Problem != "" {
		shows("headline and next", s.Story.Headline+statusdoc.Of(s).Next, append(said, p.Headline)...)
		said = append(said, p.Cause)
		for _, c := range s.Commands() {
			said = append(said, c.CLI)
		}
	}
	for _, each := range s.Faults() {
		said = append(append(said, each.Headline), each.Diff...)
		shows("the overview", overviewHTML, `href="/manual/`+each.Manual+`"`)
	}
	shows("the overview", overview, said...)
	shows("the terminal", terminal, said...)
	if p.Severity == s.Severity {
		shows("the notification", fmt.Sprint(notify.AlertText(s)), append(actions, p.Headline, p.Cause)...)
	}
	return out
}

// closedBanner returns the banner's text without its details and its controls.
func closedBanner(overview string) string {
	_, text, _ := strings.Cut(overview, `aria-label="Status">`)
	text, _, _ = strings.Cut(text, `<div id="actions"`)
	text, _, _ = strings.Cut(text, "</summary>")
	return html.UnescapeString(markup.ReplaceAllString(text, ""))
}

// saveMoment writes the overview into MIGRATOR_MOMENTS, for a review by a reader.
func saveMoment(t *testing.T, r *fixture, after time.Duration) {
	if dir := os.Getenv("MIGRATOR_MOMENTS"); dir != "" {
		name := fmt.Sprintf("%s-%03.0f.html", strings.Join(strings.Split(t.Name(), "/")[1:], "-"), after.Seconds())
		page := rendered(t, "page", web.NewView(new(r.m.Status()), web.Recent{Curves: r.m.Series()}, nil, time.Now()))
		if err := os.WriteFile(filepath.Join(dir, name), []byte(page), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSurfaces_TheReadinessReportNamesTheSameOutage(t *testing.T) {
	for _, fault := range []string{"none", "quorum lost", "ZooKeeper down", "broker crashes", "controller crashes"} {
		synctest.Test(t, func(t *testing.T) {
			c := simcluster.New(simcluster.Options{Seed: 1})
			r := newFixture(t, c, simcluster.NewStore()).start()
			r.reachStage(stageNamed("finalize offered"))
			momentFaults()[fault](c, 3)
			time.Sleep(8 * time.Second)
			synctest.Wait()
			m, snapshot := c.Migration(), r.m.Facts()
			report := preflight.Of(dryrun.Seen{Snapshot: snapshot, Located: phases.Locate(snapshot, m.Inventory())}, m)
			report.Findings = nil // no gates were evaluated here
			got := readiness.Of([]readiness.Result{{Migration: m, Report: report}}, time.Now()).Clusters[0].Summary()
			if lead, _ := r.m.Status().Lead(); got != lead.Headline || (got == "") != (fault == "none") {
				t.Errorf("%s: the report says %q, and the status %q", fault, got, lead.Headline)
			}
		})
	}
}
