package browser

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/auth"
	"migrator/internal/server/client"
)

// colleague gives commands through the API, beside the operator in the browser.
type colleague struct {
	*client.Client
	t *testing.T
}

func (s *testService) colleague(token string) colleague {
	return colleague{client.New(s.url(""), config.NewSecret(token)), s.t}
}

func (c colleague) await(reached func(status.Status) bool) status.Status {
	c.t.Helper()
	var last status.Status
	ctx, cancel := context.WithTimeout(c.t.Context(), 5*time.Minute)
	defer cancel()
	if err := c.Watch(ctx, name, func(s status.Status) bool { last = s; return reached(s) }, func(bool) {}); err != nil {
		c.t.Fatalf("%v: %s", err, last.Detail)
	}
	return last
}

func (c colleague) approveUntil(reached func(status.Status) bool) status.Status {
	c.t.Helper()
	return c.await(func(s status.Status) bool {
		if !reached(s) && s.RunStatus == status.NeedsApproval {
			_ = c.Advance(c.t.Context(), name, client.Command{Digest: s.Plan.Digest, Confirm: name}) // a refused plan is offered again
		}
		return reached(s)
	})
}

func (c colleague) status() status.Status { return c.await(func(status.Status) bool { return true }) }

func textOf(t *testing.T, tab context.Context, selector string) string {
	t.Helper()
	return evalJS[string](t, tab, fmt.Sprintf(`document.querySelector(%q)?.innerText ?? ""`, selector))
}

func expectText(t *testing.T, tab context.Context, selector string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		waitUntil(t, tab, selector+" has "+part, fmt.Sprintf(`!!document.querySelector(%q)?.innerText.includes(%q)`, selector, part))
	}
}

// expectKept waits for an update of the page, which must not replace the value either.
func expectKept(t *testing.T, tab context.Context, field, value string) {
	t.Helper()
	expectText(t, tab, "#hold", "held")
	if got := evalJS[string](t, tab, fmt.Sprintf(`new FormData(document.querySelector("[name=%s]").form).get("%[1]s")`, field)); got != value {
		t.Errorf("the field %s is %q, want %q", field, got, value)
	}
	if notice := textOf(t, tab, "#rejected"); strings.Contains(notice, "--"+field) || textOf(t, tab, "header .brand") == "" {
		t.Errorf("the page names a flag, or has no navigation: %s", notice)
	}
}

func withOperatorAndApprovers(tokens map[string]string) func(*testService) {
	return func(s *testService) {
		for user, role := range map[string]config.Role{"otto": config.Operator, "ann": config.Approver, "bob": config.Approver} {
			token, hash, err := auth.NewToken(user)
			check(s.t, err)
			tokens[user], s.users = token.Reveal(), append(s.users, config.User{Name: user, Role: role, Hash: hash})
		}
	}
}

func TestForms_KeepTheirValuesAndMeanWhatTheyShowed(t *testing.T) {
	nightly(t)
	tokens := map[string]string{}
	s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second}, withOperatorAndApprovers(tokens))
	bob, otto, ctx := s.colleague(tokens["bob"]), s.colleague(tokens["otto"]), t.Context()
	digest := bob.approveUntil(offers("finalize")).Plan.Digest
	ann := browseWithToken(t, s, tokens["ann"])

	do(t, ann, chromedp.Navigate(s.url("/drill")), chromedp.Click(`[value=crash]`), chromedp.SendKeys(`[name=confirm]`, "paymnts"))
	submit(t, ann, "#approve .danger")
	expectKept(t, ann, "kind", "crash")

	tomorrow := time.Now().UTC().Add(24 * time.Hour).Truncate(time.Minute)
	do(t, ann, chromedp.Navigate(s.url("/plan")), chromedp.SendKeys(`[name=confirm]`, "paymnts"))
	setField(t, ann, "at", tomorrow.Format("2006-01-02T15:04"))
	submit(t, ann, "#approve .danger")
	expectKept(t, ann, "at", tomorrow.Format("2006-01-02T15:04"))
	expectText(t, ann, "#approve .danger", "Approve and schedule")
	setField(t, ann, "confirm", name)
	submit(t, ann, "#approve .danger")
	if got := bob.status().Scheduled; got == nil || !got.NotBefore.Equal(tomorrow) {
		t.Fatalf("the corrected form has scheduled %+v", got)
	}

	check(t, bob.Withdraw(ctx, name, client.Command{}))
	bob.await(offers("finalize"))
	do(t, ann, chromedp.Navigate(s.url("/plan")), chromedp.SendKeys(`[name=confirm]`, name))
	check(t, bob.Advance(ctx, name, client.Command{Digest: digest, Confirm: name, At: tomorrow}))
	check(t, otto.Pause(ctx, name, client.Command{To: string(cluster.Initial)}))
	s.kill()
	s.start()
	submit(t, ann, "#approve .danger")
	expectText(t, ann, "#rejected", "bob scheduled the plan finalize", "otto paused it for a revert to initial")
	if now := bob.status(); now.Pause == nil || now.Scheduled == nil || !now.Scheduled.NotBefore.Equal(tomorrow) {
		t.Errorf("the old page has changed the migration: %s", now.Armed)
	}
}

