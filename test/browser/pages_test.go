package browser

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

// A person reads the plan, approves it, thinks better of it and goes back, all on a phone.
func TestAPersonApprovesAndGoesBackOnAPhone(t *testing.T) {
	s := serve(t, simcluster.Options{Soak: time.Second, Speed: 20})
	tab := browse(t, 390, 844)
	do(t, tab, chromedp.EmulateViewport(390, 844, chromedp.EmulateMobile), chromedp.Navigate(s.url("/")))
	until(t, tab, "a plan is offered", offered("initial"))
	do(t, tab, chromedp.Click(`#review`))
	do(t, tab, chromedp.WaitVisible(`form.approve`))
	forward := seen[string](t, tab, formDigest)
	do(t, tab, chromedp.Click(`form.approve button`))
	until(t, tab, "the controllers are prepared", offered("load"))

	for _, path := range []string{"/", "/checks", "/nodes", "/node?id=1", "/plan", "/journal", "/back", "/leave", "/drill", "/report", "/preflight", "/quorum", "/all", "/review", "/readiness"} {
		do(t, tab, chromedp.Navigate(s.url(path)))
		if wide := seen[int](t, tab, `document.documentElement.scrollWidth`); wide > 390 {
			t.Errorf("%s is %d px wide", path, wide)
		}
	}

	do(t, tab, chromedp.Navigate(s.url("/back")), chromedp.SendKeys(`input[name=confirm]`, "paymets"), chromedp.Click(`form.approve button`))
	until(t, tab, "a wrong name comes back on the page", `!!document.querySelector("section.notice")?.textContent.includes("paymets") && document.querySelector("form[action$='/revert'] [name=to]")?.value === "initial"`)
	revert := seen[string](t, tab, formDigest)
	do(t, tab, chromedp.SendKeys(`input[name=confirm]`, name), chromedp.Click(`form.approve button`))
	until(t, tab, "the cluster is back", offered("initial"))
	do(t, tab, chromedp.Navigate(s.url("/journal?show=people")))
	if said := seen[string](t, tab, `document.body.innerText`); !strings.Contains(said, forward[:8]) || !strings.Contains(said, revert[:8]) {
		t.Errorf("the journal says:\n%s", said)
	}
}
