package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

const headline = `(document.querySelector(".headline")?.textContent ?? "")`

// The banner must keep updating under the mouse. Otherwise it would show a plan as ready after a
// broker has crashed.
func TestBanner_UpdatesWhileHovered(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	do(t, tab, chromedp.MouseEvent("mouseMoved", 200, 150), chromedp.Focus(`#review`))
	s.sim.Crash(2, true)
	waitUntil(t, tab, "the banner reports the crashed broker", brokerDown(2))
}

func TestDashboard_ReportsServiceOutageAndRecovers(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	s.kill()
	waitUntil(t, tab, "the dashboard reports the lost connection", `!document.getElementById("lost").hidden && [...document.querySelectorAll("main form button")].every((b) => b.disabled)`)
	s.start()
	waitUntil(t, tab, "the dashboard reconnects", `document.getElementById("lost").hidden && `+offered("initial"))
}

// The connection breaks while the service keeps running, as when a laptop sleeps or a proxy
// restarts.
func TestDashboard_ReconnectsEventStream(t *testing.T) {
	s := serve(t, simcluster.Options{})
	proxy := startRelay(t, s.listen)
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate("http://"+proxy.address()+"/"))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	proxy.cut(true)
	waitUntil(t, tab, "the dashboard reports the lost connection", `!document.getElementById("lost").hidden`)
	s.sim.Crash(2, true)
	proxy.cut(false)
	waitUntil(t, tab, "the dashboard reconnects and reports the crashed broker", `document.getElementById("lost").hidden && `+brokerDown(2))
}

func TestPhone_NoHorizontalScrolling(t *testing.T) {
	s := serve(t, simcluster.Options{Brokers: 9})
	tab := browse(t, 390, 844)
	do(t, tab, chromedp.EmulateViewport(390, 844, chromedp.EmulateMobile), chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	if width := evalJS[int](t, tab, `document.documentElement.scrollWidth`); width > 390 {
		t.Errorf("the page is %d px wide", width)
	}
}
