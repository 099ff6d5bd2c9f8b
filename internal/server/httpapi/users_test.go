package httpapi

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/bcrypt"

	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// testUsers configures a viewer, an operator and an approver, and returns their tokens by role.
func testUsers(t *testing.T) (users func(*Options), tokens map[config.Role]string) {
	t.Helper()
	var list []config.User
	tokens = map[config.Role]string{}
	for name, role := range map[string]config.Role{"vera": config.Viewer, "otto": config.Operator, "ann": config.Approver} {
		secret := "secret-of-" + name
		hash, err := bcrypt.GenerateFromPassword([]byte(secret), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		list, tokens[role] = append(list, config.User{Name: name, Role: role, Hash: string(hash)}), name+"."+secret
	}
	return func(o *Options) { o.Users = list; withToken(o) }, tokens
}

func bearer(token string) func(*http.Request) {
	return func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) }
}

func getPageAs(s *Server, path, token string) string {
	r := httptest.NewRequest(http.MethodGet, "http://localhost:8420"+path, nil)
	r.SetBasicAuth("anybody", token)
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r)
	return w.Body.String()
}

func TestActor_IsTokenOwnerRegardlessOfRequest(t *testing.T) {
	users, tokens := testUsers(t)
	m := waiting()
	s := newServer(t, m, users)
	for _, token := range []string{tokens[config.Operator], tokens[config.Operator], "s3cret"} {
		if w := post(s, "/api/v1/migrations/payments/pause", `{"actor":"somebody else"}`, bearer(token)); w.Code != http.StatusOK {
			t.Fatalf("HTTP %d: %s", w.Code, w.Body)
		}
	}
	otto := orchestrate.Command{Verb: orchestrate.Pause, Actor: "otto", From: "192.0.2.1", Role: config.Operator}
	otto.Grant = s.opts.Users[slices.IndexFunc(s.opts.Users, func(u config.User) bool { return u.Name == "otto" })].Grant()
	want := []orchestrate.Command{otto, otto, {Verb: orchestrate.Pause, Actor: "MIGRATOR_TOKEN", From: "192.0.2.1"}}
	if diff := cmp.Diff(want, m.commands()); diff != "" {
		t.Errorf("commands (-want +got):\n%s", diff)
	}
}

func TestViewer_IsReadOnly(t *testing.T) {
	users, tokens := testUsers(t)
	m := waiting()
	s := newServer(t, m, users)
	for _, verb := range []string{"advance", "pause", "resume", "retry", "drill", "revert", "rehearsal", "audit"} {
		w := post(s, "/api/v1/migrations/payments/"+verb, `{"digest":"d1"}`, bearer(tokens[config.Viewer]))
		if p := problemIn(t, w); w.Code != http.StatusForbidden || p.Code != "role" || p.Exit != 3 || !strings.Contains(p.Detail, "vera has the read-only role viewer") {
			t.Errorf("%s: HTTP %d %+v", verb, w.Code, p)
		}
	}
	if len(m.commands()) > 0 {
		t.Errorf("the state machine received %v", m.commands())
	}
	for _, path := range []string{"/", "/plan"} {
		if body := getPageAs(s, path, tokens[config.Viewer]); !strings.Contains(body, "payments") || strings.Contains(body, "<form") || !strings.Contains(body, "vera has the read-only role viewer. Commands require the role") {
			t.Errorf("the viewer's page %s has buttons or does not explain their absence:\n%s", path, body)
		}
	}
	if body := getPageAs(s, "/plan", tokens[config.Operator]); !strings.Contains(body, "Approve and start") {
		t.Error("an operator cannot approve load on the dashboard")
	}
}

func TestFinalizePage_RequiresApprover(t *testing.T) {
	users, tokens := testUsers(t)
	m := offeringFinalize()
	s := newServer(t, m, users)
	const button = `class="danger" data-now`
	operatorPage := getPageAs(s, "/plan", tokens[config.Operator])
	if strings.Contains(operatorPage, button) || !strings.Contains(operatorPage, "requires the role approver") {
		t.Errorf("the operator's page:\n%s", operatorPage)
	}
	if !strings.Contains(getPageAs(s, "/plan", tokens[config.Approver]), button) {
		t.Error("the approver has no button")
	}
}

func TestUsers_InvalidTokensAreRejected(t *testing.T) {
	users, tokens := testUsers(t)
	s := newServer(t, waiting(), func(o *Options) { users(o); o.Token = config.Secret{} })
	valid := tokens[config.Approver]
	_, secret, _ := strings.Cut(valid, ".")
	for name, token := range map[string]string{"another user's name": "vera." + secret, "no user name": secret, "an unknown name": "eve." + secret, "truncated": valid[:len(valid)-1], "empty": ""} {
		if w := post(s, advancePath, `{}`, bearer(token)); w.Code != http.StatusForbidden {
			t.Errorf("%s: HTTP %d", name, w.Code)
		}
	}
	if w := get(s, "/api/v1/migrations"); w.Code != http.StatusUnauthorized {
		t.Errorf("without a token: HTTP %d", w.Code)
	}
}

