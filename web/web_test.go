package web

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
)

var update = flag.Bool("update", false, "rewrite the golden pages")

var now = time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)

func ptr[T any](v T) *T { return &v }

func before(d time.Duration) *time.Time { return ptr(now.Add(-d)) }

func suggested(name commands.Name, label string) commands.Command {
	return commands.Command{Name: name, Label: label, Possible: true, Suggested: true, Basis: "142"}
}

// asking is a migration in dual-write whose finalize waits for a person.
func asking() status.Status {
	return status.Status{
		Name: "payments", ClusterID: ptr("A43RsOKe"), Phase: ptr(cluster.DualWrite), PhaseComplete: true, RunStatus: status.NeedsApproval,
		Since: before(90 * time.Second), ETASeconds: ptr(30.0), Attempt: 1, Seq: 142, ObservedAt: before(2 * time.Second),
		CommandTable: commands.Table{suggested(commands.Approve, "Review the plan"), {Name: commands.Drill, Possible: true, Basis: "142"},
			{Name: commands.Override, On: "isr-full", Possible: true, Basis: "142-0a1b2c3d"},
			suggested(commands.FleetApprove, ""), suggested(commands.FleetPause, ""), {Name: commands.Revert, Possible: true, Basis: "142"}},
		Gates: []status.Gate{
			{Name: "isr-full", Kind: "availability", Verdict: "fail", Evidence: "scratch-0 has 2 of 3 replicas in its ISR", ToDo: "wait for broker 3", Since: before(time.Minute),
				Source: "Metadata", ObservedAt: before(2 * time.Second), Blocks: []string{"the plan finalize"}, Subjects: []string{"scratch-0"}},
			{Name: "parity", Kind: "safety", Verdict: "unknown", Evidence: "unknown: the scan has not resolved", ToDo: "wait", Source: "scan", Blocks: []string{"the plan finalize"}},
			{Name: "flag-on", Kind: "safety", Verdict: "pass", Evidence: "all have it", Since: before(time.Hour), ObservedAt: before(2 * time.Second), Source: "ApiVersions"}},
		Nodes: []status.Node{
			{ID: 1, Role: cluster.Broker, Host: "b1", Rack: "a", Mode: ptr(cluster.KRaft), WantedMode: ptr(cluster.KRaft), Registered: ptr(true), Lag: ptr(int64(0)), ISRFull: ptr(false), Running: ptr(true), LastRestart: before(time.Hour)},
			{ID: 3001, Role: cluster.Controller, Host: "c1", Leader: true, Unknown: "ApiVersions at c1:9093: i/o timeout"}},
		Soak:   &status.Soak{Phase: cluster.DualWrite, RequiredSeconds: 259200, ElapsedSeconds: 259200, RestartedBecause: ptr("parity: topic x differs")},
		Drill:  &status.Drill{Verdict: "pass", Runs: []facts.Drill{{Kind: "clean", Node: 3001, UnavailableMS: ptr(int64(812)), LeaderMS: ptr(int64(640)), NewLeader: ptr(int32(3002)), EpochBefore: ptr(int32(4)), EpochAfter: ptr(int32(5)), Passed: true}}},
		Revert: status.Revert{Availability: status.RevertAvailable, Possible: true, Why: "two rolls"},
		Epochs: &status.Epochs{ZooKeeper: 6, KRaft: ptr(5), Margin: ptr(2)},
		Canary: &facts.Felt{Sent: 100, Acked: 100, LongestStallMS: 310.5},
		Story: status.Story{Since: before(90 * time.Second),
			State: status.StoryYourTurn, Headline: "Ready to finalize the migration. This cannot be reverted.", Why: "the soak and the failover drills have passed", ToDo: "Review the plan, then confirm it with the name of the migration."},
		Plan: &status.Plan{Name: "finalize", Phase: cluster.Finalize, Digest: "9c1b", Approval: true, Steps: []status.StepView{{State: "planned",
			Step: plan.Step{ID: "roll-controller-3002", Kind: plan.Roll, Sentence: "restart controller 3002 in KRaft mode", Batch: []int32{3002}, Undo: "enable migration again", Expected: ptr(10.0),
				Diffs: []plan.Diff{{Node: 3002, Path: "/etc/kafka/controller.properties", Unified: "-zookeeper.metadata.migration.enable=true\n", Reasons: []plan.Reason{{Key: "zookeeper.metadata.migration.enable", Op: "remove", Reason: "with migration disabled finalizes the migration", Source: "manual"}}}}}}}},
	}
}

