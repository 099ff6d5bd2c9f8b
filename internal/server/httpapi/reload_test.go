package httpapi

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"migrator/internal/config"
)

func TestSetGrants_RevokesATokenAndEndsItsStream(t *testing.T) {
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
	s.SetGrants(config.Grants{Users: slices.DeleteFunc(slices.Clone(s.opts.Users), func(u config.User) bool { return u.Role == config.Viewer })})
	if rest, err := io.ReadAll(events); err != nil || !strings.Contains(string(rest), "event: end") {
		t.Errorf("the stream ended with %q, %v", rest, err)
	}
	if revoked, kept := ask("/api/v1/migrations", config.Viewer).StatusCode, ask("/api/v1/migrations", config.Operator).StatusCode; revoked != http.StatusForbidden || kept != http.StatusOK {
		t.Errorf("HTTP %d with the revoked token, and %d with another", revoked, kept)
	}
}

func TestSetGrants_EndsOnlyTheLongPollOfARevokedToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		users, tokens := testUsers(t)
		s := newServer(t, waiting(), users)
		var ended atomic.Bool
		go func() {
			getPageAs(s, "/api/v1/migrations/payments/wait?for=finished", tokens[config.Viewer])
			ended.Store(true)
		}()
		for _, left := range [][]config.User{s.opts.Users, nil} {
			synctest.Wait()
			s.SetGrants(config.Grants{Users: left})
			if synctest.Wait(); ended.Load() != (left == nil) {
				t.Errorf("ended: %v, with %d users", ended.Load(), len(left))
			}
		}
	})
}

func TestSetGrants_EndsSessionsAndTheirStreamsWhenRolesChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		s := restart(t, dir, func(o *Options) { o.Pages.Login.Roles = []config.LoginRole{{Value: "admins", Role: config.Approver}} })
		cookie, grants := s.sessions.store.create(approver), s.door.Load().grants
		if s.SetGrants(grants); !admitted(s, cookie) {
			t.Fatal("a reload without a change ended the session")
		}
		stream := make(chan string)
		go func() { stream <- withSession(s, http.MethodGet, eventsPath, cookie).Body.String() }()
		synctest.Wait()
		grants, _ = grants.Within(config.Grants{})
		s.SetGrants(grants)
		if !strings.Contains(<-stream, "event: end") || admitted(s, cookie) || len(sessionFiles(t, dir)) > 0 {
			t.Error("the session, its stream or its file is still there")
		}
	})
}
