package httpapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
)

// loadSpec returns the served description after kin-openapi has validated it.
func loadSpec(t *testing.T, s *Server) *openapi3.T {
	t.Helper()
	doc, err := openapi3.NewLoader().LoadFromData([]byte(getPageAs(s, specPath, "s3cret")))
	if err == nil {
		err = doc.Validate(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

func withProviderAt(issuer string) func(*Options) {
	return func(o *Options) {
		o.Pages = config.Service{URL: "http://localhost:8420/migrator", Login: &config.Login{Issuer: issuer, ClientID: "migrator", Name: "email", Claim: "groups"}}
	}
}

func TestOpenAPI_DescribesAccessAndOperationIDs(t *testing.T) {
	for name, row := range map[string]struct {
		change           func(*Options)
		security, server string
	}{
		"no authentication": {nil, "[map[bearerToken:[]] map[basicToken:[]] map[]]", "/"},
		"token":             {withToken, "[map[bearerToken:[]] map[basicToken:[]]]", "/"},
		"login and prefix": {func(o *Options) { withToken(o); withProviderAt("http://127.0.0.1")(o) },
			"[map[bearerToken:[]] map[basicToken:[]] map[sessionCookie:[]]]", "/migrator"},
	} {
		t.Run(name, func(t *testing.T) {
			doc := loadSpec(t, newServer(t, waiting(), row.change))
			if got := fmt.Sprint(doc.Security); got != row.security || doc.Servers[0].URL != row.server {
				t.Errorf("security %s, server %s", got, doc.Servers[0].URL)
			}
			for _, requirement := range doc.Security {
				for scheme := range requirement {
					if doc.Components.SecuritySchemes[scheme] == nil {
						t.Errorf("the scheme %s is not defined", scheme)
					}
				}
			}
			if got := fmt.Sprint(doc.Paths.Value(healthPath).Get.Security); got != "&[map[]]" {
				t.Errorf("%s requires %s", healthPath, got)
			}
			for path, item := range doc.Paths.Map() {
				for method, o := range item.Operations() {
					if o.OperationID == "" { // Validate rejects duplicates
						t.Errorf("%s %s has no operation ID", method, path)
					}
				}
			}
		})
	}
}

// failingEvidence fails after the handler has set the headers of a download.
type failingEvidence struct{ one }

func (failingEvidence) Evidence(string, io.Writer) error { return errors.New("a blob is missing") }

// Every operation meets every situation. The status must be listed for the operation,
// not only covered by default, and the body must match its schema.
func TestOpenAPI_ListsEveryResponse(t *testing.T) {
	users, tokens := testUsers(t)
	type exchange struct {
		m *stub
		s *Server
		r *http.Request
	}
	header := func(key, value string) func(exchange) { return func(e exchange) { e.r.Header.Set(key, value) } }
	body := func(text string) func(exchange) {
		return func(e exchange) { e.r.Body = io.NopCloser(strings.NewReader(text)) }
	}
	refusal := func(exit int) func(exchange) {
		return func(e exchange) {
			e.m.do = func(orchestrate.Command) error {
				return &orchestrate.Refusal{Code: "no", Exit: exit, Plan: e.m.now.Plan}
			}
		}
	}
	situations := map[string]func(exchange){
		"success":       func(exchange) {},
		"no token":      header("Authorization", ""),
		"wrong token":   header("Authorization", "Bearer wrong"),
		"viewer":        header("Authorization", "Bearer "+tokens[config.Viewer]),
		"other origin":  header("Sec-Fetch-Site", "cross-site"),
		"form":          func(e exchange) { header("Content-Type", formType)(e); body("")(e) },
		"rejected form": header("Content-Type", formType),
		"browser":       func(e exchange) { header("Authorization", "")(e); header("Accept", "text/html")(e) },
		"other host":    func(e exchange) { e.r.Host = "wiki.example.com" },
		"large body":    body(strings.Repeat(" ", maxBody+1)),
		"bad body":      body("{"),
		"bad query":     func(e exchange) { e.r.URL.RawQuery = "timeout=x&after=x&to=x&lines=x&of=x" },
		"unknown name": func(e exchange) {
			e.r.URL.Path, e.r.URL.RawQuery = strings.Replace(e.r.URL.Path, "payments", "orders", 1), "name=orders"
		},
		"unknown node or file": func(e exchange) {
			e.r.URL.Path = strings.NewReplacer("/2/", "/9/", "c0ffee", "decade").Replace(e.r.URL.Path)
		},
		"stale digest": refusal(4),
		"failing gate": refusal(3),
		"stopping":     refusal(5),
		"unhealthy":    func(e exchange) { e.m.now.Blocked = &status.Reason{What: "journal: no space left", Journal: true} },
		"failure":      func(e exchange) { e.s.service = failingEvidence{one{e.m}} },
		"cached": func(e exchange) {
			if e.r.Method == http.MethodGet && e.r.URL.Path != eventsPath {
				w := httptest.NewRecorder()
				e.s.Handler().ServeHTTP(w, e.r.Clone(e.r.Context()))
				e.r.Header.Set("If-None-Match", w.Header().Get("ETag"))
			}
		},
		"throttled": func(e exchange) {
			for i := range failureBurst {
				_, _, end := e.s.door.Load().limiter.begin("192.0.2.1", [32]byte{byte(i)}, epoch)
				end(false)
			}
		},
		"first approval": func(e exchange) {
			e.m.now.Approvals = &status.Approvals{Plan: "finalize", Digest: "d1", Needed: 2, Given: []status.Approval{{By: "ann"}}}
		},
	}
	options := func(o *Options) { users(o); withProviderAt("http://127.0.0.1")(o) }
	s := newServer(t, waiting(), options)
	doc := loadSpec(t, s)
	seen := map[int]bool{}
	for path, item := range doc.Paths.Map() {
		for method, o := range item.Operations() {
			at := "http://localhost:8420" + strings.NewReplacer("{name}", "payments", "{id}", "2", "{sha}", "c0ffee").Replace(path)
			validated := map[string]bool{}
			for name, arrange := range situations {
				m := waiting()
				m.now.RunStatus = status.Executing // so that no command waits for its effect
				ctx, cancel := context.WithCancel(t.Context())
				cancel() // ends streams and long polls at once
				s.service = one{m}
				s.SetGrants(s.door.Load().grants)
				e := exchange{m, s, httptest.NewRequestWithContext(ctx, method, at, strings.NewReader(`{"digest":"d1"}`))}
				bearer("s3cret")(e.r)
				arrange(e)
				w := httptest.NewRecorder()
				e.s.Handler().ServeHTTP(w, e.r)
				seen[w.Code] = true
				if o.Responses.Status(w.Code) == nil {
					t.Errorf("%s, %s: HTTP %d is not listed", o.OperationID, name, w.Code)
				}
				kind := w.Header().Get("Content-Type")
				if !strings.Contains(kind, "json") && w.Body.Len() > 0 { // nothing to check but the media type
					if listed := o.Responses.Status(w.Code); listed != nil && listed.Value.Content.Get(kind) == nil {
						t.Errorf("%s, %s: HTTP %d with unlisted %s", o.OperationID, name, w.Code, kind)
					}
					continue
				}
				if validated[w.Body.String()] { // validation compiles the schema each time
					continue
				}
				validated[w.Body.String()] = true
				err := openapi3filter.ValidateResponse(t.Context(), &openapi3filter.ResponseValidationInput{
					RequestValidationInput: &openapi3filter.RequestValidationInput{Request: e.r, Route: &routers.Route{Spec: doc, Path: path, PathItem: item, Method: method, Operation: o}},
					Status:                 w.Code, Header: w.Header(), Body: io.NopCloser(w.Body),
					Options: &openapi3filter.Options{ExcludeResponseBody: path == eventsPath && w.Code == http.StatusOK},
				})
				if err != nil {
					t.Errorf("%s, %s: HTTP %d: %.600s", o.OperationID, name, w.Code, err)
				}
			}
		}
	}
	for code := range statusMeanings {
		if !seen[code] {
			t.Errorf("no situation produces HTTP %d", code)
		}
	}
}
