package browser

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

// An operator reviews a plan, approves it, and then reverts it on a phone.
func TestPhone_ApproveAndRevert(t *testing.T) {
	s := serve(t, simcluster.Options{Soak: time.Second, Speed: 20})
	tab := browse(t, 390, 844)
	do(t, tab, chromedp.EmulateViewport(390, 844, chromedp.EmulateMobile), chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	do(t, tab, chromedp.Click(`#review`))
	do(t, tab, chromedp.WaitVisible(`form.approve`))
	forward := evalJS[string](t, tab, formDigest)
	do(t, tab, chromedp.Click(`form.approve button`))
	waitUntil(t, tab, "the controllers are provisioned", offered("load"))

	for _, path := range []string{"/", "/checks", "/nodes", "/node?id=1", "/plan", "/timeline", "/journal", "/back",
		"/drill", "/report", "/preflight", "/quorum", "/all", "/review", "/readiness"} {
		do(t, tab, chromedp.Navigate(s.url(path)))
		if width := evalJS[int](t, tab, `document.documentElement.scrollWidth`); width > 390 {
			t.Errorf("%s is %d px wide", path, width)
		}
	}

	do(t, tab, chromedp.Navigate(s.url("/all")))
	if width := evalJS[int](t, tab, `document.querySelector(".clusters .cell").offsetWidth`); width < 300 {
		t.Errorf("a cluster's status is only %d px wide", width)
	}
	const skipLinkWorks = `{ const a = document.querySelector("a"); a.focus(); a.getBoundingClientRect().top >= 0 && a.hash === "#" + document.querySelector("main").id }`
	if !evalJS[bool](t, tab, skipLinkWorks) {
		t.Error("the first link is not a visible link to the content")
	}

	do(t, tab, chromedp.Navigate(s.url("/back")), chromedp.SendKeys(`input[name=confirm]`, "paymets"), chromedp.Click(`form.approve button`))
	waitUntil(t, tab, "the dashboard rejects the mistyped name", `!!document.querySelector("section.notice")?.textContent.includes("paymets") && document.querySelector("form[action$='/revert'] [name=to]")?.value === "initial"`)
	revert := evalJS[string](t, tab, formDigest)
	setField(t, tab, "confirm", name)
	do(t, tab, chromedp.Click(`form.approve button`))
	waitUntil(t, tab, "the revert is complete", offered("initial"))
	do(t, tab, chromedp.Navigate(s.url("/journal?show=people")))
	if text := evalJS[string](t, tab, `document.body.innerText`); !strings.Contains(text, forward[:8]) || !strings.Contains(text, revert[:8]) {
		t.Errorf("the journal page does not show both digests:\n%s", text)
	}
}
