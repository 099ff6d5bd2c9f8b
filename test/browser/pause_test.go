package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

func TestClusterList_PausesFromAStalePage(t *testing.T) {
	s := serve(t, simcluster.Options{})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/all")))
	evalJS[bool](t, tab, `window.fetch = () => Promise.reject(new Error("no update")), true`)
	waitUntil(t, tab, "the page is stale", `!document.getElementById("lost").hidden`)
	do(t, tab, chromedp.Click("#pause-all button"))
	waitUntil(t, tab, "the fleet is paused", `document.getElementById("all-paused") !== null`)
}
