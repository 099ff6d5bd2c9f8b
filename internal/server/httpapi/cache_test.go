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

// getGzipped requests a path with gzip encoding and returns the decompressed body.
func getGzipped(t *testing.T, s *Server, path, token string) string {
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

// A cached response must not be served to a user with different permissions, or after a newer
// status is published.
func TestResponseCache_IsPerUserAndCurrent(t *testing.T) {
	users, tokens := testUsers(t)
	m := waiting()
	s := newServer(t, m, users)
	const button, path = "Review the plan", "/api/v1/migrations/payments"
	for range 2 {
		for _, live := range []string{"/", "/fragment"} {
			for _, role := range []config.Role{config.Approver, config.Viewer, config.Operator} {
				shown := getGzipped(t, s, live, tokens[role])
				if allowed := role != config.Viewer; strings.Contains(shown, button) != allowed || strings.Contains(shown, "vera has the read-only role viewer") == allowed {
					t.Errorf("%s for a %s:\n%s", live, role, shown)
				}
				if shown != getPageAs(s, live, tokens[role]) {
					t.Errorf("%s differs when it is compressed", live)
				}
			}
		}
	}
	if getGzipped(t, s, path, tokens[config.Viewer]) != getPageAs(s, path, tokens[config.Viewer]) {
		t.Error("the status differs when it is compressed")
	}
	m.publish(func(now *status.Status) { now.Story.Headline = "something newer" })
	for _, read := range []string{"/", "/fragment", path} {
		if !strings.Contains(getGzipped(t, s, read, tokens[config.Viewer]), "something newer") {
			t.Errorf("%s is stale", read)
		}
	}
}
