package connect

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

func bearer(o *config.OAuth) sasl.Mechanism {
	extensions := map[string]string{}
	for _, e := range o.Extensions {
		key, value, _ := strings.Cut(e, "=")
		extensions[key] = value
	}
	return oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		token, err := accessToken(ctx, o)
		return oauth.Auth{Token: token, Extensions: extensions}, err
	})
}

// Claims are the string claims of migrator's token, from which brokers take its principal.
// They are not verified.
func Claims(ctx context.Context, o *config.OAuth) (map[string]string, error) {
	token, err := accessToken(ctx, o)
	if err != nil {
		return nil, err
	}
	var claims map[string]any
	if !decodeClaims(token, &claims) {
		return nil, errors.New("the token is not a JWT")
	}
	out := map[string]string{}
	for name, value := range claims {
		if text, ok := value.(string); ok {
			out[name] = sanitize.Line(text)
		}
	}
	return out, nil
}

func decodeClaims(token string, into any) bool {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return false
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	return err == nil && json.Unmarshal(payload, into) == nil
}

func accessToken(ctx context.Context, o *config.OAuth) (string, error) {
	if o.Token != nil {
		token, err := secrets.Read(ctx, o.Token)
		return strings.TrimSpace(token.Reveal()), err
	}
	if len(o.UnsecuredClaims) > 0 {
		return unsecuredToken(o.UnsecuredClaims, time.Now()), nil
	}
	key, _ := json.Marshal(o) // strings always encode, and none of them is a secret
	source, _ := tokenSources.LoadOrStore(string(key), new(tokenSource))
	token, err := source.(*tokenSource).get(ctx, o, time.Now)
	if err != nil {
		return "", fmt.Errorf("get an OAuth token for %s: %w", o.ClientID, err)
	}
	return token, nil
}

// unsecuredToken is a JWT without a signature, valid for an hour.
func unsecuredToken(pairs []string, now time.Time) string {
	claims := map[string]any{"iat": now.Unix(), "exp": now.Add(time.Hour).Unix()}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		claims[name] = value
	}
	payload, _ := json.Marshal(claims) // strings and numbers always encode
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(payload) + "."
}

var tokenSources sync.Map // of *tokenSource

// tokenSource shares a token among all connections. It refreshes the token early, and keeps
// using it while the identity provider is down.
type tokenSource struct {
	mu               sync.Mutex
	token            string
	expires, refresh time.Time
	fetching         chan struct{} // nil unless a request is running
	err              error         // of the last request
}

const (
	tokenLimit = 15 * time.Second // of one request
	tokenPause = 5 * time.Second  // after a failed one
	// defaultLifetime is assumed for a token that does not specify a lifetime.
	defaultLifetime = time.Minute
)

func (s *tokenSource) get(ctx context.Context, o *config.OAuth, now func() time.Time) (string, error) {
	s.mu.Lock()
	if s.fetching == nil && !now().Before(s.refresh) {
		s.fetching = make(chan struct{})
		go func() {
			defer panics.Contain(ctx)
			s.fetch(context.WithoutCancel(ctx), o, now)
		}()
	}
	if fetching := s.fetching; fetching != nil && !now().Before(s.expires) {
		s.mu.Unlock()
		select {
		case <-fetching:
		case <-ctx.Done():
			return "", fmt.Errorf("the identity provider has not answered yet: %w", ctx.Err())
		}
		s.mu.Lock()
	}
	defer s.mu.Unlock()
	if now().Before(s.expires) {
		return s.token, nil
	}
	return "", cmp.Or(s.err, errors.New("the token has already expired: check this host's clock"))
}

func (s *tokenSource) fetch(ctx context.Context, o *config.OAuth, now func() time.Time) {
	begun := now()
	token, lifetime, err := requestToken(ctx, o)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err, s.refresh = err, now().Add(tokenPause); err == nil && lifetime > 0 {
		s.token, s.expires, s.refresh = token, begun.Add(lifetime), begun.Add(lifetime/2)
	}
	close(s.fetching)
	s.fetching = nil
}

func requestToken(ctx context.Context, o *config.OAuth) (token string, lifetime time.Duration, err error) {
	ctx, cancel := context.WithTimeout(ctx, tokenLimit)
	defer cancel()
	secret, err := readPassword(ctx, o.ClientSecret)
	if err != nil {
		return "", 0, err
	}
	trust, err := Client(ctx, cmp.Or(o.TokenTLS, &config.TLS{CA: o.TokenCA}))
	if err != nil {
		return "", 0, err
	}
	client := &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trust, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }} // the secret goes to one URL only
	grant := clientcredentials.Config{ClientID: o.ClientID, ClientSecret: secret.Reveal(), TokenURL: o.TokenURL, Scopes: strings.Fields(o.Scope)}
	if o.Audience != "" {
		grant.EndpointParams = url.Values{"audience": {o.Audience}}
	}
	got, err := grant.Token(context.WithValue(ctx, oauth2.HTTPClient, client))
	var refused *oauth2.RetrieveError
	var network *url.Error
	switch {
	case errors.As(err, &refused) && !slices.Contains([]int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden}, refused.Response.StatusCode):
		return "", 0, fmt.Errorf("the identity provider answered %d %s: check token_url and the provider's health", refused.Response.StatusCode, http.StatusText(refused.Response.StatusCode))
	case errors.As(err, &refused): // its text has the response's body, which may repeat the secret
		return "", 0, fmt.Errorf("the identity provider answered %d %s: check client_id, client_secret and scope", refused.Response.StatusCode, oauthErrorCode.FindString(refused.ErrorCode))
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "", 0, errors.New("the identity provider's certificate is not signed by a trusted CA: set token_ca or token_tls")
	case errors.As(err, &network):
		return "", 0, fmt.Errorf("the identity provider is unreachable: %w", network.Err)
	case err != nil:
		return "", 0, errors.New("the identity provider's response has no access token")
	}
	var claims struct{ Exp int64 }
	switch {
	case !got.Expiry.IsZero():
		return got.AccessToken, time.Until(got.Expiry), nil
	case decodeClaims(got.AccessToken, &claims) && claims.Exp > 0:
		return got.AccessToken, time.Until(time.Unix(claims.Exp, 0)), nil
	default:
		return got.AccessToken, defaultLifetime, nil
	}
}

// oauthErrorCode admits the codes of RFC 6749, such as invalid_client.
var oauthErrorCode = regexp.MustCompile(`^(invalid|unauthorized|unsupported|access)_[a-z_]{1,20}$`)
