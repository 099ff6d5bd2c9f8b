package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/config"
	"migrator/internal/server/auth"
	"migrator/web"
)

const (
	loginPath    = "/login"
	callbackPath = "/login/callback"
	logoutPath   = "/logout"

	loginCode = "login"

	sessionCookie = "migrator_session"
	attemptCookie = "migrator_login_" // followed by the state, so that tabs log in independently

	sessionTTL = 12 * time.Hour // bounds how long a role revoked at the provider stays effective
	attemptTTL = 10 * time.Minute

	// These two keep a browser's Cookie header below the 8 KiB that proxies accept.
	maxAttempts   = 10
	maxReturnPath = 256

	maxCallbacks = 16 // concurrent callbacks that wait for the provider
)

// errSessionEnded cancels a request whose user logged out or whose session expired.
var errSessionEnded = errors.New("the session has ended")

// sessions manages dashboard logins.
type sessions struct {
	provider *auth.Provider // nil if login is not configured
	secure   bool           // the public URL uses HTTPS
	store    sessionStore

	failures  tokenLimiter  // failed callbacks by client address
	callbacks chan struct{} // one element for each callback in progress
}

func newSessions(o Options, public publicURL) *sessions {
	s := &sessions{secure: public.secure, store: sessionStore{now: o.Now, log: o.Log},
		failures: tokenLimiter{clients: map[string]*clientFailures{}}, callbacks: make(chan struct{}, maxCallbacks)}
	if o.DataDir != "" {
		s.store.dir = filepath.Join(o.DataDir, "sessions")
	}
	if cfg := o.Pages.Login; cfg != nil {
		s.provider = auth.NewProvider(*cfg, o.Pages.URL+callbackPath, o.Log)
		s.store.policy = policyOf(cfg)
	}
	s.store.load()
	return s
}

// of returns the request's session, or nil. There may be several cookies when
// services with different path prefixes share a host name.
func (s *sessions) of(r *http.Request) *session {
	for _, cookie := range r.CookiesNamed(sessionCookie) {
		if found := s.store.find(cookie.Value); found != nil {
			return found
		}
	}
	return nil
}

// inSession runs a request within a session. A read, such as an event stream
// or a long poll, ends with the session; a command that was accepted completes.
func (s *Server) inSession(c echo.Context, sess *session, next echo.HandlerFunc) error {
	if c.Request().Method != http.MethodGet {
		return next(c)
	}
	ctx, cancel := context.WithCancelCause(c.Request().Context())
	defer cancel(nil)
	end := func() { cancel(errSessionEnded) }
	defer context.AfterFunc(sess.active, end)()
	defer time.AfterFunc(sess.Expires.Sub(s.opts.Now()), end).Stop()
	c.SetRequest(c.Request().WithContext(ctx))
	return next(c)
}

// cookie returns a cookie that scripts cannot read and that cross-site POST requests do not
// include. SameSite is Lax because the provider's redirect is cross-site.
func (s *sessions) cookie(name, value, path string, ttl time.Duration) *http.Cookie {
	c := &http.Cookie{Name: name, Value: value, Path: path, MaxAge: int(ttl.Seconds()), HttpOnly: true, Secure: s.secure, SameSite: http.SameSiteLaxMode}
	if value == "" {
		c.MaxAge = -1
	}
	return c
}

// login redirects the browser to the provider, and stores the return path in a cookie.
func (s *Server) login(c echo.Context) error {
	attempt, location, err := s.sessions.provider.Begin(c.Request().Context())
	if err != nil {
		return loginProblem(err)
	}
	pending := pendingAttempts(c.Request())
	for _, oldest := range pending[:max(0, len(pending)+1-maxAttempts)] {
		s.setAttemptCookie(c, oldest, "")
	}
	to := c.QueryParam("to")
	if len(to) > maxReturnPath {
		to = "/"
	}
	s.setAttemptCookie(c, attempt.State, strings.Join([]string{attempt.Nonce, attempt.Verifier, base64.RawURLEncoding.EncodeToString([]byte(to))}, "."))
	return c.Redirect(http.StatusFound, location)
}

// pendingAttempts lists the states of a browser's unfinished logins. Browsers send the
// oldest cookie first.
func pendingAttempts(r *http.Request) (states []string) {
	for _, cookie := range r.Cookies() {
		if state, ok := strings.CutPrefix(cookie.Name, attemptCookie); ok {
			states = append(states, state)
		}
	}
	return states
}

func (s *Server) setAttemptCookie(c echo.Context, state, value string) {
	c.SetCookie(s.sessions.cookie(attemptCookie+state, value, s.public.prefix+loginPath, attemptTTL))
}

func (s *Server) setSessionCookie(c echo.Context, value string) {
	c.SetCookie(s.sessions.cookie(sessionCookie, value, cmp.Or(s.public.prefix, "/"), sessionTTL))
}

