package httpapi

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

const form = "application/x-www-form-urlencoded"

func submit(s *Server, verb string, fields url.Values) (code int, location, body string) {
	w := post(s, "/api/v1/migrations/payments/"+verb, fields.Encode(), func(r *http.Request) { r.Header.Set("Content-Type", form) })
	return w.Code, w.Header().Get("Location"), w.Body.String()
}

// fakeRevert handles a revert like the state machine: without the matching digest, it returns a
// refusal that contains the plan.
func fakeRevert(c orchestrate.Command) error {
	shown := &status.Plan{Name: "back-to-" + string(c.To), Digest: "5d1c", Revert: true, Steps: []status.StepView{{Step: plan.Step{ID: "stop-controllers", Sentence: "stop the controllers"}}}}
	if c.Digest == shown.Digest {
		return nil
	}
	return &orchestrate.Refusal{Code: map[bool]string{true: "no-digest", false: "stale-digest"}[c.Digest == ""], Exit: 4, Message: "read it again", Plan: shown}
}

func TestPages_RenderAndEscapeUntrustedText(t *testing.T) {
	m := waiting()
	hostile := `<script>alert("x")</script>`
	m.do = fakeRevert
	m.now.Gates = []status.Gate{{Name: "running", Kind: "availability", Verdict: "fail", Evidence: hostile, ToDo: hostile, Source: hostile, Subjects: []string{hostile}}}
	m.now.Nodes = []status.Node{{ID: 1, Role: cluster.Broker, Host: hostile, Rack: hostile, Unknown: hostile}}
	m.now.Plan.Steps[0].Warnings, m.now.Story.Headline = []string{hostile}, hostile
	s := newServer(t, m, nil)
	for path := range s.views() {
		w := get(s, path+"?name=payments&id=1&show="+url.QueryEscape(hostile))
		if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "<script>alert") || !strings.Contains(w.Body.String(), "&lt;script&gt;") {
			t.Errorf("%s: HTTP %d:\n%s", path, w.Code, w.Body)
		}
	}
	for _, c := range m.commands() {
		if previews := c.Verb == orchestrate.Revert || c.Verb == orchestrate.Node; !previews || c.Digest != "" || c.Confirm != "" {
			t.Errorf("opening the pages sent the command %+v", c)
		}
	}
	for path, code := range map[string]int{"/node?id=77": http.StatusNotFound, "/node?id=x": http.StatusBadRequest, "/nodes?name=orders": http.StatusNotFound, "/back?to=hybrid": http.StatusBadRequest} {
		if w := get(s, path); w.Code != code {
			t.Errorf("%s: HTTP %d, want %d", path, w.Code, code)
		}
	}
}

func TestForm_RejectionIsShownOnItsPage(t *testing.T) {
	m := waiting()
	m.now.RunStatus = status.Reverting
	m.do = fakeRevert
	s := newServer(t, m, nil)
	code, _, body := submit(s, "revert", url.Values{"page": {"/back"}, "to": {"load"}, "digest": {"old"}, "confirm": {"payments"}})
	for _, part := range []string{"Read it again", "payments: Revert</title>", `name="to" value="load"`, `name="digest" value="5d1c"`} {
		if code != http.StatusConflict || !strings.Contains(body, part) {
			t.Errorf("HTTP %d without %q:\n%s", code, part, body)
		}
	}
	code, location, _ := submit(s, "revert", url.Values{"page": {"/back"}, "to": {"load"}, "digest": {"5d1c"}, "confirm": {"payments"}})
	if code != http.StatusSeeOther || location != "/?name=payments" {
		t.Errorf("HTTP %d to %q", code, location)
	}
	if code, _, body := submit(s, "revert", url.Values{"page": {"https://elsewhere.example/"}, "digest": {"old"}}); code != http.StatusConflict || !strings.Contains(body, `id="regions"`) {
		t.Errorf("invalid page: HTTP %d:\n%s", code, body)
	}
}

