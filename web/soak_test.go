package web

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/history/timeline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// soakCurves returns one hour in dual-write, with a failover at minute 30, one sample above the
// limit, and ten minutes of service downtime.
func soakCurves() series.Curves {
	var r series.Recorder
	begin := now.Add(-time.Hour)
	for m := range 60 {
		s := series.Sample{At: begin.Add(time.Duration(m) * time.Minute), Values: series.Values{series.Write: 4, series.Behind: 2, series.OutOfSync: 0, series.SoakStopped: 0, series.Differences: 0}}
		switch {
		case m == 30:
			s.Values[series.Write], s.Values[series.SoakStopped] = 16_500, 1
			s.Marks = []series.Mark{{At: s.At, Kind: series.Drill, Node: ptr(int32(3001))}}
		case m > 40 && m < 50:
			continue
		case m == 50:
			s.Marks = []series.Mark{{At: s.At, Kind: series.Started}, {At: s.At, Kind: series.Restart, Node: ptr(int32(1))}, {At: s.At, Kind: series.Restart, Node: ptr(int32(2))}}
		}
		r.See(s)
	}
	return r.Curves(series.Values{series.Write: 15_000, series.MetadataWrite: 15_000, series.Behind: 1000})
}

func statusWithDrills() status.Status {
	s := asking()
	s.Drill.Runs = append([]facts.Drill{{Kind: "clean", Node: 2, At: now.Add(-2 * time.Hour), Baseline: true, UnavailableMS: ptr(int64(6200))}}, s.Drill.Runs...)
	s.Drill.Verdict = "fail"
	s.Drill.Runs = append(s.Drill.Runs, facts.Drill{Kind: "crash", Node: 3002, Why: "no metadata write was accepted within 15s of the <command>"})
	return s
}

// The page must not state a maximum outage if a drill never completed.
func TestFailover_ComparesOnlyIfAllDrillsCompleted(t *testing.T) {
	s := statusWithDrills()
	if c := NewTimelinePage(s, "/timeline", soakCurves(), nil, TimeRange{}, now).Failover.Compare; c != "" {
		t.Errorf("unexpected comparison with an incomplete drill: %q", c)
	}
	s.Drill.Runs = s.Drill.Runs[:2]
	const want = "Metadata writes were unavailable for at most 812 ms. Before the migration, a ZooKeeper-mode failover took 6.2 s."
	if c := NewTimelinePage(s, "/timeline", soakCurves(), nil, TimeRange{}, now).Failover.Compare; c != want {
		t.Errorf("%q, want %q", c, want)
	}
}

func renderSoakPage(t *testing.T, s status.Status, c series.Curves) string {
	t.Helper()
	page, err := New()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := page.Draw(&out, "timeline-page", NewTimelinePage(s, "/timeline", c, nil, TimeRange{}, now)); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestTimeline_MatchesGoldenFiles(t *testing.T) {
	var none series.Recorder
	for name, got := range map[string]string{
		"timeline":       renderSoakPage(t, statusWithDrills(), soakCurves()),
		"timeline-empty": renderSoakPage(t, status.Status{Name: "payments"}, none.Curves(nil)),
	} {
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
			t.Errorf("%s (-want +got); review the diff, then run with -update:\n%s", name, diff)
		}
	}
}

func TestChart_ShowsGapForMissingSamples(t *testing.T) {
	c := soakCurves()
	d := NewTimelinePage(statusWithDrills(), "/timeline", c, nil, TimeRange{}, now).Charts[0].Curve
	if n := strings.Count(d, "M"); n != 2 {
		t.Errorf("%d line segments for an hour with one gap: %s", n, d)
	}
	// The sample at minute 40 stays valid briefly, and the next segment starts at minute 50.
	if a := newAxis(c.Between(time.Time{}, time.Time{}), nil, ""); !strings.Contains(d, "M"+formatDecimal(1000*a.scale.Position(now.Add(-10*time.Minute)))+" ") {
		t.Errorf("no line segment starts at the service restart: %s", d)
	}
}

// The service's Content-Security-Policy forbids both.
func TestTimeline_HasNoInlineStyleOrScript(t *testing.T) {
	page := renderSoakPage(t, statusWithDrills(), soakCurves())
	if found := regexp.MustCompile(`style=|<style|<script>| on[a-z]+=`).FindString(page); found != "" {
		t.Errorf("the page has %q", found)
	}
}

func TestChart_SummaryComparesWithLimit(t *testing.T) {
	p := NewTimelinePage(statusWithDrills(), "/timeline", soakCurves(), nil, TimeRange{}, now)
	for i, want := range []string{
		"✗ Exceeded the limit of 15 s: 16.5 s, at 2027-01-02 02:34:05.",
		"✓ Maximum 2 records, at 2027-01-02 02:04:05. The limit is 1000 records.",
		"✓ None in this time range.",
		"! First paused at 2027-01-02 02:34:05.",
	} {
		if got := p.Charts[i].Sign + " " + p.Charts[i].Summary; got != want {
			t.Errorf("%s: %q, want %q", p.Charts[i].Title, got, want)
		}
	}
}

func TestTimeline_GivesARollingRestartRoomBesideALongSoak(t *testing.T) {
	var r series.Recorder
	roll, soak := now.Add(-73*time.Hour), now.Add(-72*time.Hour-36*time.Minute)
	for minute := range 24 {
		at := roll.Add(time.Duration(minute) * time.Minute)
		r.See(series.Sample{At: at, Plan: "hybrid", Values: series.Values{series.Write: 5}, Marks: []series.Mark{{At: at, Kind: series.Restart}}})
	}
	r.See(series.Sample{At: now, Plan: "dual-write", Values: series.Values{series.Write: 5}})
	axis := NewTimelinePage(asking(), "/timeline", r.Curves(nil), []timeline.Event{{At: roll, Plan: "hybrid"}, {At: soak, Plan: "dual-write"}}, TimeRange{}, now).Axis
	if len(axis.Bands) != 2 || len(axis.Marks) != 24 || axis.scale.Position(soak) < 0.4 {
		t.Errorf("bands %v, marks %v", axis.Bands, axis.Marks)
	}
}

func TestChecksPage_OffersAComparisonOnlyDuringDualWrite(t *testing.T) {
	for phase, want := range map[cluster.Phase]bool{cluster.Initial: false, cluster.Load: false, cluster.Hybrid: true, cluster.Finalize: false} {
		page := renderPage(t, "checks-page",
			NewChecksPage(status.Status{Name: "payments", Phase: &phase}, "/checks", "", facts.Fact[facts.Preflight]{}, nil, now))
		if strings.Contains(page, `id="compare"`) != want {
			t.Errorf("in %s, want %t", phase, want)
		}
	}
}