func TestUsers_AllowNonLoopbackListener(t *testing.T) {
	users, _ := testUsers(t)
	o := Options{Listen: "0.0.0.0:0"}
	users(&o)
	o.Token = config.Secret{}
	if _, err := New(one{waiting()}, o); err != nil {
		t.Error(err)
	}
}

// A role refusal from the state machine has the same status code as one from the middleware.
func TestRoleRefusal_ReturnsForbidden(t *testing.T) {
	m := waiting()
	m.now.RunStatus = status.NeedsApproval
	m.do = func(orchestrate.Command) error { return &orchestrate.Refusal{Code: "role", Exit: 3, Message: "no"} }
	if w := post(newServer(t, m, nil), advancePath, `{}`, nil); w.Code != http.StatusForbidden {
		t.Errorf("HTTP %d", w.Code)
	}
}

// The response is 202, because a script would take 200 to mean that the plan has started.
func TestFirstApproval_ReturnsAcceptedAndNamesNextApprover(t *testing.T) {
	users, tokens := testUsers(t)
	m := offeringFinalize()
	m.do = func(orchestrate.Command) error {
		m.publish(func(now *status.Status) {
			now.Approvals = &status.Approvals{Plan: "finalize", Phase: cluster.Finalize, Digest: "d1", Needed: 2, Given: []status.Approval{{By: "ann"}}, Awaited: "bob"}
		})
		return nil
	}
	s := newServer(t, m, users)
	const form = `action="` + advancePath + `"`
	if body := getPageAs(s, "/plan", tokens[config.Approver]); !strings.Contains(body, form) {
		t.Fatalf("no form before the approval:\n%s", body)
	}
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		w := post(s, advancePath, `{"digest":"d1","confirm":"payments"}`, bearer(tokens[config.Approver]))
		if w.Code != http.StatusAccepted || time.Since(start) > 0 {
			t.Errorf("HTTP %d after %s: %s", w.Code, time.Since(start), w.Body)
		}
	})
	for _, path := range []string{"/", "/plan"} {
		if body := getPageAs(s, path, tokens[config.Approver]); strings.Contains(body, form) || !strings.Contains(body, "ann approved the plan finalize; it still needs approval by bob") {
			t.Errorf("%s for the user who has approved:\n%s", path, body)
		}
	}
}

// Each page has its own forms, so each must check the user's role.
func TestPages_HideUnauthorizedForms(t *testing.T) {
	users, tokens := testUsers(t)
	m, down := offeringFinalize(), false
	m.allow(commands.DeclareLost, "1")
	m.allow(commands.Override, "isr-full")
	m.allow(commands.Drill, "")
	m.allow(commands.Abandon, "")
	m.now.Nodes = []status.Node{{ID: 1, Role: cluster.Broker, Host: "b1", Running: &down}}
	m.now.Gates = []status.Gate{{Name: "isr-full", Kind: "availability", Verdict: "fail", Subjects: []string{"orders-1"}, Blocks: []string{"enter finalize"}}}
	m.do = func(orchestrate.Command) error {
		return &orchestrate.Refusal{Code: "no-digest", Exit: 4, Plan: &status.Plan{Phase: cluster.Initial, Digest: "b1", Revert: true, Steps: m.now.Plan.Steps}}
	}
	s := newServer(t, m, users)
	const form = `class="approve" method="post"`
	for path := range s.views() {
		getAs := func(role config.Role) string {
			r := httptest.NewRequest(http.MethodGet, "http://localhost:8420"+path+"?name=payments&id=1", nil)
			bearer(tokens[role])(r)
			w := httptest.NewRecorder()
			s.Handler().ServeHTTP(w, r)
			if w.Code != http.StatusOK {
				t.Errorf("%s: HTTP %d", path, w.Code)
			}
			return w.Body.String()
		}
		offered := strings.Contains(getAs(config.Approver), form)
		if viewer := getAs(config.Viewer); strings.Contains(viewer, form) || offered && !strings.Contains(viewer, "vera has the read-only role viewer") {
			t.Errorf("%s shows a button to a viewer or does not explain its absence", path)
		}
		needsApprover := path == "/back" || path == "/plan" || path == "/abandon"
		if operator := getAs(config.Operator); needsApprover && (!offered || strings.Contains(operator, form) || !strings.Contains(operator, "otto has the role operator")) {
			t.Errorf("%s offers an approver a button: %t; an operator:\n%s", path, offered, operator)
		}
		if path == "/node" && !offered {
			t.Error("/node offers no override for a lost broker, so its form was not tested")
		}
	}
}
