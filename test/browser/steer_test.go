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

// steer does what the page offers until the cluster is in the wanted state: it opens
// the plan, reads, and approves; where a name is asked for, it types it.
func steer(t *testing.T, tab context.Context, s *served, done func() bool) {
	t.Helper()
	end := time.After(6 * time.Minute)
	for !done() {
		do(t, tab, chromedp.Navigate(s.url("/plan?name="+name)))
		if seen[bool](t, tab, `document.querySelector("a.button[href^='/leave']") !== null`) {
			do(t, tab, chromedp.Click(`a.button[href^='/leave']`), chromedp.WaitVisible(`input[name=confirm]`),
				chromedp.SendKeys(`input[name=confirm]`, name))
			submit(t, tab, `form.approve button`)
		} else if seen[bool](t, tab, `document.querySelector("form.approve button") !== null`) {
			submit(t, tab, `form.approve button`)
		}
		select {
		case <-end:
			t.Fatalf("not there after six minutes; the page says:\n%s", seen[string](t, tab, `document.body.innerText.slice(0, 1500)`))
		case <-time.After(300 * time.Millisecond):
		}
	}
}

// goBack asks again where the cluster changed while the page was read.
func goBack(t *testing.T, tab context.Context, s *served) {
	t.Helper()
	end := time.After(6 * time.Minute)
	for !s.inMode(cluster.ZK)() {
		do(t, tab, chromedp.Navigate(s.url("/back?name="+name+"&to=initial")))
		if seen[bool](t, tab, `document.querySelector("input[name=confirm]") !== null`) {
			do(t, tab, chromedp.SendKeys(`input[name=confirm]`, name))
			submit(t, tab, `form.approve button`)
		}
		select {
		case <-end:
			t.Fatalf("not back after six minutes; the page says:\n%s", seen[string](t, tab, `document.body.innerText.slice(0, 1500)`))
		case <-time.After(300 * time.Millisecond):
		}
	}
}

// inMode says that every broker runs in a mode.
func (s *served) inMode(mode cluster.Mode) func() bool {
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

func TestAMigrationIsSteeredByThePageAlone(t *testing.T) {
	nightly(t)
	for what, scripts := range map[string]bool{"with scripts": true, "with scripts off": false} {
		t.Run(what, func(t *testing.T) {
			s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second})
			tab := browse(t, 1200, 900)
			do(t, tab, chromedp.Navigate("about:blank"))
			if _, err := chromedp.Call(tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !scripts}); err != nil {
				t.Fatal(err)
			}
			steer(t, tab, s, s.inMode(cluster.KRaft))
			goBack(t, tab, s)
			steer(t, tab, s, func() bool { return s.sim.End().State == cluster.StatePostMigration })
			if broken := s.sim.Violations(); len(broken) > 0 {
				t.Errorf("rules broken: %v", broken)
			}
		})
	}
}
