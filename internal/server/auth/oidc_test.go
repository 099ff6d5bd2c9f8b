package auth

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"migrator/internal/config"
)

const issuer = "https://sso.example.com"

// fakeProvider misbehaves in ways that the real one in test/browser cannot. It is a
// transport, so that timeouts run in virtual time.
type fakeProvider struct {
	oidctest.Server
	key               *ecdsa.PrivateKey
	issuer            string
	idToken, userinfo string // JSON members
	hang, fail        string // path
	failure           string // body of the failing path
}

func newFake(t *testing.T) (*fakeProvider, *Provider) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	f := &fakeProvider{key: key, issuer: issuer, idToken: `"sub":"1"`, userinfo: `"sub":"1","email":"ann@example.com","groups":["admins"]`}
	f.PublicKeys = []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: oidc.ES256}}
	p := NewProvider(config.Login{Issuer: issuer, ClientID: "migrator", Name: "email", Claim: "groups",
		Roles: []config.LoginRole{{Value: "staff", Role: config.Viewer}, {Value: "admins", Role: config.Approver}}}, "https://ops.example.com/login/callback", slog.New(slog.DiscardHandler))
	p.transport = f
	return f, p
}

const discoveryPath = "/.well-known/openid-configuration"

func (f *fakeProvider) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case f.hang:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case f.fail:
		http.Error(w, f.failure, http.StatusInternalServerError)
	case discoveryPath:
		fmt.Fprintf(w, `{"issuer":%q,"authorization_endpoint":"%[2]s/auth","token_endpoint":"%[2]s/token","jwks_uri":"%[2]s/keys","userinfo_endpoint":"%[2]s/me",
			"id_token_signing_alg_values_supported":["ES256"]}`, f.issuer, issuer)
	case "/token":
		claims := fmt.Sprintf(`{"iss":%q,"aud":"migrator","nonce":"n","exp":%d,%s}`, f.issuer, time.Now().Add(time.Hour).Unix(), f.idToken)
		fmt.Fprintf(w, `{"access_token":"access-s3cret","token_type":"Bearer","id_token":%q}`, oidctest.SignIDToken(f.key, "k", oidc.ES256, claims))
	case "/me":
		fmt.Fprintf(w, "{%s}", f.userinfo)
	default:
		f.ServeHTTP(w, r)
	}
	return w.Result(), nil
}

// finish returns the user as "name role", or the error's text.
func finish(t *testing.T, p *Provider) string {
	user, err := p.Finish(t.Context(), Attempt{State: "s", Nonce: "n", Verifier: "v"}, url.Values{"state": {"s"}, "code": {"c"}})
	if err != nil {
		return err.Error()
	}
	return user.Name + " " + string(user.Role)
}

func TestFinish_CombinesIDTokenAndUserinfo(t *testing.T) {
	const complete = `"sub":"1","email":"ann@example.com","groups":["staff"]`
	for name, row := range map[string]struct {
		change func(*fakeProvider)
		want   string
	}{
		"claims only in userinfo":     {func(*fakeProvider) {}, "ann@example.com approver"},
		"more groups in userinfo":     {func(f *fakeProvider) { f.idToken = complete }, "ann@example.com approver"},
		"the ID token's name wins":    {func(f *fakeProvider) { f.idToken += `,"email":"bob@example.com"` }, "bob@example.com approver"},
		"userinfo of another user":    {func(f *fakeProvider) { f.idToken, f.userinfo = complete, `"sub":"2"` }, "different users"},
		"userinfo without sub":        {func(f *fakeProvider) { f.userinfo = `"email":"ann@example.com","groups":["admins"]` }, "different users"},
		"unverified only in userinfo": {func(f *fakeProvider) { f.idToken = complete; f.userinfo += `,"email_verified":"false"` }, "not verified"},
		"unverified only in the token": {func(f *fakeProvider) {
			f.idToken += `,"email_verified":"False"`
			f.userinfo += `,"email_verified":true`
		}, "not verified"},
		"email_verified is a number":     {func(f *fakeProvider) { f.idToken += `,"email_verified":0` }, "not verified"},
		"userinfo fails, token suffices": {func(f *fakeProvider) { f.idToken, f.fail = complete, "/me" }, "ann@example.com viewer"},
		"userinfo fails and is needed":   {func(f *fakeProvider) { f.fail = "/me" }, "the userinfo request"},
		"userinfo is too large":          {func(f *fakeProvider) { f.userinfo += strings.Repeat(" ", 1<<20) }, "exceeds the limit of 1 MiB"},
		"no name anywhere":               {func(f *fakeProvider) { f.userinfo = `"sub":"1"` }, `no claim "email"`},
		"a line break in the name":       {func(f *fakeProvider) { f.idToken += `,"email":"ann\r\nBcc: x"` }, "not a valid user name"},
		"another issuer":                 {func(f *fakeProvider) { f.issuer += "/other" }, "did not match"},
	} {
		t.Run(name, func(t *testing.T) {
			f, p := newFake(t)
			row.change(f)
			if got := finish(t, p); !strings.Contains(got, row.want) {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestFinish_TimesOutAndRecovers(t *testing.T) {
	for _, path := range []string{discoveryPath, "/token", "/keys", "/me"} {
		t.Run(path, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, p := newFake(t)
				f.hang = path
				start := time.Now()
				var logins sync.WaitGroup
				for range 5 {
					logins.Go(func() {
						if got := finish(t, p); !strings.Contains(got, "failed") || time.Since(start) > loginTimeout {
							t.Errorf("after %s: %s", time.Since(start), got)
						}
					})
				}
				logins.Wait()
				synctest.Wait()
				f.hang = ""
				if got := finish(t, p); got != "ann@example.com approver" {
					t.Errorf("after the provider has recovered: %s", got)
				}
			})
		})
	}
}

func TestFinish_RedactsAndShortensProviderErrors(t *testing.T) {
	t.Setenv("LOGIN_SECRET", "client-s3cret")
	for path, secret := range map[string]string{"/token": "client-s3cret", "/me": "access-s3cret"} {
		f, p := newFake(t)
		p.cfg.Secret = &config.SecretSource{Env: "LOGIN_SECRET"}
		f.fail, f.failure = path, "invalid "+secret+strings.Repeat("\nstack frame", 1000)
		if got := finish(t, p); !strings.Contains(got, "invalid [redacted]") || strings.Contains(got, "\n") || len(got) > 1000 {
			t.Errorf("%s: %.1200s", path, got)
		}
	}
}

func TestLookup_ResolvesNestedAndDottedNames(t *testing.T) {
	var claims claimSet
	if err := json.Unmarshal([]byte(`{"realm_access":{"roles":"nested"}, "https://example.com/roles":"url", "a.b":"literal", "a":{"b":"shadowed"},
		"resource_access":{"ops.example.com":{"roles":"dotted client"}}, "https://example.com/app":{"roles":"below a url"}}`), &claims); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]any{
		"realm_access.roles":                    "nested",
		"https://example.com/roles":             "url",
		"a.b":                                   "literal",
		"resource_access.ops.example.com.roles": "dotted client",
		"https://example.com/app.roles":         "below a url",
		"realm_access.roles.more":               nil,
		"realm_access.":                         nil,
		".":                                     nil,
	} {
		if got := lookup(claims, path); got != want {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
	}
}
