package browser

import (
	"context"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/auth"
	"migrator/internal/server/client"
)

// crew has tokens of its own.
func crew(t *testing.T, tokens map[string]string) func(*served) {
	t.Helper()
	return func(s *served) {
		for name, role := range map[string]config.Role{"vera": config.Viewer, "ann": config.Approver, "bob": config.Approver} {
			token, hash, err := auth.NewToken(name)
			if err != nil {
				t.Fatal(err)
			}
			tokens[name] = token.Reveal()
			s.users = append(s.users, config.User{Name: name, Role: role, Hash: hash})
		}
		s.pair = true
	}
}

// enter opens the page as a browser does that was asked for a password.
func enter(t *testing.T, s *served, token string) context.Context {
	t.Helper()
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate("http://"+url.UserPassword("me", token).String()+"@"+s.listen+"/"))
	return tab
}

// A viewer reads and can press nothing; two approvers leave ZooKeeper together.
func TestRightsOnThePage(t *testing.T) {
	tokens := map[string]string{}
	s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second}, crew(t, tokens))
	viewer := enter(t, s, tokens["vera"])
	until(t, viewer, "a plan is offered", offered("initial"))
	do(t, viewer, chromedp.Navigate(s.url("/plan?name="+name)))
	if said := seen[string](t, viewer, `document.querySelector("#banner .notice")?.innerText ?? ""`); seen[int](t, viewer, `document.forms.length`) > 0 || !strings.Contains(said, "vera") || !strings.Contains(said, string(config.Viewer)) {
		t.Errorf("a viewer's page of the plan:\n%s", said)
	}

	ann, bob := enter(t, s, tokens["ann"]), enter(t, s, tokens["bob"])
	api := client.New(s.url(""), config.NewSecret(tokens["vera"]))
	steer(t, ann, s, func() bool {
		st, err := api.Status(t.Context(), name)
		check(t, err)
		return st.Approvals.Pending() && st.Plan != nil && st.Plan.Name == "finalize" &&
			strings.Contains(seen[string](t, ann, `document.body.innerText`), st.Approvals.Text())
	})
	if s.sim.End().State == cluster.StatePostMigration {
		t.Fatal("one person left ZooKeeper alone")
	}
	steer(t, bob, s, func() bool { return s.sim.End().State == cluster.StatePostMigration })
}

// What is approved is what was read.
func TestAPlanThatChangedWhileItWasReadIsNotStarted(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	until(t, tab, "the first plan is offered", offered("initial"))
	do(t, tab, chromedp.Navigate(s.url("/plan?name="+name)))
	submit(t, tab, `form.approve button`)
	do(t, tab, chromedp.Navigate(s.url("/")))
	until(t, tab, "the second plan is offered", offered("load"))
	do(t, tab, chromedp.Navigate(s.url("/plan?name="+name)))
	s.sim.EditLine(2, "num.io.threads=9")
	submit(t, tab, `form.approve button`)
	if said := seen[string](t, tab, `document.querySelector("section.notice")?.innerText ?? ""`); said == "" {
		t.Errorf("nothing says that it was refused:\n%s", seen[string](t, tab, `document.body.innerText.slice(0, 1500)`))
	}
	if s.inMode(cluster.ZKMigrating)() {
		t.Error("the plan ran that nobody had read")
	}
}
