package browser

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/demo"
)

func statusOf(d *demo.Demo, name string) status.Status {
	m, _ := d.Service.Machine(name)
	return m.Status()
}

func awaitClusters(t *testing.T, d *demo.Demo, names []string, reached func(status.Status) bool) {
	t.Helper()
	limit := time.After(8 * time.Minute)
	for _, name := range names {
		for !reached(statusOf(d, name)) {
			select {
			case <-time.After(100 * time.Millisecond):
			case <-limit:
				t.Fatalf("%s: %s", name, statusOf(d, name).Detail)
			}
		}
	}
}

func offers(plan string) func(status.Status) bool {
	return func(s status.Status) bool {
		return s.RunStatus == status.NeedsApproval && s.Story.Problem == "" && s.Plan.Name == plan
	}
}

// Three plans in three waves are nine approvals, whatever the number of clusters.
func TestFleet_ReachesDualWriteInWavesAndPausesWithOneClick(t *testing.T) {
	clusters := 4
	if isNightly() {
		clusters = 100
	}
	d, url := serveDemo(t, demo.Options{Scenario: demo.Waves, Clusters: clusters, Speed: 20})
	tab, all := browse(t, 1440, 900), d.Service.Names()
	for _, plan := range []string{"initial", "load", "hybrid"} {
		awaitClusters(t, d, all, offers(plan))
		do(t, tab, chromedp.Navigate(url+"/all"))
		for _, wave := range []int{3, 2, 1} {
			submit(t, tab, fmt.Sprint("#review-", wave))
			if groups := evalJS[int](t, tab, `document.querySelectorAll(".group").length`); groups != 1 {
				t.Fatalf("%s in wave %d has %d groups", plan, wave, groups)
			}
			submitToFleet(t, tab, "#approve .primary")
		}
		if plan != "load" {
			continue
		}
		submitToFleet(t, tab, "#pause-all button")
		if i := slices.IndexFunc(all, func(name string) bool { return statusOf(d, name).Pause == nil }); i >= 0 {
			t.Fatalf("%s is not paused", all[i])
		}
		awaitClusters(t, d, all, func(s status.Status) bool { return s.RunStatus == status.Paused })
		submitToFleet(t, tab, "#resume-all button")
	}
	awaitClusters(t, d, all, func(s status.Status) bool { return *s.Phase == cluster.DualWrite })
	do(t, tab, chromedp.Navigate(url+"/all?search=demo-003"))
	if rows := evalJS[int](t, tab, `document.querySelectorAll("main tbody tr").length`); rows != 1 {
		t.Errorf("the search shows %d clusters", rows)
	}
}

func submitToFleet(t *testing.T, tab context.Context, button string) {
	t.Helper()
	if submit(t, tab, button); evalJS[bool](t, tab, `location.pathname !== "/all" || !document.querySelector("#results:not([open])")`) {
		t.Fatal(evalJS[string](t, tab, `document.body.innerText`))
	}
}

func TestPlan_AStartTimeIsInUTCAndChangesTheButton(t *testing.T) {
	t.Parallel()
	d, url := serveDemo(t, demo.Options{Clusters: 1, Speed: 20})
	awaitClusters(t, d, d.Service.Names(), offers("initial"))
	tab, at := browse(t, 1200, 900), time.Now().UTC().Add(30*time.Hour).Truncate(time.Minute)
	do(t, tab, chromedp.Navigate(url+"/plan"))
	_, err := chromedp.Call(tab, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Tokyo"})
	check(t, err)
	if !evalJS[bool](t, tab, fmt.Sprintf(`const field = document.querySelector("[name=at]"), button = document.querySelector("[data-later]");
		field.value = %q; field.dispatchEvent(new Event("input", {bubbles: true})); button.textContent === button.dataset.later`, at.Format("2006-01-02T15:04"))) {
		t.Error("the button does not say that it schedules")
	}
	submit(t, tab, "#approve button")
	if s := statusOf(d, demo.Name).Scheduled; s == nil || !s.NotBefore.Equal(at) {
		t.Fatalf("scheduled %+v, want %s", s, at)
	}
	do(t, tab, chromedp.Navigate(url+"/all"))
	waitUntil(t, tab, "the calendar has the plan", fmt.Sprintf(`!!document.querySelector("#calendar .scheduled")?.innerText.includes(%q)`, at.Format("15:04")))
}
