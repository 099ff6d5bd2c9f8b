package timeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

var startTime = time.Date(2027, 1, 2, 2, 7, 0, 0, time.UTC)

// renderLines formats each event as a line with its user, text, outcome and reason.
func renderLines(events ...record.Event) []string {
	for i := range events {
		events[i].Seq = uint64(i + 1)
		if events[i].Actor == "" {
			events[i].Actor = serviceActor
		}
	}
	var out []string
	for _, a := range List(events) {
		out = append(out, strings.TrimSpace(fmt.Sprintf("%d %s %s [%s] %s | %s", a.Seq, a.Who, a.Text, a.End, a.Detail, a.Why)))
	}
	return out
}

func entryAt(seconds float64, kind record.Kind, b record.Body) record.Event {
	return record.Event{Time: startTime.Add(time.Duration(seconds * float64(time.Second))), Kind: kind, Body: b}
}

func approved(actor string) record.Event {
	two := int32(2)
	e := entryAt(0, record.KindApproved, record.Body{Approved: &record.Approved{Plan: plan.Plan{Phase: cluster.Load, Digest: "44d40b06ffff", Steps: []plan.Step{{
		ID: "roll-2", Kind: plan.Roll, Mode: cluster.KRaft, Done: []string{gates.ISRAsBefore}, Sentence: "restart broker 2", Batch: []int32{2}, Actions: []plan.Action{{ID: "stop-2", Kind: plan.Stop, Node: &two}, {ID: "start-2", Kind: plan.Start, Node: &two}}}}}}})
	e.Actor = actor
	return e
}

func intent(seconds float64, action string) record.Event {
	return entryAt(seconds, record.KindIntent, record.Body{Intent: &record.Intent{Step: "roll-2", Action: action}})
}

func outcome(seconds float64, action string, ok bool) record.Event {
	return entryAt(seconds, record.KindOutcome, record.Body{Outcome: &record.Outcome{Step: "roll-2", Action: action, OK: ok, Detail: "exit 1"}})
}