func TestNodePage_OffersOverrideForLostBroker(t *testing.T) {
	m, off := waiting(), false
	m.now.Nodes = []status.Node{{ID: 2, Role: cluster.Broker, Running: &off}}
	m.allow(commands.DeclareLost, "2")
	s := newServer(t, m, nil)
	if w := get(s, "/node?id=2"); !strings.Contains(w.Body.String(), `name="accept" value="broker-2"`) {
		t.Errorf("the page offers no override for the lost broker:\n%s", w.Body)
	}
	m.do = func(orchestrate.Command) error {
		return &orchestrate.Refusal{Code: "not-lost", Exit: 3, Message: "the cluster counts it as live"}
	}
	code, _, body := submit(s, "advance", url.Values{"page": {"/node"}, "id": {"2"}, "accept": {"broker-2"}, "reason": {"its disk is gone"}})
	if code != http.StatusUnprocessableEntity || !strings.Contains(body, "counts it as live") || !strings.Contains(body, "<h1>Broker 2") {
		t.Errorf("HTTP %d:\n%s", code, body)
	}
}

// A drill stops a controller, so a dashboard user must type the migration's name. The name in the
// URL is not a confirmation.
func TestDrillForm_RequiresTypedName(t *testing.T) {
	for name, row := range map[string]struct {
		fields url.Values
		code   int
		got    []orchestrate.Command
	}{
		"not typed":   {url.Values{"page": {"/drill"}, "kind": {"clean"}}, http.StatusUnprocessableEntity, nil},
		"typed":       {url.Values{"page": {"/drill"}, "kind": {"clean"}, "confirm": {"payments"}}, http.StatusSeeOther, []orchestrate.Command{{Verb: orchestrate.Drill, Kind: "clean", Confirm: "payments", Actor: "dashboard at 192.0.2.1"}}},
		"by a script": {url.Values{"kind": {"crash"}}, http.StatusSeeOther, []orchestrate.Command{{Verb: orchestrate.Drill, Kind: "crash", Actor: "dashboard at 192.0.2.1"}}},
	} {
		t.Run(name, func(t *testing.T) {
			m := waiting()
			m.now.RunStatus = status.Executing
			code, _, _ := submit(newServer(t, m, nil), "drill", row.fields)
			if diff := cmp.Diff(row.got, m.commands()); diff != "" || code != row.code {
				t.Errorf("HTTP %d, want %d; commands (-want +got):\n%s", code, row.code, diff)
			}
		})
	}
}

func TestOverrideForm_RedirectsToChecks(t *testing.T) {
	m := waiting()
	code, location, _ := submit(newServer(t, m, nil), "advance", url.Values{"page": {"/checks"}, "accept": {"isr-full"}, "reason": {"scratch data"}})
	want := []orchestrate.Command{{Verb: orchestrate.Advance, Accept: "isr-full", Reason: "scratch data", Actor: "dashboard at 192.0.2.1"}}
	if diff := cmp.Diff(want, m.commands()); diff != "" || code != http.StatusSeeOther || location != "/checks?name=payments" {
		t.Errorf("HTTP %d to %q; commands (-want +got):\n%s", code, location, diff)
	}
}

func TestAdvanceForm_SkipsPlan(t *testing.T) {
	m := waiting()
	submit(newServer(t, m, nil), "advance", url.Values{"skip": {"features"}})
	if got := m.commands(); len(got) != 1 || got[0].Skip != "features" {
		t.Errorf("%+v", got)
	}
}

// twoMigrations is a fake service with two migrations.
type twoMigrations struct{ one }

func (twoMigrations) Names() []string { return []string{"payments", "orders"} }

func (t twoMigrations) Machine(string) (Machine, bool) { return t.m, true }

func TestRootPage_ListsMultipleClusters(t *testing.T) {
	const list = "<h1>Clusters</h1>"
	several, err := New(twoMigrations{one{waiting()}}, Options{Listen: "127.0.0.1:0", Now: func() time.Time { return epoch }})
	if err != nil {
		t.Fatal(err)
	}
	single := newServer(t, waiting(), nil)
	for name, row := range map[string]struct {
		server *Server
		path   string
		list   bool
	}{
		"several": {several, "/", true}, "several, one named": {several, "/?name=payments", false}, "single": {single, "/", false}, "single, list requested": {single, "/all", true},
	} {
		if w := get(row.server, row.path); w.Code != http.StatusOK || strings.Contains(w.Body.String(), list) != row.list {
			t.Errorf("%s: HTTP %d:\n%s", name, w.Code, w.Body)
		}
	}
}
