package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
)

var approver = config.User{Name: "ann@example.com", Role: config.Approver}

// restart starts a service with a login on the data directory.
func restart(t *testing.T, dir string, change func(*Options)) *Server {
	t.Helper()
	return newServer(t, waiting(), func(o *Options) {
		withProviderAt("http://127.0.0.1")(o)
		o.DataDir = dir
		if change != nil {
			change(o)
		}
	})
}

// deadlineRecorder supports the write deadline of an event stream.
type deadlineRecorder struct{ *httptest.ResponseRecorder }

func (deadlineRecorder) SetWriteDeadline(time.Time) error { return nil }

func withSession(s *Server, method, path, cookie string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "http://localhost:8420"+path, nil)
	r.AddCookie(&http.Cookie{Name: sessionCookie, Value: "of-another-service"})
	r.AddCookie(&http.Cookie{Name: sessionCookie, Value: cookie})
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(deadlineRecorder{w}, r)
	return w
}

func admitted(s *Server, cookie string) bool {
	return withSession(s, http.MethodGet, "/api/v1/migrations", cookie).Code == http.StatusOK
}

func sessionFiles(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "sessions", "*"))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestSession_SurvivesRestartWithoutStoringCookie(t *testing.T) {
	dir := t.TempDir()
	cookie := restart(t, dir, nil).sessions.store.create(config.User{Name: "vera", Role: config.Viewer})
	s := restart(t, dir, nil)
	if w := withSession(s, http.MethodPost, pausePath, cookie); !admitted(s, cookie) || !strings.Contains(w.Body.String(), "vera has the read-only role viewer") {
		t.Errorf("after the restart a command gets HTTP %d: %s", w.Code, w.Body)
	}
	file := sessionFiles(t, dir)[0]
	data, _ := os.ReadFile(file)
	if strings.Contains(file+string(data), cookie) || admitted(s, filepath.Base(file)) {
		t.Errorf("%s can be used to log in: %s", file, data)
	}
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
		t.Errorf("%v, %v", info, err)
	}
}

func TestSession_IsDiscardedAtRestartWhenInvalid(t *testing.T) {
	rewrite := func(old, replacement string) func(*Options) {
		return func(o *Options) {
			file := sessionFiles(t, o.DataDir)[0]
			data, _ := os.ReadFile(file)
			if err := os.WriteFile(file, []byte(strings.Replace(string(data), old, replacement, 1)), 0o600); err != nil {
				t.Error(err)
			}
		}
	}
	for name, change := range map[string]func(*Options){
		"expired":        func(o *Options) { o.Now = func() time.Time { return epoch.Add(sessionTTL) } },
		"roles changed":  func(o *Options) { o.Pages.Login.Roles = []config.LoginRole{{Value: "staff", Role: config.Viewer}} },
		"issuer changed": func(o *Options) { o.Pages.Login.Issuer += "/other" },
		"login removed":  func(o *Options) { o.Pages.Login = nil; withToken(o) },
		"truncated file": rewrite("}", ""),
		"no role":        rewrite("approver", ""),
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			cookie := restart(t, dir, nil).sessions.store.create(approver)
			if admitted(restart(t, dir, change), cookie) || len(sessionFiles(t, dir)) > 0 {
				t.Error("the session or its file is still there")
			}
		})
	}
}

func TestSession_WorksWhenItCannotBeStored(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "sessions"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s := restart(t, dir, nil)
	cookie := s.sessions.store.create(approver)
	if !admitted(s, cookie) {
		t.Error("the user is locked out")
	}
	if w := withSession(s, http.MethodPost, logoutPath, cookie); w.Code != http.StatusOK || admitted(s, cookie) {
		t.Errorf("the logout: HTTP %d", w.Code)
	}
}

func TestLogout_EndsOnlyThatUsersSessions(t *testing.T) {
	dir := t.TempDir()
	s := restart(t, dir, nil)
	first, second, other := s.sessions.store.create(approver), s.sessions.store.create(approver), s.sessions.store.create(config.User{Name: "bob", Role: config.Viewer})
	withSession(s, http.MethodPost, logoutPath, second)
	for _, s := range []*Server{s, restart(t, dir, nil)} {
		if admitted(s, first) || admitted(s, second) || !admitted(s, other) {
			t.Errorf("admitted: %t, %t, and the other user %t", admitted(s, first), admitted(s, second), admitted(s, other))
		}
	}
}

func TestSessionStore_EvictsOldestSessionOfSameUser(t *testing.T) {
	dir, now := t.TempDir(), epoch
	s := restart(t, dir, func(o *Options) { o.Now = func() time.Time { return now } })
	other := s.sessions.store.create(config.User{Name: "bob", Role: config.Viewer})
	var cookies []string
	for range maxSessionsPerUser + 1 {
		now = now.Add(time.Second)
		cookies = append(cookies, s.sessions.store.create(approver))
	}
	if admitted(s, cookies[0]) || !admitted(s, cookies[1]) || !admitted(s, other) || len(sessionFiles(t, dir)) != maxSessionsPerUser+1 {
		t.Errorf("admitted: oldest %t, next %t, other user %t; %d files", admitted(s, cookies[0]), admitted(s, cookies[1]), admitted(s, other), len(sessionFiles(t, dir)))
	}
}

func TestLongRequests_EndWithSession(t *testing.T) {
	for path, want := range map[string]string{eventsPath: "event: end\nid: 0\ndata: \"the session has ended\"", "/api/v1/migrations/payments/wait?for=finished": `"reached":false`} {
		for _, logout := range []bool{true, false} {
			t.Run(fmt.Sprint(path, " logout=", logout), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := restart(t, "", func(o *Options) { o.Now = time.Now })
					cookie := s.sessions.store.create(approver)
					time.Sleep(sessionTTL - time.Minute) // virtual time
					start, lifetime := time.Now(), time.Minute
					if logout {
						lifetime = time.Second
						time.AfterFunc(lifetime, func() { withSession(s, http.MethodPost, logoutPath, cookie) })
					}
					defer time.AfterFunc(time.Hour, func() { close(s.stop) }).Stop()
					w := withSession(s, http.MethodGet, path, cookie)
					if took := time.Since(start); took != lifetime || !strings.Contains(w.Body.String(), want) || admitted(s, cookie) {
						t.Errorf("ended after %s, want %s: %.200s", took, lifetime, w.Body)
					}
				})
			})
		}
	}
}

func TestForm_AsksForLoginAfterSessionEnded(t *testing.T) {
	w := post(restart(t, "", nil), pausePath, "", func(r *http.Request) {
		r.Header.Set("Content-Type", formType)
		r.Header.Set("Accept", "text/html")
	})
	if body := w.Body.String(); w.Code != http.StatusUnauthorized || !strings.Contains(body, `href="/migrator/login"`) || strings.Contains(body, "payments") {
		t.Errorf("HTTP %d: %s", w.Code, body)
	}
}
