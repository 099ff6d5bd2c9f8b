package main

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/creack/pty"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

var (
	markup      = regexp.MustCompile(`<[^>]*>`)
	escapeCodes = regexp.MustCompile(`\x1b\[[0-9;?]* ?[A-Za-z]`)
)

func words(text string) string {
	return strings.Join(strings.Fields(strings.NewReplacer("✓", "", "`", "").Replace(text)), " ")
}

// reviewAt returns a plan as JSON, after checking that the page and the CLI show the same summary.
func (w *workplace) reviewAt(address string, command ...string) *status.Plan {
	w.t.Helper()
	var doc planDoc
	text, _ := w.run(append(command, w.name, "--json")) // each command exits 4
	w.check(json.NewDecoder(strings.NewReader(text)).Decode(&doc))
	printed, _ := w.run(append(command, w.name))
	page := html.UnescapeString(markup.ReplaceAllString(w.open(address), ""))
	for _, row := range doc.Plan.Summary.Rows {
		for _, item := range row.Items {
			if want := words(item.Text); !strings.Contains(words(printed), want) || !strings.Contains(words(page), want) {
				w.t.Errorf("%s: %q is missing from the page or from:\n%s", doc.Plan.Name, want, printed)
			}
		}
	}
	return doc.Plan
}

// atPrompt returns what a terminal of 80 by 24 has shown before each prompt of a plan's review.
func atPrompt(t *testing.T, p *status.Plan) (screens []string) {
	t.Helper()
	master, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = master.Close() })
	if err := pty.Setsize(tty, &pty.Winsize{Rows: 24, Cols: 80}); err != nil {
		t.Fatal(err)
	}
	shown := make(chan []byte)
	keyboard, input := openTerminal(t)
	go func() {
		all, _ := io.ReadAll(io.TeeReader(master, typist{keyboard, "\n"})) // it ends with an error when the terminal is closed
		shown <- all
	}()
	cmd := newAdvanceCommand()
	cmd.SetIn(input)
	cmd.SetOut(tty)
	cmd.SetErr(tty)
	if err := presentPlan(cmd, "payments", p); err != nil || tty.Close() != nil {
		t.Fatal(err)
	}
	for page := range strings.SplitSeq(escapeCodes.ReplaceAllString(string(<-shown), ""), "Press Enter to read on: ") {
		lines := strings.Split(page, "\r\n")
		for _, line := range lines {
			if len([]rune(line)) > 80 {
				t.Errorf("%s: the terminal breaks %q", p.Name, line)
			}
		}
		screens = append(screens, words(strings.Join(lines[max(len(lines)-24, 0):], "\n")))
	}
	return screens
}

func TestSummary_IsTheSameEverywhereAndOnTheScreenAtThePrompt(t *testing.T) {
	plans := map[string]*status.Plan{}
	synctest.Test(t, func(t *testing.T) {
		w := simulate(t, simcluster.Options{From: "3.7.2", Soak: 3 * time.Minute})
		for w.await(awaitsOperator); w.status().RunStatus != status.Finished; w.await(awaitsOperator) {
			offered := w.reviewAt("/plan", "advance")
			plans[offered.Name] = offered
			if offered.Name == "finalize" {
				plans["revert"] = w.reviewAt("/back?to=initial", "revert", "--to", "initial")
				plans["restart"] = w.reviewAt("/change?kind=restart&node=all", "node", "restart", "--node", "all")
			}
			w.approveUntil(func(s status.Status) bool { return s.Plan == nil || s.Plan.Name != offered.Name })
		}
	})
	for name, want := range map[string]string{
		"dual-write": "Soak for 3 min. How long About 3 min", "hybrid": "Where acks=1 may be used", "finalize": "POLICY_VIOLATION",
	} {
		if screens := atPrompt(t, plans[name]); len(screens) != 1 || !strings.Contains(screens[0], want) {
			t.Errorf("%s: want %q in %q", name, want, screens)
		}
	}
	for name, p := range plans {
		screens := atPrompt(t, p)
		if last := screens[len(screens)-1]; !strings.Contains(last, p.Summary.Title+" What happens") || !strings.HasSuffix(last, p.Digest) {
			t.Errorf("%s: the screen at the prompt is %q", name, last)
		}
		if (name == "hybrid") != strings.Contains(strings.Join(screens, ""), "acks=1") {
			t.Errorf("%s: %q", name, screens)
		}
	}
}

func awaitsOperator(s status.Status) bool {
	return s.RunStatus == status.NeedsApproval || s.RunStatus == status.Finished
}

func TestSummary_WarningsThatDoNotFitGetTheirOwnScreen(t *testing.T) {
	step := plan.Step{Kind: plan.Edit, Sentence: "edit a file"}
	for _, letter := range "abcdefghijklmnopqrstuvwxyzABCDEF" {
		step.Warnings = append(step.Warnings, "risk-"+string(letter)+".")
	}
	screens := atPrompt(t, summarized(plan.Plan{Of: "features", Steps: []plan.Step{step}}))
	for _, warning := range step.Warnings {
		if !strings.Contains(strings.Join(screens, " "), warning) {
			t.Errorf("%s is on none of the screens %q", warning, screens)
		}
	}
}

func TestSummary_NamesALostBrokerAtEveryApproval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := simulate(t, simcluster.Options{Brokers: 4})
		offers := func(name string) func(status.Status) bool {
			return func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name }
		}
		w.approveUntil(offers("dual-write"))
		w.loseBroker(4)
		for _, name := range []string{"dual-write", "finalize"} {
			w.approveUntil(offers(name))
			text := fmt.Sprint(w.status().Plan.Summary)
			if !strings.Contains(text, "Accepted: Broker 4 is down") || strings.Contains(text, "Ready because") {
				t.Errorf("%s: %s", name, text)
			}
		}
	})
}
