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

// caller identifies the sender of a request. The zero value is a client that has the service token
// or a trusted account. It has all permissions, and its self-reported name is trusted.
type caller struct {
	name  string
	role  config.Role // empty grants all permissions
	grant string      // see config.Grants
	// account is the trusted one that has connected. It is the default for the self-reported name.
	account string
}

// maxCachedTokens bounds the cache of valid tokens.
const maxCachedTokens = 4096

// authenticator verifies the service token and user tokens.
type authenticator struct {
	serviceToken config.Secret
	users        *auth.Users
	grants       config.Grants
	policy       string // of valid sessions
	limiter      tokenLimiter
	now          func() time.Time
	log          *slog.Logger
	// replaced is closed when a reload has installed another authenticator.
	replaced chan struct{}

	mu    sync.Mutex
	cache map[[sha256.Size]byte]caller // keyed by address and token, so that bcrypt runs only once
}

func newAuthenticator(serviceToken config.Secret, g config.Grants, now func() time.Time, log *slog.Logger) *authenticator {
	return &authenticator{serviceToken: serviceToken, grants: g, policy: policyOf(g.Login), users: auth.NewUsers(g.Users), now: now, log: log, replaced: make(chan struct{}), limiter: tokenLimiter{clients: map[string]*clientFailures{}}, cache: map[[sha256.Size]byte]caller{}}
}

// open reports whether token authentication is disabled.
func (d *authenticator) open() bool {
	return d.serviceToken.Empty() && !d.users.Any() && !d.grants.Required
}

// authenticate returns the owner of a token. An address that sends too many invalid tokens is rate
// limited. Tokens already verified from that address are exempt, so that guessing cannot lock out
// an operator.
func (d *authenticator) authenticate(address, token string) (identity caller, valid bool, wait time.Duration) {
	key := sha256.Sum256([]byte(address + "\x00" + token))
	if identity, ok := d.cachedUser(key); ok {
		return identity, true, 0
	}
	repeated, wait, end := d.limiter.begin(address, key, d.now())
	if repeated || wait > 0 {
		return caller{}, false, wait
	}
	identity, valid = d.verifyToken(token)
	end(valid)
	if valid {
		d.cacheUser(key, identity)
	} else {
		d.log.Warn("invalid token", "address", address)
	}
	return identity, valid, 0
}

func (d *authenticator) verifyToken(token string) (caller, bool) {
	have, want := sha256.Sum256([]byte(token)), sha256.Sum256([]byte(d.serviceToken.Reveal()))
	if !d.serviceToken.Empty() && subtle.ConstantTimeCompare(have[:], want[:]) == 1 {
		if d.users.Any() {
			return caller{name: config.ServiceTokenUser}, true
		}
		return caller{}, true
	}
	if !d.users.Any() {
		return caller{}, false
	}
	user, ok := d.users.Authenticate(token)
	return caller{name: user.Name, role: user.Role, grant: user.Grant()}, ok
}

func (d *authenticator) cachedUser(key [sha256.Size]byte) (caller, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	identity, ok := d.cache[key]
	return identity, ok
}

func (d *authenticator) cacheUser(key [sha256.Size]byte, identity caller) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.cache) >= maxCachedTokens {
		clear(d.cache)
	}
	d.cache[key] = identity
}

// token is the authentication middleware. It accepts a session, a Bearer token, or, for browsers, a
// token as the HTTP Basic password with any user name.
func (s *Server) token(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if s.allowsAnonymous(c.Request().URL.Path) {
			return next(c)
		}
		door := s.door.Load()
		if door.open() && s.sessions.provider == nil {
			return s.asLocalAccount(c, next)
		}
		if sess := s.sessions.of(c.Request()); sess != nil && door.grants.Login != nil && sess.Policy == door.policy {
			c.Set(callerKey, caller{name: sess.Name, role: sess.Role, grant: door.grants.Login.Grant(sess.Role)})
			return s.inSession(c, sess, next)
		}
		credential, ok := requestToken(c.Request())
		if ok {
			identity, valid, wait := door.authenticate(c.RealIP(), credential)
			if valid {
				return s.withToken(c, door, identity, next)
			}
			if wait > 0 {
				return rateLimitProblem(c, wait)
			}
		}
		if !ok && s.sessions.provider != nil && forReading(c) {
			return s.redirect(c, http.StatusFound, loginPath+"?to="+url.QueryEscape(c.Request().URL.RequestURI()))
		}
		if !ok && s.sessions.provider != nil && isForm(c) && acceptsHTML(c) {
			return &problem{Status: http.StatusUnauthorized, Code: loginCode, Exit: 2, Detail: "Your session has ended, and nothing was executed. Log in and submit the form again."}
		}
		if s.sessions.provider == nil { // with OIDC, an expired session must not trigger a password prompt
			c.Response().Header().Set("WWW-Authenticate", `Basic realm="migrator: any user, the token as password", charset="UTF-8"`)
		}
		if s.sessions.provider == nil && forReading(c) {
			return s.tell(c, http.StatusUnauthorized, "Not logged in", "This service requires "+door.requiredTokenText()+
				". When the browser asks, enter any user name, and the token as the password.")
		}
		if !ok {
			return &problem{Status: http.StatusUnauthorized, Code: "token", Exit: 2, Detail: "this service requires " + s.door.Load().requiredTokenText() + ": set MIGRATOR_TOKEN"}
		}
		return &problem{Status: invalidTokenStatus(c.Request()), Code: "token", Exit: 2, Detail: "the token is not " + s.door.Load().validTokenText() + ": correct MIGRATOR_TOKEN"}
	}
}

func rateLimitProblem(c echo.Context, wait time.Duration) error {
	seconds := int(wait/time.Second) + 1
	c.Response().Header().Set("Retry-After", strconv.Itoa(seconds))
	return &problem{Status: http.StatusTooManyRequests, Code: "wrong-tokens", Exit: 2,
		Detail: fmt.Sprintf("too many invalid tokens from %s, so this one was not checked; try again in %d s", c.RealIP(), seconds)}
}

// allowsAnonymous reports whether a path needs no authentication. Health probes and users who are
// about to log in have no token.
func (s *Server) allowsAnonymous(path string) bool {
	ofLogin := s.sessions.provider != nil && slices.Contains([]string{loginPath, callbackPath, logoutPath}, path)
	return ofLogin || path == healthPath || strings.HasPrefix(path, "/static/")
}

func (d *authenticator) requiredTokenText() string {
	if d.users.Any() {
		return "your token"
	}
	return "a token"
}

func (d *authenticator) validTokenText() string {
	if d.users.Any() {
		return "valid for any user of this service"
	}
	return "valid for this service"
}

func requestToken(r *http.Request) (string, bool) {
	if _, password, ok := r.BasicAuth(); ok {
		return password, true
	}
	scheme, rest, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.TrimSpace(rest), ok && strings.EqualFold(scheme, "Bearer")
}

// invalidTokenStatus returns 401 for HTTP Basic, because a browser prompts again only after a 401.
func invalidTokenStatus(r *http.Request) int {
	if _, _, basic := r.BasicAuth(); basic {
		return http.StatusUnauthorized
	}
	return http.StatusForbidden
}
