package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
)

// beginLogin starts a login and returns the callback that would finish it.
func beginLogin(t *testing.T, s *Server, address string) *http.Request {
	t.Helper()
	w := get(s, loginPath)
	to, err := url.Parse(w.Header().Get("Location"))
	if err != nil || w.Code != http.StatusFound {
		t.Fatalf("HTTP %d, %v", w.Code, err)
	}
	r := httptest.NewRequest(http.MethodGet, "http://localhost:8420"+callbackPath+"?code=wrong&state="+to.Query().Get("state"), nil)
	r.RemoteAddr = address + ":5"
	r.AddCookie(w.Result().Cookies()[0])
	return r
}

func send(s *Server, r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r.Clone(r.Context()))
	return w
}

func TestCallback_ThrottlesFailuresByAddress(t *testing.T) {
	p := startProvider(t)
	s := newServer(t, waiting(), withProviderAt(p.url))
	var last *http.Request
	for i := range failureBurst {
		last = beginLogin(t, s, "192.0.2.1")
		if w := send(s, last); w.Code != http.StatusBadGateway {
			t.Fatalf("callback %d: HTTP %d", i, w.Code)
		}
	}
	exchanged := p.exchanged
	if w := send(s, beginLogin(t, s, "192.0.2.1")); w.Code != http.StatusTooManyRequests || w.Header().Get("Retry-After") != "6" || len(w.Result().Cookies()) > 0 {
		t.Errorf("one more: HTTP %d, %v", w.Code, w.Header())
	}
	if w := send(s, last); w.Code != http.StatusForbidden {
		t.Errorf("a repeated callback: HTTP %d", w.Code)
	}
	if p.exchanged != exchanged {
		t.Error("a rejected callback reached the provider")
	}
	if w := send(s, beginLogin(t, s, "192.0.2.2")); w.Code != http.StatusBadGateway {
		t.Errorf("another address: HTTP %d", w.Code)
	}
}

func TestCallback_DoesNotThrottleSuccessfulLogins(t *testing.T) {
	c, at := startProvider(t).browser(t, waiting())
	for i := range 2 * failureBurst {
		if answer, _ := open(t, c, at+loginPath); answer.StatusCode != http.StatusOK {
			t.Fatalf("login %d: HTTP %d", i, answer.StatusCode)
		}
	}
}

func TestCallback_HangingProviderBlocksNoOtherRequest(t *testing.T) {
	p := startProvider(t)
	arrived, release := make(chan struct{}, 4*maxCallbacks), make(chan struct{})
	p.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != "/token" {
			return false
		}
		arrived <- struct{}{}
		<-release
		w.WriteHeader(http.StatusGatewayTimeout)
		return true
	}
	s := newServer(t, waiting(), func(o *Options) { withProviderAt(p.url)(o); withToken(o) })
	cookie := s.sessions.store.create(approver)
	var pending sync.WaitGroup
	defer pending.Wait()
	defer close(release)
	for i := range maxCallbacks {
		r := beginLogin(t, s, fmt.Sprint("192.0.2.", i))
		pending.Go(func() { send(s, r) })
		<-arrived
	}
	if w := send(s, beginLogin(t, s, "192.0.2.100")); w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" {
		t.Errorf("one more callback: HTTP %d", w.Code)
	}
	if w := post(s, pausePath, "", bearer("s3cret")); w.Code != http.StatusOK || !admitted(s, cookie) {
		t.Errorf("a command: HTTP %d; a session is admitted: %t", w.Code, admitted(s, cookie))
	}
}

func TestLogin_BoundsCookiesOfUnfinishedLogins(t *testing.T) {
	c, at := startProvider(t).browser(t, waiting())
	c.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	var answer *http.Response
	for i := range 5 * maxAttempts {
		answer, _ = open(t, c, at+loginPath+"?to=/"+strings.Repeat("x", maxReturnPath-1+i%2*2000))
	}
	if header := answer.Request.Header.Get("Cookie"); len(answer.Request.Cookies()) != maxAttempts || len(header) > 6<<10 {
		t.Errorf("%d cookies in %d bytes", len(answer.Request.Cookies()), len(header))
	}
}

func TestLogin_AsAnotherUserEndsPreviousSession(t *testing.T) {
	p := startProvider(t)
	c, at := p.browser(t, waiting())
	answer, _ := open(t, c, at)
	first := c.Jar.Cookies(answer.Request.URL)
	p.claims["email"] = "bob@example.com"
	open(t, c, at+loginPath)
	c.Jar.SetCookies(answer.Request.URL, first)
	if _, body := open(t, c, at); strings.Contains(body, "ann@example.com") {
		t.Error("the first user's cookie still works")
	}
}
