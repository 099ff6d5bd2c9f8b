package notify

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/phases/record"
)

var pagerDuty = config.Receiver{Name: "pd", Kind: config.PagerDuty}

// with is a status that has these conditions, the most severe first.
func with(ids ...status.ConditionID) status.Status {
	return newStatus(status.StoryWorking, func(s *status.Status) {
		s.Severity = status.SeverityNone
		for _, id := range ids {
			s.Severity = ids[0].Severity()
			s.Problems = append(s.Problems, status.Problem{ID: id, Severity: id.Severity(), Raised: true,
				Headline: string(id), Cause: "a cause", Action: "An action."})
		}
	})
}

func changed(s status.Status, change func(*status.Status)) status.Status {
	change(&s)
	return s
}

func unobserved(s *status.Status) { s.ObservedAt = nil }

func blockedAt(when time.Time) func(*status.Status) {
	return func(s *status.Status) { s.Story.State, s.Blocked = status.StoryStopped, &status.Reason{At: when} }
}

// timeline feeds a ledger one status per second and records what the receivers get.
type timeline struct {
	t      *testing.T
	teller *Notifier
	ledger *ledger
	now    time.Time
	fail   map[string]error // by receiver
	got    map[string][]string
	ids    []string
}

func newTimeline(t *testing.T, dir string, receivers ...config.Receiver) *timeline {
	teller := New(config.Migration{Name: "payments", Notify: config.Notify{Receivers: receivers}}, dir, slog.New(slog.DiscardHandler))
	return &timeline{t: t, teller: teller, ledger: teller.loadLedger(), now: noon, fail: map[string]error{}, got: map[string][]string{}}
}

func (tl *timeline) play(s status.Status, d time.Duration) *timeline {
	for end := tl.now.Add(d); tl.now.Before(end); tl.now = tl.now.Add(time.Second) {
		tl.ledger.observe(s, tl.now)
		for _, r := range tl.teller.notify.Receivers {
			for _, d := range tl.ledger.due(r, tl.now) {
				d.begin(tl.now)
				if err := tl.fail[r.Name]; err != nil {
					tl.ledger.recordResult(d, nil, err, tl.now)
					continue
				}
				m := newMessage(d.entry, s, "", tl.now)
				tl.got[r.Name] = append(tl.got[r.Name], fmt.Sprintf("%s %s %s", tl.now.Sub(noon), m.Kind, m.Headline))
				if slices.Contains(tl.ids, r.Name+m.ID) {
					tl.t.Errorf("message %s reuses an id", m.Headline)
				}
				tl.ids = append(tl.ids, r.Name+m.ID)
				tl.ledger.recordResult(d, d.to, nil, tl.now)
			}
		}
	}
	return tl
}

func (tl *timeline) restart() *timeline {
	tl.teller.saveLedger(tl.ledger)
	tl.ledger = tl.teller.loadLedger()
	return tl
}

func (tl *timeline) want(r config.Receiver, want ...string) {
	tl.t.Helper()
	if got := tl.got[r.Name]; !slices.Equal(got, want) {
		tl.t.Errorf("%s got\n  %s\nwant\n  %s", r.Name, strings.Join(got, "\n  "), strings.Join(want, "\n  "))
	}
}

