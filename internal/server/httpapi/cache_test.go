package httpapi

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/engine/status"
)

// packed is what a browser reads of an answer that it lets be compressed.
func packed(t *testing.T, s *Server, path, token string) string {
	t.Helper()
	r := httptest.NewRequest(http.MethodGet, "http://localhost:8420"+path, nil)
	r.Header.Set("Accept-Encoding", "gzip")
	bearer(token)(r)
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r)
	if w.Header().Get("Content-Encoding") != "gzip" {
		t.Fatalf("%s: HTTP %d, not compressed", path, w.Code)
	}
	body, err := gzip.NewReader(w.Body)
	if err != nil {
		t.Fatal(err)
	}
	all, err := io.ReadAll(body)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return string(all)
}

// What is made once for all is never shown to somebody with other rights, nor after
// something newer was published.
func TestWhoReadsAfterOthersGetsHisOwnAndTheNewest(t *testing.T) {
	users, tokens := crowd(t)
	m := waiting()
	s := newServer(t, m, users)
	const button, path = "Review the plan", "/api/v1/migrations/payments"
	for range 2 {
		for _, live := range []string{"/", "/fragment"} {
			for _, role := range []config.Role{config.Approver, config.Viewer, config.Operator} {
				shown := packed(t, s, live, tokens[role])
				if may := role != config.Viewer; strings.Contains(shown, button) != may || strings.Contains(shown, "vera has the read-only role viewer") == may {
					t.Errorf("%s for a %s:\n%s", live, role, shown)
				}
				if shown != page(s, live, tokens[role]) {
					t.Errorf("%s differs when it is compressed", live)
				}
			}
		}
	}
	if packed(t, s, path, tokens[config.Viewer]) != page(s, path, tokens[config.Viewer]) {
		t.Error("the status differs when it is compressed")
	}
	m.publish(func(now *status.Status) { now.Story.Headline = "something newer" })
	for _, read := range []string{"/", "/fragment", path} {
		if !strings.Contains(packed(t, s, read, tokens[config.Viewer]), "something newer") {
			t.Errorf("%s is old", read)
		}
	}
}
