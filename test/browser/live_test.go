package browser

import (
	"context"
	"strconv"
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

// approveNext waits for the named plan, and approves it.
func approveNext(t *testing.T, tab context.Context, s *testService, offer string) {
	t.Helper()
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, offer, offered(offer))
	do(t, tab, chromedp.Navigate(s.url("/plan")))
	submit(t, tab, `form.approve button`)
}

// countUpdates counts the responses that the page has processed.
const countUpdates = `window.updates = 0, document.addEventListener("migrator:fetched", () => window.updates++), true`

func TestUpdatesDoNotSwallowClicksOrSelections(t *testing.T) {
	s := serve(t, simcluster.Options{Brokers: 60, Speed: 3})
	tab := browse(t, 1200, 900)
	approveNext(t, tab, s, "initial")
	approveNext(t, tab, s, "load")
	waitUntil(t, tab, "the rolling restart has begun", rolling)

	// The clicks are counted instead of sent, because the first would pause the plan.
	evalJS[bool](t, tab, countUpdates+`, window.clicks = 0, window.count = (e) => { e.preventDefault(); if (e.target.id === "pause") window.clicks++ }, addEventListener("submit", count, true), true`)
	at := evalJS[[]float64](t, tab, `(({x, y, width, height}) => [x + width / 2, y + height / 2])(document.querySelector("#pause button").getBoundingClientRect())`)
	sent := 0
	for ; sent < 100 || evalJS[int](t, tab, `updates`) < 5; sent++ {
		do(t, tab, chromedp.MouseEvent("mousePressed", at[0], at[1], chromedp.ButtonLeft, chromedp.ClickCount(1)))
		if _, err := chromedp.Run(tab, chromedp.Evaluate[bool](`new Promise((held) => setTimeout(() => held(true), 40))`, chromedp.EvalAwaitPromise)); err != nil {
			t.Fatal(err)
		}
		do(t, tab, chromedp.MouseEvent("mouseReleased", at[0], at[1], chromedp.ButtonLeft, chromedp.ClickCount(1)))
	}
	if arrived := evalJS[int](t, tab, `clicks`); arrived != sent {
		t.Errorf("%d of %d clicks arrived", arrived, sent)
	}

	selected := evalJS[string](t, tab, `getSelection().selectAllChildren(document.querySelector(".headline")), getSelection().toString()`)
	waitUntil(t, tab, "the plan moves on while updates are held", `document.getElementById("news").textContent !== `+headline+` && document.getElementById("hold").classList.contains("off") && document.getElementById("lost").hidden`)
	if now := evalJS[string](t, tab, `getSelection().toString()`); now != selected {
		t.Errorf("the selection changed from %q to %q", selected, now)
	}

	evalJS[bool](t, tab, `getSelection().removeAllRanges(), removeEventListener("submit", count, true), true`)
	submit(t, tab, `#pause button`)
	waitUntil(t, tab, "the pause is acknowledged", `!!document.querySelector("#banner .pill.paused") && !document.getElementById("pause")`)
}

func TestAnUpdateKeepsFoldsOpenAndNeverSwapsThePlan(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20})
	tab := browse(t, 1200, 900)
	approveNext(t, tab, s, "initial")
	waitUntil(t, tab, "the second plan is offered", offered("load"))
	do(t, tab, chromedp.Navigate(s.url("/plan")))
	read := evalJS[string](t, tab, formDigest)
	evalJS[bool](t, tab, countUpdates+`, document.querySelector("main details").open = true`)
	waitUntil(t, tab, "an update arrives", `updates > 0`)
	if !evalJS[bool](t, tab, `document.querySelector("main details").open`) {
		t.Error("the update closed a fold")
	}

	// The plan is replaced by the next one, as it is when another user approves it.
	other := browse(t, 1200, 900)
	approveNext(t, other, s, "load")
	waitUntil(t, tab, "the change is announced", `!document.getElementById("changed").hidden`)
	if shown := evalJS[string](t, tab, formDigest); shown != "" && shown != read {
		t.Errorf("the form now approves %s, but %s was read", shown, read)
	}
}

// HTTP/1.1 allows a browser six connections to a host.
func TestTenWindowsStayLive(t *testing.T) {
	nightly(t)
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	title := evalJS[string](t, tab, `document.title`)
	windows := []context.Context{tab}
	for range 9 {
		window, closeWindow := chromedp.NewContext(tab)
		defer closeWindow()
		do(t, window, chromedp.Navigate(s.url("/")))
		windows = append(windows, window)
	}
	s.sim.Crash(2, true)
	for _, window := range windows {
		waitUntil(t, window, "the dead broker is named", brokerDown(2)+` && document.title !== `+strconv.Quote(title))
	}
}

func TestTheClusterListAnnouncesADeadService(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/all")))
	s.kill()
	waitUntil(t, tab, "the list says that it is stale", `!document.getElementById("lost").hidden && document.title !== document.getElementById("regions").dataset.title`)
}

func TestAStalePlanShowsWhatChanged(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "the first plan is offered", offered("initial"))
	do(t, tab, chromedp.Navigate(s.url("/plan")))
	for id := range int32(3) {
		s.sim.EditLine(id+1, "num.partitions=6") // which the controllers inherit
	}
	waitUntil(t, tab, "the change is announced", `!document.getElementById("changed").hidden`)
	const named = `[...document.querySelectorAll("#delta .added")].some((line) => line.innerText.includes("+num.partitions=6"))`
	link := evalJS[string](t, tab, `document.querySelector("#changed a").href`)

	submit(t, tab, `form.approve button`)
	waitUntil(t, tab, "the rejected approval says what changed", named+` && !!document.querySelector("section.notice")`)
	do(t, tab, chromedp.Navigate(link))
	evalJS[bool](t, tab, countUpdates)
	waitUntil(t, tab, "the link says what changed, also after an update", `updates > 0 && `+named)
}