func TestAlerts_Lifecycle(t *testing.T) {
	const s, m = time.Second, time.Minute
	healthy, quorum, down := with(), with(status.QuorumUnavailable), with(status.NodeDown)
	for name, tt := range map[string]struct {
		play func(*timeline)
		want []string
	}{
		"critical is sent at once and resolved": {
			func(tl *timeline) { tl.play(quorum, 10*m).play(healthy, 10*m) },
			[]string{"0s critical quorum-unavailable", "10m15s resolved Resolved: quorum-unavailable"}},
		"flapping is one alert": {
			func(tl *timeline) { tl.play(quorum, m).play(healthy, 10*s).play(quorum, 50*s).play(healthy, m) },
			[]string{"0s critical quorum-unavailable", "2m15s resolved Resolved: quorum-unavailable"}},
		"an outage right after a resolution is sent at once": {
			func(tl *timeline) { tl.play(quorum, 10*s).play(healthy, 20*s).play(quorum, m) },
			[]string{"0s critical quorum-unavailable", "25s resolved Resolved: quorum-unavailable", "30s critical quorum-unavailable"}},
		"conditions that follow each other are one update": {
			func(tl *timeline) {
				tl.play(with(status.UnderMinISR, status.NodeDown), 5*s).play(with(status.PartitionsOffline, status.UnderMinISR), 5*s)
				tl.play(with(status.PartitionsOffline, status.UnderMinISR, status.CanaryCannotWrite, status.NodeDown), time.Hour)
			},
			[]string{"0s critical under-min-isr", "1m0s critical partitions-offline"}},
		"an old alert does not hide new outages": {
			func(tl *timeline) {
				alarm, both := with(status.SafetyAlarm), with(status.QuorumUnavailable, status.SafetyAlarm)
				tl.play(alarm, 10*m).play(both, 10*m).play(alarm, 10*m).play(both, 10*m)
			},
			[]string{"0s critical safety-alarm", "10m0s critical quorum-unavailable", "30m0s critical quorum-unavailable"}},
		"a short warning is not sent": {
			func(tl *timeline) { tl.play(down, 110*s).play(healthy, 10*m) }, nil},
		"a lasting warning is sent and resolved": {
			func(tl *timeline) { tl.play(down, 10*m).play(healthy, 10*m) },
			[]string{"2m0s warning node-down", "10m15s resolved Resolved: node-down"}},
		"a warning that escalates stays open": {
			func(tl *timeline) { tl.play(down, 3*m).play(quorum, 3*m).play(down, 3*m).play(healthy, m) },
			[]string{"2m0s warning node-down", "3m0s critical quorum-unavailable", "6m15s resolved Resolved: quorum-unavailable", "9m15s resolved Resolved: node-down"}},
		"recovery passes through a warning silently": {
			func(tl *timeline) {
				tl.play(with(status.QuorumUnavailable, status.NodeDown), 10*m).play(down, m).play(healthy, 10*m)
			},
			[]string{"0s critical quorum-unavailable", "10m15s resolved Resolved: quorum-unavailable"}},
		"a broken migration is sent without a poll": {
			func(tl *timeline) { tl.play(changed(with(status.MigrationBroken), unobserved), time.Hour) },
			[]string{"0s critical migration-broken"}},
		"a restart neither repeats nor resolves an outage": {
			func(tl *timeline) {
				tl.play(quorum, m).restart().play(changed(healthy, unobserved), 10*m).play(healthy, 30*s).play(quorum, 10*m)
			},
			[]string{"0s critical quorum-unavailable"}},
		"an outage that ended while the service was down is resolved": {
			func(tl *timeline) { tl.play(quorum, m).restart().play(healthy, 10*m).restart().play(healthy, 10*m) },
			[]string{"0s critical quorum-unavailable", "2m0s resolved Resolved: quorum-unavailable"}},
	} {
		t.Run(name, func(t *testing.T) {
			tl := newTimeline(t, t.TempDir(), hook, pagerDuty)
			tt.play(tl)
			tl.want(hook, tt.want...)
			tl.want(pagerDuty, tt.want...)
		})
	}
}

func TestAlerts_ResolveOnlyWhereTheAlertMayHaveArrived(t *testing.T) {
	late := config.Receiver{Name: "late", Kind: config.Webhook}
	tl := newTimeline(t, t.TempDir(), hook, late, pagerDuty)
	tl.fail[late.Name], tl.fail[pagerDuty.Name] = os.ErrDeadlineExceeded, os.ErrDeadlineExceeded
	tl.play(with(status.QuorumUnavailable), time.Minute)
	clear(tl.fail)
	tl.play(with(), time.Hour)
	tl.want(hook, "0s critical quorum-unavailable", "1m15s resolved Resolved: quorum-unavailable")
	tl.want(late)
	tl.want(pagerDuty, "1m15s resolved Resolved: quorum-unavailable")
	if len(tl.ledger.entries) != 0 {
		t.Errorf("%d entries are left", len(tl.ledger.entries))
	}
}