func rolling() status.Status {
	s := asking()
	s.Phase, s.PhaseComplete, s.RunStatus, s.Story.Headline = ptr(cluster.Load), false, status.Executing, "plan load: restart broker 1"
	s.Soak, s.Drill = nil, nil
	s.CommandTable = commands.Table{suggested(commands.Pause, "Pause at the next safe point")}
	s.Plan.Name, s.Plan.Phase, s.Plan.Running = "load", cluster.Load, true
	s.Story = status.Story{Since: s.Since, State: status.StoryWorking,
		Headline: "Restarting broker 1 (1 of 3).", ToDo: "nothing", Progress: &status.Progress{Of: 3, Unit: "brokers"}}
	s.Plan.Steps[0].State, s.Plan.Steps[0].Opened = "running", before(4*time.Second)
	s.Plan.Steps[0].Impact = []string{"single-0"}
	s.Plan.Steps[0].Warnings = []string{`broker 1's file was changed by somebody. Lost with it: "num.io.threads=<9>".`}
	s.Manual = []status.Errand{
		{Node: 1, Step: "roll-broker-1", Action: plan.Write, Path: "/etc/kafka/server.properties", File: "/api/v1/migrations/payments/files/c0ffee", SHA256: "c0ffee", Folder: "/srv/by-hand/1", Now: true,
			Do: "replace /etc/kafka/server.properties on b1", Seen: `the copy of its properties file differs from the planned file: "<key>" is missing`},
		{Node: 1, Step: "roll-broker-1", Action: plan.Start, Argv: []string{"systemctl", "start", "kafka"}, Folder: "/srv/by-hand/1", Do: "start broker 1 on b1"}}
	s.Plan.Steps[0].Actions = []status.Action{{ID: "stop-1", State: "done"}, {ID: "write-1", State: "failed", Error: "no space left"}}
	return s
}

func stuck() status.Status {
	s := rolling()
	s.Story = status.Story{Since: s.Since,
		State: status.StoryStopped, Headline: "The file of broker 1 could not be written.", Why: "no space left on <device>", ToDo: "free the disk, then retry", Problem: status.StepBlocked,
		Act: &status.Act{Verb: "retry", CLI: "migrator retry payments"}}
	s.Problems = []status.Problem{{ID: status.StepBlocked, Nodes: []int32{1}, Headline: s.Story.Headline, Cause: s.Story.Why, Action: s.Story.ToDo, Diff: []string{"+key=<b>"}},
		{ID: status.NodeDown, Severity: status.SeverityWarning, Headline: "Controller 3003 is down.", Action: "Check the quorum."}}
	s.RunStatus, s.Blocked = status.Blocked, &status.Reason{What: "write-1: no space left", ToDo: "free the disk, then `migrator retry`", At: now}
	s.ObservedAt, s.CommandTable = before(5*time.Minute), append(s.CommandTable, suggested(commands.Retry, "Retry"))
	s.Quorum = &quorum.Summary{Verdict: quorum.Degraded, Headline: "The quorum works without controller 3003.", Alive: 2, Needed: 2, Configured: 3, Weak: quorum.Layout{{Name: "rack <a>", Voters: 2}, {Name: "rack b", Voters: 1}}.Weak()}
	s.Window = &status.Window{Begun: *before(40 * time.Second), Seconds: ptr(40.0), Open: true, Text: "No active controller for 40s"}
	return s
}

func TestThePageOfEachFixtureIsTheGoldenOne(t *testing.T) {
	for name, s := range map[string]status.Status{"asking": asking(), "rolling": rolling(), "blocked-and-old": stuck(),
		"just-started": {Name: "payments", RunStatus: status.Observing, Story: status.Story{State: status.StoryLooking}}} {
		t.Run(name, func(t *testing.T) {
			got := draw(t, NewView(&s, Recent{}, nil, now))
			golden := filepath.Join("testdata", name+".html")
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
				t.Errorf("page (-want +got); read it, then run with -update:\n%s", diff)
			}
		})
	}
}

func draw(t *testing.T, v View) string {
	t.Helper()
	page, err := New()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := page.Whole(&out, v); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEachButtonShowsItsCommandLine(t *testing.T) {
	for name, row := range map[string]struct {
		command commands.Name
		line    string
	}{
		"pause":  {commands.Pause, "migrator pause payments"},
		"resume": {commands.Resume, "migrator resume payments"},
		"retry":  {commands.Retry, "migrator retry payments"},
	} {
		t.Run(name, func(t *testing.T) {
			s := asking()
			s.CommandTable = commands.Table{suggested(row.command, name)}
			if page := draw(t, NewView(&s, Recent{}, nil, now)); !strings.Contains(page, "<code>"+row.line+"</code><button") {
				t.Errorf("no button with %q", row.line)
			}
		})
	}
}