func TestOverrideForm_IsRejectedAfterASecondFault(t *testing.T) {
	nightly(t)
	s := serve(t, simcluster.Options{Speed: 20, Brokers: 4})
	api, tab := s.colleague(""), browse(t, 1200, 900)
	api.await(offers("initial"))
	do(t, tab, chromedp.Navigate(s.url("/back?to=initial")))
	expectText(t, tab, "main", "nothing to revert")

	digest := api.approveUntil(offers("hybrid")).Plan.Digest
	basis := func(s status.Status) string { return s.Command(commands.Override, gates.ISRWithout).Basis }
	s.sim.Lag(4, true)
	api.await(func(s status.Status) bool { return s.Story.Problem != "" })
	check(t, api.Advance(t.Context(), name, client.Command{Digest: digest}))
	shown := basis(api.await(func(s status.Status) bool { return basis(s) != "" }))
	const form = "#accept-" + gates.ISRWithout
	do(t, tab, chromedp.Navigate(s.url("/checks?accept="+gates.ISRWithout)), chromedp.SendKeys(form+" [name=reason]", "one broker"))
	s.sim.Lag(3, true)
	api.await(func(s status.Status) bool { return basis(s) != shown })
	submit(t, tab, form+" button")
	expectText(t, tab, "#rejected", "would now apply to", "one broker")
	if got := api.status().Overrides; len(got) > 0 {
		t.Errorf("overridden: %+v", got)
	}
}

func TestPause_InTheSoakOffersResume(t *testing.T) {
	nightly(t)
	s := serve(t, simcluster.Options{Speed: 20, Soak: 72 * time.Hour})
	api, tab := s.colleague(""), browse(t, 1200, 900)
	api.approveUntil(func(s status.Status) bool { return s.Soak != nil && s.Soak.ElapsedSeconds > 0 })
	do(t, tab, chromedp.Navigate(s.url("/")))
	submit(t, tab, "#pause button")
	do(t, tab, chromedp.Navigate(s.url("/all")))
	expectText(t, tab, "#cluster-"+name+" .pill", status.StatePaused)
	do(t, tab, chromedp.Navigate(s.url("/")))
	submit(t, tab, "#resume button")
	if got := api.status().Pause; got != nil {
		t.Errorf("still paused: %+v", got)
	}
}

func TestBanner_LeadsToRestoreAndAbandonAsksForAReason(t *testing.T) {
	nightly(t)
	s := serve(t, simcluster.Options{Speed: 20, Hooks: true})
	api, tab := s.colleague(""), browse(t, 1200, 900)
	api.approveUntil(offers("load"))
	s.sim.FailHook("freeze", 1)
	api.approveUntil(func(s status.Status) bool { return s.RunStatus == status.Blocked })
	do(t, tab, chromedp.Navigate(s.url("/")))
	submit(t, tab, "#abandon")
	do(t, tab, chromedp.SendKeys(`[name=reason]`, " "))
	submit(t, tab, "#approve .danger")
	expectText(t, tab, "#rejected", "Reason")
	setField(t, tab, "reason", "the hook needs a fix")
	submit(t, tab, "#approve .danger")

	api.approveUntil(offers("hybrid"))
	s.sim.Lag(1, true)
	api.approveUntil(func(s status.Status) bool { return s.Command(commands.NodeRestore, "").Suggested })
	do(t, tab, chromedp.Navigate(s.url("/")))
	submit(t, tab, `#actions [href*="kind=restore"]`)
	expectText(t, tab, "#approve button", "Restore")
}

func TestBanner_LeadsToTheOverrideOfAStoppedApplication(t *testing.T) {
	nightly(t)
	s := serve(t, simcluster.Options{Speed: 20})
	api, tab := s.colleague(""), browse(t, 1200, 900)
	s.sim.StartApplication()
	api.await(func(s status.Status) bool { return s.Applications != nil && s.Applications.Groups > 0 })
	api.approveUntil(offers("hybrid"))
	s.sim.HangApplication(1)
	api.await(func(s status.Status) bool { return s.Story.Problem == status.ApplicationStopped })
	do(t, tab, chromedp.Navigate(s.url("/")))
	submit(t, tab, `#actions [href*="accept="]`)
	do(t, tab, chromedp.SendKeys(`details[open] [name=reason]`, "it was decommissioned"))
	submit(t, tab, "details[open] .approve button")
	api.await(func(s status.Status) bool {
		return slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return p.ID == status.ApplicationStopped && p.Accepted })
	})
	do(t, tab, chromedp.Navigate(s.url("/")))
	expectText(t, tab, "#banner", "Accepted: Group billing")
}

func TestEdits_GetTheirOwnFilesAndCancelAScheduleVisibly(t *testing.T) {
	nightly(t)
	s := serve(t, simcluster.Options{Speed: 20})
	api, tab := s.colleague(""), browse(t, 1200, 900)
	sunday := time.Now().Add(72 * time.Hour)
	check(t, api.Advance(t.Context(), name, client.Command{Digest: api.approveUntil(offers("load")).Plan.Digest, At: sunday}))
	s.sim.EditLine(2, "# reviewed")
	api.await(func(s status.Status) bool { return s.Canceled != nil })
	do(t, tab, chromedp.Navigate(s.url("/all")))
	expectText(t, tab, "#cluster-"+name, "was canceled")
	do(t, tab, chromedp.Navigate(s.url("/review")))
	if expectText(t, tab, "#excluded", "was canceled"); textOf(t, tab, "#approve button") != "" {
		t.Error("the review offers to start the plan now")
	}

	api.approveUntil(offers("hybrid"))
	s.sim.Edit(2)
	s.sim.Edit(3)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "two downloads", `new Set([...document.querySelectorAll("#actions [href*='/files/']")].map((a) => a.href)).size === 2`)
	do(t, tab, chromedp.Navigate(s.url("/change?kind=restart&node=3")))
	if expectText(t, tab, "main .card", "migrator node file"); strings.Contains(textOf(t, tab, "main"), "node accept") {
		t.Errorf("the page advises a command that is refused: %s", textOf(t, tab, "main"))
	}
}