func TestAlerts_OutlastAReceiverOutage(t *testing.T) {
	tl := newTimeline(t, t.TempDir(), hook)
	for _, s := range []status.Status{with(status.QuorumUnavailable), with()} {
		tl.fail[hook.Name] = os.ErrDeadlineExceeded
		tl.play(s, 3*time.Hour).restart()
		clear(tl.fail)
		tl.play(s, time.Hour)
	}
	tl.want(hook, "3h0m0s critical quorum-unavailable", "7h0m0s resolved Resolved: quorum-unavailable")
}

func TestAlerts_OutageHoldsBackItsSideEffects(t *testing.T) {
	sideEffects := func(s *status.Status) {
		s.Story.State, s.Story.CauseID = status.StoryYourTurn, "node-down"
		withSoakReset("no-restarts: broker 1", 0)(s)
	}
	tl := newTimeline(t, t.TempDir(), hook)
	tl.play(changed(with(status.QuorumUnavailable), sideEffects), 10*time.Minute).play(changed(with(), sideEffects), 5*time.Second).play(with(), time.Minute)
	tl.want(hook, "0s critical quorum-unavailable", "10m0s soak-restarted "+soakResetHeadline, "10m15s resolved Resolved: quorum-unavailable")
}

func TestAlerts_OutageHoldsBackAnOfferedPlan(t *testing.T) {
	offered := func(s *status.Status) { s.Story.State = status.StoryYourTurn; withOfferedPlan("load")(s) }
	tl := newTimeline(t, t.TempDir(), hook)
	tl.play(changed(with(status.QuorumUnavailable), offered), time.Minute).play(changed(with(), offered), time.Minute)
	tl.want(hook, "0s critical quorum-unavailable", "1m9s your-turn A headline.", "1m15s resolved Resolved: quorum-unavailable")
}

func TestBlockedPlan_IsAnIncidentInPagerDuty(t *testing.T) {
	tl := newTimeline(t, t.TempDir(), hook, pagerDuty)
	tl.play(newStatus(status.StoryYourTurn, withOfferedPlan("load")), time.Minute)
	tl.play(changed(with(), blockedAt(noon)), time.Minute).play(with(), 5*time.Second)
	tl.play(changed(with(), blockedAt(noon.Add(time.Hour))), 55*time.Second).play(with(), time.Minute)
	tl.want(hook, "10s your-turn A headline.", "1m0s stopped A headline.", "2m5s stopped A headline.")
	tl.want(pagerDuty, "1m0s stopped A headline.", "2m5s stopped A headline.", "3m15s resolved Resolved: A headline.")
}

func TestBlockedPlan_DoesNotPageTwiceInAnOutage(t *testing.T) {
	tl := newTimeline(t, t.TempDir(), pagerDuty)
	tl.play(changed(with(status.QuorumUnavailable), blockedAt(noon)), time.Minute).play(changed(with(), blockedAt(noon)), time.Minute)
	tl.want(pagerDuty, "0s critical quorum-unavailable", "1m0s stopped A headline.", "1m15s resolved Resolved: quorum-unavailable")
}

func TestApprovalPending_ReplacesTheForwardPlan(t *testing.T) {
	pending := func(by time.Time) status.Status {
		return newStatus(status.StoryYourTurn, func(s *status.Status) {
			withOfferedPlan("finalize")(s)
			s.Approvals = &status.Approvals{Plan: "back-to-initial", Phase: "initial", Revert: true, Digest: "abc", Given: []status.Approval{{By: "ann", At: by}}}
		})
	}
	tl := newTimeline(t, t.TempDir(), hook, pagerDuty)
	tl.play(pending(noon), time.Hour).play(pending(noon.Add(time.Hour)), time.Hour)
	n := approvalEvent(pending(noon))
	if !strings.HasPrefix(n.headline, "The revert to ") || !strings.Contains(n.reason, "ann") || !strings.Contains(n.action, "migrator revert payments") {
		t.Errorf("the message does not describe the revert: %+v", n)
	}
	tl.want(hook, "0s approval-pending "+n.headline, "1h0m0s approval-pending "+n.headline)
	tl.want(pagerDuty)
}

