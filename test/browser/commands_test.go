package browser

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/demo"
	"migrator/internal/rehearse/simcluster"
)

const lastCommand = `[...document.querySelectorAll(".cli")].at(-1)`

// copyCommand clicks the Copy button of a command, which must copy what the page shows.
func copyCommand(t *testing.T, tab context.Context, element string) string {
	t.Helper()
	got := evalJS[[]string](t, tab, `{
		const cli = `+element+`, got = [cli.checkVisibility() ? cli.firstChild.textContent : ""];
		navigator.clipboard.writeText = (text) => got.push(text);
		cli.querySelector(".copy").click();
		got }`)
	if got[0] != got[1] {
		t.Errorf("the page shows %q, but copies %q", got[0], got[1])
	}
	return got[1]
}

func expectCommand(t *testing.T, tab context.Context, want string) {
	t.Helper()
	if got := copyCommand(t, tab, lastCommand); got != want {
		t.Errorf("copied %q, want %q", got, want)
	}
}

func setField(t *testing.T, tab context.Context, name, value string) {
	t.Helper()
	evalJS[bool](t, tab, fmt.Sprintf(`{ const field = document.querySelector("[name=%s]");
		field.value = %q; field.dispatchEvent(new Event("input", {bubbles: true})) }`, name, value))
}

func TestCopiedCommand_FollowsItsFormAndNeverConfirms(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second})
	tab := browse(t, 1200, 900)
	open := func(path string) (digest string) {
		do(t, tab, chromedp.Navigate(s.url(path)))
		waitUntil(t, tab, path+" has a form", `!!document.getElementById("approve")`)
		return evalJS[string](t, tab, `document.querySelector("[name=digest]")?.value.slice(0, 16) ?? ""`)
	}
	for range 4 { // the plans before finalize
		advance := "migrator advance payments --digest " + open("/plan")
		setField(t, tab, "at", "2099-01-09T22:00")
		expectCommand(t, tab, advance+" --at 2099-01-09T22:00Z")
		setField(t, tab, "at", "")
		expectCommand(t, tab, advance)
		submit(t, tab, "#approve button")
	}

	finalize := "migrator advance payments --digest " + open("/plan")
	do(t, tab, chromedp.SendKeys("[name=confirm]", name))
	expectCommand(t, tab, finalize)
	do(t, tab, chromedp.Click("#start-later summary"), chromedp.SendKeys("[name=at]", "01"))
	expectCommand(t, tab, finalize+" --at INCOMPLETE")
	setField(t, tab, "at", "2099-01-09T22:00")
	expectCommand(t, tab, finalize+" --at 2099-01-09T22:00Z")

	expectCommand(t, tab, "migrator revert payments --to load --digest "+open("/back?to=load"))

	open("/drill")
	do(t, tab, chromedp.Click("[value=crash]"))
	expectCommand(t, tab, "migrator migration drill payments --kind crash")

	_, err := chromedp.Call(tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	check(t, err)
	for _, path := range []string{"/plan", "/drill", "/review"} {
		if open(path); evalJS[bool](t, tab, lastCommand+`.checkVisibility()`) {
			t.Errorf("without JavaScript, %s shows a command that cannot follow its form", path)
		}
	}
}

func TestCopiedCommand_LeavesOutClearedClusters(t *testing.T) {
	t.Parallel()
	d, url := serveDemo(t, demo.Options{Scenario: demo.Waves, Clusters: 3, Speed: 20})
	tab, all := browse(t, 1200, 900), d.Service.Names()
	awaitClusters(t, d, all, offers("initial"))
	do(t, tab, chromedp.Navigate(url+"/review"))
	expectCommand(t, tab, "migrator fleet approve --all")
	do(t, tab, chromedp.Click(`[name="digest.`+all[0]+`"]`), chromedp.Click(`[name="digest.`+all[2]+`"]`))
	setField(t, tab, "at", "2099-01-09T22:00")
	expectCommand(t, tab, "migrator fleet approve --all --at 2099-01-09T22:00Z --except "+all[0]+" --except "+all[2])
}

func TestCopiedCommand_QuotesTheReason(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	s.sim.Crash(2, true)
	waitUntil(t, tab, "the broker is down", brokerDown(2))
	do(t, tab, chromedp.Navigate(s.url("/node?id=2")))
	const details = `document.querySelector("[name=reason]")?.closest("details")`
	waitUntil(t, tab, "the form asks for a reason", "!!"+details+`?.toggleAttribute("open", true)`)
	for _, reason := range []string{`Ann's "disk" costs $5; see #1`, ""} {
		setField(t, tab, "reason", reason)
		line := copyCommand(t, tab, details+`.querySelector(".cli")`)
		words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+line).Output()
		if err != nil || !strings.HasSuffix(string(words), "\n--reason\n"+reason+"\n") {
			t.Errorf("a shell reads %s as %q: %v", line, words, err)
		}
	}
}