// loggedIn handles the provider's callback and creates the session.
func (s *Server) loggedIn(c echo.Context) error {
	state := c.QueryParam("state")
	var parts []string
	if cookie, err := c.Cookie(attemptCookie + state); err == nil {
		parts = strings.Split(cookie.Value, ".")
	}
	if len(parts) != 3 {
		return loginProblem(auth.ErrUnknownAttempt)
	}
	policy := s.door.Load().policy
	user, err := s.finishLogin(c, auth.Attempt{State: state, Nonce: parts[0], Verifier: parts[1]})
	if err != nil {
		s.opts.Log.Info("login failed", "address", c.RealIP(), "reason", err.Error())
		return err
	}
	// The new cookie replaces the previous user's, who could then no longer log out.
	if previous := s.sessions.of(c.Request()); previous != nil && previous.Name != user.Name {
		if err := s.endSessions(previous); err != nil {
			return err
		}
	}
	cookie := s.sessions.store.create(user)
	if s.door.Load().policy != policy {
		return loginProblem(&auth.RefusedError{Why: "the roles were reloaded during this login: log in again"})
	}
	s.opts.Log.Info("logged in", "person", user.Name, "role", string(user.Role), "address", c.RealIP())
	s.setSessionCookie(c, cookie)
	return s.redirect(c, http.StatusFound, safeReturnPath(parts[2]))
}

// finishLogin limits callbacks, because each one makes the service query the
// provider for a client that is not authenticated yet. A callback that is turned
// away keeps its cookie, so that reloading the page completes the login.
func (s *Server) finishLogin(c echo.Context, attempt auth.Attempt) (config.User, error) {
	select {
	case s.sessions.callbacks <- struct{}{}:
		defer func() { <-s.sessions.callbacks }()
	default:
		return config.User{}, retryLogin(c, http.StatusServiceUnavailable, "too many logins are waiting for the provider", 5*time.Second)
	}
	repeated, wait, end := s.sessions.failures.begin(c.RealIP(), sha256.Sum256([]byte(attempt.State)), s.opts.Now())
	if wait > 0 {
		return config.User{}, retryLogin(c, http.StatusTooManyRequests, "too many failed logins from "+c.RealIP(), wait)
	}
	s.setAttemptCookie(c, attempt.State, "")
	if repeated {
		return config.User{}, loginProblem(auth.ErrUnknownAttempt)
	}
	user, err := s.sessions.provider.Finish(c.Request().Context(), attempt, c.QueryParams())
	end(err == nil)
	if err != nil {
		return config.User{}, loginProblem(err)
	}
	return user, nil
}

func retryLogin(c echo.Context, status int, reason string, wait time.Duration) error {
	seconds := int(math.Ceil(wait.Seconds()))
	c.Response().Header().Set("Retry-After", strconv.Itoa(seconds))
	return &problem{Status: status, Code: loginCode, Exit: 1, Detail: fmt.Sprintf("%s: reload this page in %d s", reason, seconds)}
}

func loginProblem(err error) error {
	var refused *auth.RefusedError
	if errors.As(err, &refused) {
		return &problem{Status: http.StatusForbidden, Code: loginCode, Exit: 3, Detail: refused.Why}
	}
	return &problem{Status: http.StatusBadGateway, Code: loginCode, Exit: 1, Detail: err.Error()}
}

// safeReturnPath decodes the return path. It falls back to "/" unless the path is local, which
// prevents an open redirect.
func safeReturnPath(encoded string) string {
	to, err := base64.RawURLEncoding.DecodeString(encoded)
	u, parseErr := url.Parse(string(to))
	if err != nil || parseErr != nil || u.Host != "" || u.Scheme != "" || strings.HasPrefix(u.Path, loginPath) {
		return "/"
	}
	if location := u.RequestURI(); strings.HasPrefix(location, "/") && !strings.HasPrefix(location, "//") {
		return location
	}
	return "/"
}

func (s *Server) logout(c echo.Context) error {
	s.setSessionCookie(c, "")
	if sess := s.sessions.of(c.Request()); sess != nil {
		if err := s.endSessions(sess); err != nil {
			return err
		}
	}
	return s.tell(c, http.StatusOK, "Logged out", "This browser's session has ended.")
}

// endSessions ends all sessions of this session's user.
func (s *Server) endSessions(sess *session) error {
	s.opts.Log.Info("logged out", "person", sess.Name)
	if err := s.sessions.store.logout(sess.Name); err != nil {
		return &problem{Status: http.StatusInternalServerError, Code: loginCode, Exit: 1,
			Detail: fmt.Sprintf("the session has ended, but its file could not be deleted (%v): delete the file before the service restarts", err)}
	}
	return nil
}

// tell renders a message page for a user who is not logged in.
func (s *Server) tell(c echo.Context, code int, title, text string) error {
	var out bytes.Buffer
	page := web.Told{Frame: web.Frame{Title: title}, Text: text, Login: loginPath}
	if s.sessions.provider == nil { // the browser asks for the token again
		page.Login = "/"
	}
	if err := s.page.Draw(&out, "told", page); err != nil {
		return err
	}
	return c.HTMLBlob(code, out.Bytes())
}
