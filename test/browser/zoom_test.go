package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

func TestCharts_AClickZoomsIn(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	do(t, tab, chromedp.Navigate(s.url("/timeline")))
	evalJS[bool](t, tab, `document.querySelector("[data-zoom] rect").dispatchEvent(new MouseEvent("click", {bubbles: true}))`)
	waitUntil(t, tab, "the charts show a time range", `!!document.querySelector("input[name=until]")?.value && !!document.querySelector(".curve")`)
}
