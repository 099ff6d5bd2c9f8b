package httpapi

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestSetUsers_RevokesATokenAndEndsItsStream(t *testing.T) {
	users, tokens := testUsers(t)
	s := newServer(t, waiting(), func(o *Options) { users(o); o.Token = config.Secret{} })
	server := httptest.NewServer(s.Handler())
	defer server.Close()
	ask := func(path string, role config.Role) *http.Response {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+path, nil)
		bearer(tokens[role])(r)
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = answer.Body.Close() })
		return answer
	}
	events := bufio.NewReader(ask(eventsPath, config.Viewer).Body)
	nextEvent(t, events)
	s.SetUsers(slices.DeleteFunc(slices.Clone(s.opts.Users), func(u config.User) bool { return u.Role == config.Viewer }))
	if rest, err := io.ReadAll(events); err != nil || !strings.Contains(string(rest), "event: end") {
		t.Errorf("the stream ended with %q, %v", rest, err)
	}
	if revoked, kept := ask("/api/v1/migrations", config.Viewer).StatusCode, ask("/api/v1/migrations", config.Operator).StatusCode; revoked != http.StatusForbidden || kept != http.StatusOK {
		t.Errorf("HTTP %d with the revoked token, and %d with another", revoked, kept)
	}
	if s.CheckUsers(nil) == nil {
		t.Error("a reload may turn authentication off")
	}
}
