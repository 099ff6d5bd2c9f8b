package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

const headline = `(document.querySelector(".headline")?.textContent ?? "")`

// The head of the page froze while the mouse rested on it: a broker died, and it still
// said that the plan was ready.
func TestTheHeadSaysWhatHappensUnderTheMouse(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	until(t, tab, "a plan is offered", offered("initial"))
	do(t, tab, chromedp.MouseEvent("mouseMoved", 200, 150), chromedp.Focus(`#review`))
	s.sim.Crash(2, true)
	until(t, tab, "the dead broker is named", brokerDown(2))
}

func TestAPageWhoseServiceDiedSaysSoAndComesBack(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	until(t, tab, "a plan is offered", offered("initial"))
	s.kill()
	until(t, tab, "the page says that it is old", `!document.getElementById("lost").hidden && [...document.querySelectorAll("main form button")].every((b) => b.disabled)`)
	s.start()
	until(t, tab, "the page lives again", `document.getElementById("lost").hidden && `+offered("initial"))
}

// The service lives, and the way to it breaks: a laptop that slept, a proxy that restarts.
func TestAPageWhoseStreamWasCutGoesOn(t *testing.T) {
	s := serve(t, simcluster.Options{})
	between := relay(t, s.listen)
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate("http://"+between.address()+"/"))
	until(t, tab, "a plan is offered", offered("initial"))
	between.cut(true)
	until(t, tab, "the page says that it is old", `!document.getElementById("lost").hidden`)
	s.sim.Crash(2, true)
	between.cut(false)
	until(t, tab, "the page tells what happened meanwhile", `document.getElementById("lost").hidden && `+brokerDown(2))
}

func TestAPhoneShowsThePageWithoutScrollingSideways(t *testing.T) {
	s := serve(t, simcluster.Options{Brokers: 9})
	tab := browse(t, 390, 844)
	do(t, tab, chromedp.EmulateViewport(390, 844, chromedp.EmulateMobile), chromedp.Navigate(s.url("/")))
	until(t, tab, "a plan is offered", offered("initial"))
	if wide := seen[int](t, tab, `document.documentElement.scrollWidth`); wide > 390 {
		t.Errorf("the page is %d px wide", wide)
	}
}
