package auth

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
	"golang.org/x/sync/singleflight"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// requestTimeout bounds each request to the provider.
const requestTimeout = 10 * time.Second

// loginTimeout bounds all requests of one callback together. It is below the 30 s
// after which common load balancers give up.
const loginTimeout = 25 * time.Second

// Provider is an OpenID Connect provider. Discovery is deferred until the first login, so that
// migrations do not depend on the provider.
type Provider struct {
	cfg       config.Login
	callback  string // redirect URL
	log       *slog.Logger
	transport http.RoundTripper

	roles      atomic.Pointer[[]config.LoginRole] // replaces cfg.Roles after a reload
	discovery  singleflight.Group
	discovered atomic.Pointer[oidc.Provider]
}

// NewProvider returns a Provider without contacting it.
func NewProvider(cfg config.Login, callback string, log *slog.Logger) *Provider {
	return &Provider{cfg: cfg, callback: callback, log: log, transport: http.DefaultTransport}
}

// SetRoles replaces the roles of later logins.
func (p *Provider) SetRoles(roles []config.LoginRole) { p.roles.Store(&roles) }

// Attempt is the state that a browser stores between the redirect to the provider and the callback.
type Attempt struct {
	State, Nonce, Verifier string
}

// RefusedError reports that a login was rejected, as opposed to a failed request to the provider.
type RefusedError struct{ Why string }

func (e *RefusedError) Error() string { return e.Why }

// ErrUnknownAttempt is a callback that matches no login in progress.
var ErrUnknownAttempt = &RefusedError{"this login was started in another browser or has expired: log in again"}

// Begin starts a login and returns the authorization URL to redirect the browser to.
func (p *Provider) Begin(ctx context.Context) (Attempt, string, error) {
	client, _, err := p.client(ctx)
	if err != nil {
		return Attempt{}, "", err
	}
	a := Attempt{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier()}
	return a, client.AuthCodeURL(a.State, oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)), nil
}

// Finish validates the callback's query, exchanges the authorization code, and returns the user.
func (p *Provider) Finish(ctx context.Context, a Attempt, query url.Values) (config.User, error) {
	if a.State == "" || subtle.ConstantTimeCompare([]byte(query.Get("state")), []byte(a.State)) != 1 {
		return config.User{}, ErrUnknownAttempt
	}
	if reason := query.Get("error"); reason != "" {
		return config.User{}, &RefusedError{fmt.Sprintf("the provider rejected the login: %q %q", sanitize.Line(reason), sanitize.Line(query.Get("error_description")))}
	}
	ctx, cancel := context.WithTimeout(p.bounded(ctx), loginTimeout)
	defer cancel()
	client, provider, err := p.client(ctx)
	if err != nil {
		return config.User{}, err
	}
	if client.ClientSecret, err = p.secret(ctx); err != nil {
		return config.User{}, err
	}
	token, err := client.Exchange(ctx, query.Get("code"), oauth2.VerifierOption(a.Verifier))
	if err != nil {
		return config.User{}, p.failure("the token request", err, client.ClientSecret, url.QueryEscape(client.ClientSecret))
	}
	raw, ok := token.Extra("id_token").(string)
	if !ok {
		return config.User{}, fmt.Errorf("%s sent no ID token: check that this client is configured for OpenID Connect", p.cfg.Issuer)
	}
	id, err := provider.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}).Verify(ctx, raw)
	if err != nil {
		return config.User{}, p.failure("verifying the ID token", err)
	}
	if subtle.ConstantTimeCompare([]byte(id.Nonce), []byte(a.Nonce)) != 1 {
		return config.User{}, &RefusedError{"the provider's response belongs to a different login attempt: log in again"}
	}
	return p.identify(ctx, provider, id, token)
}

// identify combines the ID token with the userinfo response. Many providers put
// the email address and the groups only into the latter.
func (p *Provider) identify(ctx context.Context, provider *oidc.Provider, id *oidc.IDToken, token *oauth2.Token) (config.User, error) {
	var claims, extra claimSet
	if err := id.Claims(&claims); err != nil {
		return config.User{}, fmt.Errorf("the claims of %s: %w", p.cfg.Issuer, err)
	}
	if provider.UserInfoEndpoint() == "" {
		return p.user([]claimSet{claims})
	}
	info, err := provider.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err == nil {
		err = info.Claims(&extra)
	}
	if err != nil {
		// The endpoint may be on a host that is blocked; the signed token can be enough.
		err = p.failure("the userinfo request", err, token.AccessToken)
		user, refused := p.user([]claimSet{claims})
		if refused != nil {
			return config.User{}, fmt.Errorf("%w; the ID token alone is not enough: %v", err, refused)
		}
		p.log.Warn("logged in with the ID token alone", "user", user.Name, "error", err.Error())
		return user, nil
	}
	if info.Subject == "" || info.Subject != id.Subject {
		return config.User{}, &RefusedError{"the userinfo response and the ID token name different users (sub): log in again"}
	}
	return p.user([]claimSet{claims, extra})
}

func (p *Provider) secret(ctx context.Context) (string, error) {
	if p.cfg.Secret == nil {
		return "", nil
	}
	s, err := secrets.Read(ctx, p.cfg.Secret)
	if err != nil {
		return "", errors.Join(errors.New("service.login.client_secret"), err)
	}
	return s.Reveal(), nil
}

// client discovers the provider's endpoints once. Concurrent logins share the request, so they do
// not queue behind a provider that hangs.
func (p *Provider) client(ctx context.Context) (oauth2.Config, *oidc.Provider, error) {
	if p.discovered.Load() == nil {
		select {
		case result := <-p.discovery.DoChan("", func() (any, error) { return nil, p.discover(context.WithoutCancel(ctx)) }):
			if result.Err != nil {
				return oauth2.Config{}, nil, result.Err
			}
		case <-ctx.Done():
			return oauth2.Config{}, nil, ctx.Err()
		}
	}
	provider := p.discovered.Load()
	return oauth2.Config{ClientID: p.cfg.ClientID, Endpoint: provider.Endpoint(), RedirectURL: p.callback,
		Scopes: append([]string{oidc.ScopeOpenID, "profile", "email"}, p.cfg.Scopes...)}, provider, nil
}

// discover accepts an issuer that differs from the configured one by a trailing
// slash: both have the same discovery URL. Tokens must match the provider's spelling.
func (p *Provider) discover(ctx context.Context) error {
	provider, err := oidc.NewProvider(p.bounded(ctx), p.cfg.Issuer)
	var mismatch *oidc.IssuerMismatchError
	if errors.As(err, &mismatch) && strings.TrimSuffix(mismatch.Discovered, "/") == strings.TrimSuffix(p.cfg.Issuer, "/") {
		provider, err = oidc.NewProvider(p.bounded(ctx), mismatch.Discovered)
	}
	if err != nil {
		return p.failure("the discovery request", err)
	}
	p.discovered.Store(provider)
	return nil
}
