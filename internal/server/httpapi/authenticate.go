package httpapi

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/config"
	"migrator/internal/server/auth"
)

// caller is who sent a request. The zero one holds this service's own token, or
// needs none: it may do everything, and what it calls itself is taken.
type caller struct {
	name string
	role config.Role // empty: all rights
}

// serviceTokenActor is what the journal calls who comes with the service's token where
// people have tokens of their own.
const serviceTokenActor = "MIGRATOR_TOKEN"

// maxCachedTokens bounds what is remembered of right tokens.
const maxCachedTokens = 4096

// authenticator lets in who has a token.
type authenticator struct {
	own     config.Secret
	people  *auth.Users
	guesses tokenLimiter
	now     func() time.Time
	log     *slog.Logger
	// replaced is closed when a reload has installed another authenticator.
	replaced chan struct{}

	mu    sync.Mutex
	known map[[sha256.Size]byte]caller // by address and token: a hash is compared once
}

func newAuthenticator(own config.Secret, users []config.User, now func() time.Time, log *slog.Logger) *authenticator {
	return &authenticator{own: own, people: auth.NewUsers(users), now: now, log: log, replaced: make(chan struct{}), guesses: tokenLimiter{of: map[string]*clientFailures{}}, known: map[[sha256.Size]byte]caller{}}
}

// open says that no token is asked for.
func (d *authenticator) open() bool { return d.own.Empty() && !d.people.Any() }

// enter answers whose token it is. Too many wrong ones from an address make it
// wait, all but those who came from there with a right one before: a guess must
// not lock out who has to command a migration.
func (d *authenticator) enter(address, token string) (who caller, right bool, wait time.Duration) {
	key := sha256.Sum256([]byte(address + "\x00" + token))
	if who, ok := d.cachedUser(key); ok {
		return who, true, 0
	}
	repeated, wait, end := d.guesses.begin(address, key, d.now())
	if repeated || wait > 0 {
		return caller{}, false, wait
	}
	who, right = d.judge(token)
	end(right)
	if right {
		d.remember(key, who)
	} else {
		d.log.Warn("invalid token", "address", address)
	}
	return who, right, 0
}

func (d *authenticator) judge(token string) (caller, bool) {
	have, want := sha256.Sum256([]byte(token)), sha256.Sum256([]byte(d.own.Reveal()))
	if !d.own.Empty() && subtle.ConstantTimeCompare(have[:], want[:]) == 1 {
		if d.people.Any() {
			return caller{name: serviceTokenActor}, true
		}
		return caller{}, true
	}
	if !d.people.Any() {
		return caller{}, false
	}
	user, ok := d.people.Authenticate(token)
	return caller{name: user.Name, role: user.Role}, ok
}

func (d *authenticator) cachedUser(key [sha256.Size]byte) (caller, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	who, ok := d.known[key]
	return who, ok
}

func (d *authenticator) remember(key [sha256.Size]byte, who caller) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.known) >= maxCachedTokens {
		clear(d.known)
	}
	d.known[key] = who
}

// token asks for the token as a Bearer token, or as the password of HTTP Basic
// with any user, which is what browsers can send.
func (s *Server) token(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if s.unguarded(c.Request().URL.Path) {
			return next(c)
		}
		if one := s.sessions.of(c.Request()); one != nil {
			return s.inSession(c, one, next)
		}
		given, ok := givenToken(c.Request())
		if ok {
			who, right, wait := s.door.Load().enter(c.RealIP(), given)
			if right {
				c.Set(callerKey, who)
				return next(c)
			}
			if wait > 0 {
				return tooMany(c, wait)
			}
		}
		if !ok && s.sessions.provider != nil && forReading(c) {
			return s.redirect(c, http.StatusFound, loginPath+"?to="+url.QueryEscape(c.Request().URL.RequestURI()))
		}
		if !ok && s.sessions.provider != nil && isForm(c) && acceptsHTML(c) {
			return &problem{Status: http.StatusUnauthorized, Code: loginCode, Exit: 2, Detail: "Your session has ended, and nothing was executed. Log in and submit the form again."}
		}
		if s.sessions.provider == nil { // else a page whose session has ended would ask for a password
			c.Response().Header().Set("WWW-Authenticate", `Basic realm="migrator: any user, the token as password", charset="UTF-8"`)
		}
		if !ok {
			return &problem{Status: http.StatusUnauthorized, Code: "token", Exit: 2, Detail: "this service requires " + s.door.Load().asked() + ": set MIGRATOR_TOKEN"}
		}
		return &problem{Status: wrongToken(c.Request()), Code: "token", Exit: 2, Detail: "the token is not " + s.door.Load().accepted() + ": correct MIGRATOR_TOKEN"}
	}
}

func tooMany(c echo.Context, wait time.Duration) error {
	seconds := int(wait/time.Second) + 1
	c.Response().Header().Set("Retry-After", strconv.Itoa(seconds))
	return &problem{Status: http.StatusTooManyRequests, Code: "wrong-tokens", Exit: 2,
		Detail: fmt.Sprintf("too many invalid tokens from %s, so this one was not checked; try again in %d s", c.RealIP(), seconds)}
}

// unguarded: whoever watches the process has no token, nor has who is about to log in.
func (s *Server) unguarded(path string) bool {
	if s.sessions.provider == nil {
		return s.door.Load().open() || path == healthPath
	}
	return slices.Contains([]string{healthPath, loginPath, callbackPath, logoutPath}, path) || strings.HasPrefix(path, "/static/")
}

func (d *authenticator) asked() string {
	if d.people.Any() {
		return "your token"
	}
	return "a token"
}

func (d *authenticator) accepted() string {
	if d.people.Any() {
		return "valid for any user of this service"
	}
	return "valid for this service"
}

func givenToken(r *http.Request) (string, bool) {
	if _, password, ok := r.BasicAuth(); ok {
		return password, true
	}
	scheme, rest, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.TrimSpace(rest), ok && strings.EqualFold(scheme, "Bearer")
}

// wrongToken: a browser asks again only after a 401.
func wrongToken(r *http.Request) int {
	if _, _, basic := r.BasicAuth(); basic {
		return http.StatusUnauthorized
	}
	return http.StatusForbidden
}
