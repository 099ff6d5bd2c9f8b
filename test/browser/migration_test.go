package browser

import (
	"context"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// approvePlansUntil approves each offered plan in the dashboard until done returns true. It types
// the migration's name when a confirmation is required.
func approvePlansUntil(t *testing.T, tab context.Context, s *testService, done func() bool) {
	t.Helper()
	timeout := time.After(6 * time.Minute)
	for !done() {
		do(t, tab, chromedp.Navigate(s.url("/plan?name="+name)))
		if evalJS[bool](t, tab, `document.querySelector("input[name=confirm]") !== null`) {
			do(t, tab, chromedp.SendKeys(`input[name=confirm]`, name))
		}
		if evalJS[bool](t, tab, `document.querySelector("form.approve button") !== null`) {
			submit(t, tab, `form.approve button:not(.copy)`)
		}
		select {
		case <-timeout:
			t.Fatalf("the migration did not reach the expected state within six minutes; page text:\n%s", evalJS[string](t, tab, `document.body.innerText.slice(0, 1500)`))
		case <-time.After(300 * time.Millisecond):
		}
	}
}

// revertToInitial reverts in the dashboard. It retries if the cluster changed after the page
// loaded.
func revertToInitial(t *testing.T, tab context.Context, s *testService) {
	t.Helper()
	timeout := time.After(6 * time.Minute)
	for !s.inMode(cluster.ZK)() {
		do(t, tab, chromedp.Navigate(s.url("/back?name="+name+"&to=initial")))
		if evalJS[bool](t, tab, `document.querySelector("input[name=confirm]") !== null`) {
			do(t, tab, chromedp.SendKeys(`input[name=confirm]`, name))
			submit(t, tab, `form.approve button:not(.copy)`)
		}
		select {
		case <-timeout:
			t.Fatalf("the revert did not finish within six minutes; page text:\n%s", evalJS[string](t, tab, `document.body.innerText.slice(0, 1500)`))
		case <-time.After(300 * time.Millisecond):
		}
	}
}

// inMode returns a function that reports whether every broker runs in the given mode.
func (s *testService) inMode(mode cluster.Mode) func() bool {
	brokers, _ := s.sim.NodeIDs()
	return func() bool {
		modes := s.sim.End().Modes
		for _, id := range brokers {
			if modes[id] != mode {
				return false
			}
		}
		return true
	}
}

func TestDashboard_MigratesRevertsAndFinalizes(t *testing.T) {
	nightly(t)
	for label, scripts := range map[string]bool{"with scripts": true, "with scripts off": false} {
		t.Run(label, func(t *testing.T) {
			s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second})
			tab := browse(t, 1200, 900)
			do(t, tab, chromedp.Navigate("about:blank"))
			if _, err := chromedp.Call(tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !scripts}); err != nil {
				t.Fatal(err)
			}
			approvePlansUntil(t, tab, s, s.inMode(cluster.KRaft))
			revertToInitial(t, tab, s)
			approvePlansUntil(t, tab, s, func() bool { return s.sim.End().State == cluster.StatePostMigration })
			if violations := s.sim.Violations(); len(violations) > 0 {
				t.Errorf("invariant violations: %v", violations)
			}
		})
	}
}