func TestYourTurn_DoesNotDependOnWording(t *testing.T) {
	tl := newTimeline(t, t.TempDir(), hook)
	tl.play(newStatus(status.StoryYourTurn, nil), time.Minute).play(newStatus(status.StoryYourTurn, func(s *status.Status) { s.Story.Headline = "Reworded." }), time.Hour)
	tl.want(hook, "10s your-turn A headline.")
}

func TestStateFile_LoadsTheEarlierFormat(t *testing.T) {
	const old = `[{"kind":"stopped","cause":"2026-11-30T12:00:00Z","since":"2026-11-30T12:00:01Z","told":["pager","team"]}]`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "told-payments.json"), []byte(old), 0o600); err != nil {
		t.Fatal(err)
	}
	team := config.Receiver{Name: "team", Kind: config.Mail, To: []string{"a@example.org", "b@example.org"}}
	tl := newTimeline(t, dir, hook, team, pagerDuty)
	tl.now = noon.Add(time.Minute)
	tl.play(changed(with(), blockedAt(noon)), time.Hour)
	tl.want(hook)
	tl.want(team, "1m0s stopped A headline.") // the file does not say which addresses it has reached
	tl.want(pagerDuty, "1m0s stopped A headline.")
}

func TestStateFile_ForgetsRemovedReceivers(t *testing.T) {
	dir := t.TempDir()
	newTimeline(t, dir, pagerDuty).play(with(status.QuorumUnavailable), time.Minute).restart()
	if tl := newTimeline(t, dir, hook).play(with(), time.Hour); len(tl.ledger.entries) != 0 {
		t.Errorf("%d entries are left", len(tl.ledger.entries))
	}
}

func TestMessage_DescribesTheOutage(t *testing.T) {
	s, l := with(status.QuorumUnavailable, status.NodeDown), &ledger{}
	l.observe(s, noon)
	d := l.due(hook, noon)[0]
	d.begin(noon)
	m := newMessage(d.entry, s, "https://example.org/migrator", noon)
	const want = "payments  Critical\nquorum-unavailable\nreason: a cause\naction: An action.\nwarning: node-down\nnow: A headline.\ndashboard: https://example.org/migrator/?name=payments\n"
	if m.text() != want || m.subject() != "payments: Critical: quorum-unavailable" {
		t.Errorf("subject %q, text\n%s", m.subject(), m.text())
	}
	d.entry.Ended = noon.Add(time.Minute)
	for m, want := range map[*Message]string{
		&m: `"severity":"critical","conditions":[{"id":"quorum-unavailable",`,
		new(newMessage(d.entry, with(), "", noon)): `"severity":"none","conditions":[],"resolves":"critical"`,
	} {
		if data, err := json.Marshal(m); err != nil || !strings.Contains(string(data), want) {
			t.Errorf("no %s in %s (%v)", want, data, err)
		}
	}
}

func TestClusterPage(t *testing.T) {
	for base, want := range map[string]string{
		"https://example.org":              "https://example.org/?name=payments",
		"https://example.org/":             "https://example.org/?name=payments",
		"https://example.org/ops/migrator": "https://example.org/ops/migrator/?name=payments",
		"https://example.org/a%2Fb/?t=1#x": "https://example.org/a%2Fb/?t=1&name=payments#x",
		"https://example.org/?name=other":  "https://example.org/?name=other",
	} {
		if got := clusterPage(base, "payments"); got != want {
			t.Errorf("%s: got %s, want %s", base, got, want)
		}
	}
}

func TestAlert_ClaimsNoRecoveryForAnAcceptedProblem(t *testing.T) {
	for until, want := range map[time.Duration]string{time.Minute: "resolved No longer tracked: Two are down.", -time.Hour: "resolved Resolved: "} {
		after := with()
		after.Incidents = []record.Condition{{ID: string(status.BrokersUnavailable), Headline: "Two are down.", Waived: true, Until: noon.Add(until)}}
		got := newTimeline(t, t.TempDir(), pagerDuty).play(with(status.BrokersUnavailable), time.Minute).play(after, time.Minute).got["pd"]
		if len(got) != 2 || !strings.Contains(got[1], want) {
			t.Errorf("accepted %s after the alert began: got %q, want %q", until, got, want)
		}
	}
}