func TestStep_IsOneLineWithDurations(t *testing.T) {
	opened := entryAt(0, record.KindOpened, record.Body{Opened: &record.Opened{Step: "roll-2"}})
	stopped := []record.Event{approved("anna"), opened, intent(1, "stop-2"), outcome(3.1, "stop-2", true), intent(3.1, "start-2")}
	for name, row := range map[string]struct {
		then []record.Event
		want []string
	}{
		"in progress": {nil, []string{"2  restart broker 2 [running] stopped in 2.1 s |"}},
		"done": {[]record.Event{outcome(8, "start-2", true), entryAt(9.2, record.KindStepDone, record.Body{StepDone: &record.StepDone{Step: "roll-2"}})},
			[]string{"2  restarted broker 2 in KRaft mode [done] stopped in 2.1 s, started in 4.9 s, healthy after 1.2 s |"}},
		"an override is no recovery": {[]record.Event{outcome(8, "start-2", true),
			entryAt(9.2, record.KindStepDone, record.Body{StepDone: &record.StepDone{Step: "roll-2", Verdicts: []record.Seen{{Gate: gates.ISRAsBefore, Overridden: true}}}})},
			[]string{"2  restarted broker 2 in KRaft mode [warning] stopped in 2.1 s, started in 4.9 s | continued with an override of isr-as-before"}},
		"retry after a failure starts a new line": {[]record.Event{outcome(4, "start-2", false),
			entryAt(5, record.KindBlocked, record.Body{Blocked: &record.Blocked{Step: "roll-2", What: "start-2: exit 1", Why: "No space left\x1b[2J on device"}}),
			entryAt(60, record.KindRetried, record.Body{Retried: &record.Retried{}}), intent(60, "start-2")},
			[]string{"2  could not restart broker 2 [failed] stopped in 2.1 s | No space left [2J on device", "8  retried the step []  |", "9  restart broker 2 [running]  |"}},
	} {
		t.Run(name, func(t *testing.T) {
			want := append([]string{`1 anna approved the plan load (digest 44d40b06) []  |`}, row.want...)
			if diff := cmp.Diff(want, renderLines(append(stopped, row.then...)...)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// A week-long soak writes hundreds of entries, but only the four transitions are of interest.
func TestList_ReportsOnlySoakTransitions(t *testing.T) {
	clock := func(elapsed time.Duration, why string) record.Event {
		c := record.SoakClock{Elapsed: elapsed, PausedBecause: why, PausedBy: gates.Reason{Summary: why}}
		return entryAt(elapsed.Seconds(), record.KindSoakClock, record.Body{SoakClock: &c})
	}
	day := 24 * time.Hour
	got := renderLines(entryAt(0, record.KindSoak, record.Body{Soak: &record.Soak{Required: day}}), clock(time.Hour, ""), clock(2*time.Hour, ""),
		clock(3*time.Hour, "ZooKeeper is unreachable"), clock(3*time.Hour, "ZooKeeper is unreachable"), clock(4*time.Hour, ""),
		entryAt(day.Seconds(), record.KindSoak, record.Body{Soak: &record.Soak{Required: day, Elapsed: day}}))
	want := []string{"1  started a soak of 24 h []  |", "4  the soak clock stopped []  | ZooKeeper is unreachable", "6  the soak clock resumed []  |", "7  completed a soak of 24 h [done]  |"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestList_ReportsEachResetOfTheSoakOnce(t *testing.T) {
	soak := func(elapsed time.Duration, epoch int32) record.Event {
		s := record.Soak{Required: time.Hour, Elapsed: elapsed, HasLeader: true, LeaderEpoch: epoch, RestartedBecause: "parity"}
		return entryAt(0, record.KindSoak, record.Body{Soak: &s})
	}
	counted := entryAt(0, record.KindSoakClock, record.Body{SoakClock: &record.SoakClock{Elapsed: time.Minute}})
	got := renderLines(soak(0, 1), soak(0, 2), soak(time.Second, 3), soak(0, 3), counted, soak(0, 3))
	if diff := cmp.Diff([]string{"1", "4", "6"}, lists.Map(got, func(line string) string { return line[:1] })); diff != "" {
		t.Errorf("the entries with a reset (-want +got):\n%s", diff)
	}
}

func TestList_StartsASoakOnce(t *testing.T) {
	soak := func(s record.Soak) record.Event { return entryAt(0, record.KindSoak, record.Body{Soak: &s}) }
	drillInLoad := soak(record.Soak{})
	for heldFor, rows := range map[float64]int{1: 1, 3600: 2} { // only a long wait for the gates is shown
		got := renderLines(drillInLoad, soak(record.Soak{Required: time.Hour}), soak(record.Soak{Required: time.Hour, HasLeader: true, PausedBecause: "1 of 2 polls"}),
			entryAt(heldFor, record.KindSoakClock, record.Body{SoakClock: &record.SoakClock{}}))
		if len(got) != rows || !strings.HasPrefix(got[0], "2  started a soak") {
			t.Errorf("held for %v s: %q", heldFor, got)
		}
	}
}

func TestList_DescribesAcceptedRisks(t *testing.T) {
	partitions := []string{"a-0", "a-1", "a-2", "a-3", "a-4", "a-5"}
	for want, a := range map[string]record.Accepted{
		"overrode a gate for a-0, a-1, a-2, a-3 and 2 more: Some partitions are still under-replicated.": {Gate: gates.ISRFull, Subjects: partitions, Reason: "old data"},
		"accepted as lost: broker 2": {Gate: gates.NoOtherDown, Subjects: append([]string{"broker 2"}, partitions...), Lost: []int32{2}, Reason: "old data"},
	} {
		if got := renderLines(entryAt(0, record.KindAccepted, record.Body{Accepted: &a})); got[0] != "1  "+want+" []  | old data" {
			t.Errorf("%q, want %q", got[0], want)
		}
	}
}

// An unhandled kind would be missing from the dashboard. Canary statistics are shown elsewhere, and
// an outcome is part of its intent's line.
func TestList_HandlesEveryKind(t *testing.T) {
	all := record.Body{Bound: &record.Bound{}, Moved: &record.Moved{}, Approved: &record.Approved{}, Opened: &record.Opened{}, Intent: &record.Intent{}, Outcome: &record.Outcome{}, StepDone: &record.StepDone{},
		Condition: &record.Condition{}, Listed: new(int32(4)), Plan: &record.PlanRef{}, Blocked: &record.Blocked{}, Retried: &record.Retried{}, Accepted: &record.Accepted{}, Relisted: &record.Relisted{}, Returned: &record.Returned{}, Soak: &record.Soak{Required: time.Hour}, SoakClock: &record.SoakClock{PausedBecause: "x"}, Drill: &facts.Drill{}, Rehearsed: &gates.Rehearsal{}, Agreed: &record.Agreed{}, Lapsed: &record.Lapsed{},
		Scheduled: &record.Scheduled{}, Unscheduled: &record.Unscheduled{}, Repair: &record.Repair{}, OverrideEnded: &record.OverrideEnded{}, Edits: []record.Edit{{}}}
	for _, kind := range record.Kinds() {
		lines := renderLines(entryAt(0, kind, all))
		if quiet := kind == record.KindCanary || kind == record.KindTraffic || kind == record.KindWatched || kind == record.KindOutcome; quiet != (len(lines) == 0) {
			t.Errorf("%s: %q", kind, lines)
		}
	}
}

func TestStep_NamesAnUncleanShutdown(t *testing.T) {
	stop := outcome(3, "stop-2", true)
	stop.Body.Outcome.Unclean = true
	if got := renderLines(approved("anna"), intent(1, "stop-2"), stop); !strings.Contains(got[1], "unclean shutdown") {
		t.Errorf("the history is %q", got)
	}
}

func TestRows_FoldOnlyTheUneventfulStepsOfOneRollingRestart(t *testing.T) {
	var events []record.Event
	for _, mode := range []cluster.Mode{cluster.ZKMigrating, cluster.KRaft} {
		var p plan.Plan
		var steps []record.Event
		for id := range int32(4) {
			step := plan.Step{ID: fmt.Sprint("roll-", id), Kind: plan.Roll, Mode: mode, Batch: []int32{id}, Done: []string{gates.ISRAsBefore}}
			p.Steps = append(p.Steps, step)
			steps = append(steps, entryAt(0, record.KindStepDone, record.Body{StepDone: &record.StepDone{Step: step.ID, Verdicts: []record.Seen{{Overridden: id == 1 && mode == cluster.KRaft}}}}))
		}
		events = append(append(events, entryAt(0, record.KindApproved, record.Body{Approved: &record.Approved{Plan: p}})), steps...)
	}
	for i := range events {
		events[i].Seq = uint64(i + 1)
	}
	var got []string
	for _, row := range Rows(List(events)) {
		if row.End != Said {
			got = append(got, fmt.Sprint(row.Text, " ", len(row.Parts)))
		}
	}
	if diff := cmp.Diff([]string{"restarted 4 brokers in migration mode 4", "restarted broker 1 in KRaft mode 0", "restarted 3 brokers in KRaft mode 3"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestList_ReportsTheEndOfAnOverriddenStop(t *testing.T) {
	entry := func(ended bool) record.Event {
		incident := traffic.Incident{Application: traffic.Application{Kind: traffic.Group, Name: "billing"}, Dismissed: true, Ended: ended}
		return entryAt(0, record.KindTraffic, record.Body{Traffic: &record.Traffic{Summary: traffic.Summary{Incidents: []traffic.Incident{incident}}}})
	}
	if got := renderLines(entry(false), entry(false), entry(true), entry(true)); len(got) != 1 || !strings.HasPrefix(got[0], "3  group billing continued") {
		t.Errorf("the history is %q", got)
	}
}

func TestList_ABlockOfTheClusterDoesNotFailTheStep(t *testing.T) {
	got := renderLines(approved("ann"), entryAt(0, record.KindOpened, record.Body{Opened: &record.Opened{Step: "roll-2"}}),
		entryAt(1, record.KindBlocked, record.Body{Blocked: &record.Blocked{Gate: "inventory", What: "broker 12 is not listed"}}),
		entryAt(2, record.KindStepDone, record.Body{StepDone: &record.StepDone{Step: "roll-2"}}))
	if len(got) != 3 || !strings.Contains(got[1], "restarted broker 2") || !strings.Contains(got[2], "was blocked") {
		t.Errorf("%q", got)
	}
}
