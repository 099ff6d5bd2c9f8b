package httpapi

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
)

// provider is a fake OIDC provider on 127.0.0.1 that accepts every login with the configured
// claims.
type provider struct {
	*oidctest.Server
	key       *ecdsa.PrivateKey
	url       string
	claims    map[string]any
	authQuery url.Values // query of the last authorization request
	corrupt   string     // response parameter to corrupt: state or nonce
	exchanged int
	intercept func(w http.ResponseWriter, r *http.Request) (handled bool)
}

func startProvider(t *testing.T) *provider {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p := &provider{key: key, claims: map[string]any{"email": "ann@example.com", "email_verified": true, "groups": []string{"staff", "kafka-admins"}}}
	p.Server = &oidctest.Server{Algorithms: []string{oidc.ES256}, PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: oidc.ES256}}}
	s := httptest.NewServer(p)
	t.Cleanup(s.Close)
	p.url = s.URL
	p.SetIssuer(s.URL)
	return p
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if p.intercept != nil && p.intercept(w, r) {
		return
	}
	switch r.URL.Path {
	case "/auth":
		p.authQuery = r.URL.Query()
		state := p.authQuery.Get("state")
		if p.corrupt == "state" {
			state = "another"
		}
		http.Redirect(w, r, p.authQuery.Get("redirect_uri")+"?code=c0de&state="+url.QueryEscape(state), http.StatusFound)
	case "/token":
		p.exchanged++
		sum := sha256.Sum256([]byte(r.FormValue("code_verifier")))
		_, secret, _ := r.BasicAuth()
		if r.FormValue("code") != "c0de" || base64.RawURLEncoding.EncodeToString(sum[:]) != p.authQuery.Get("code_challenge") || secret != "s3cret" {
			http.Error(w, `{"error":"invalid_grant"}`, http.StatusBadRequest)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"a","token_type":"Bearer","id_token":%q}`, p.idToken())
	default:
		p.Server.ServeHTTP(w, r)
	}
}

func (p *provider) idToken() string {
	claims := map[string]any{"iss": p.url, "aud": "migrator", "sub": "1", "exp": time.Now().Add(time.Hour).Unix(), "nonce": p.authQuery.Get("nonce")}
	if p.corrupt == "nonce" {
		claims["nonce"] = "another"
	}
	for name, value := range p.claims {
		claims[name] = value
	}
	raw, _ := json.Marshal(claims)
	return oidctest.SignIDToken(p.key, "k", oidc.ES256, string(raw))
}

// browser starts a service that uses this provider. It returns a client with a cookie jar, and the
// service's URL.
func (p *provider) browser(t *testing.T, m *stub) (*http.Client, string) {
	t.Helper()
	t.Setenv("LOGIN_SECRET", "s3cret")
	server := httptest.NewUnstartedServer(nil)
	address := "http://" + server.Listener.Addr().String()
	server.Config.Handler = newServer(t, m, func(o *Options) {
		o.Now = time.Now
		o.Pages = config.Service{URL: address, Login: &config.Login{Issuer: p.url, ClientID: "migrator", Secret: &config.SecretSource{Env: "LOGIN_SECRET"}, Name: "email", Claim: "groups", Scopes: []string{"groups"},
			Roles: []config.LoginRole{{Value: "staff", Role: config.Viewer}, {Value: "kafka-admins", Role: config.Approver}}}}
	}).Handler()
	server.Start()
	t.Cleanup(server.Close)
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &http.Client{Jar: jar}, address
}

func open(t *testing.T, c *http.Client, address string) (*http.Response, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Accept", "text/html,*/*")
	resp, err := c.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp, string(body)
}

func TestLogin_CommandsRunAsSessionUser(t *testing.T) {
	p, m := startProvider(t), waiting()
	c, address := p.browser(t, m)
	resp, body := open(t, c, address+"/plan?name=payments")
	if resp.Request.URL.String() != address+"/plan?name=payments" || !strings.Contains(body, "Restart broker 1") {
		t.Fatalf("ended at %s: HTTP %d\n%s", resp.Request.URL, resp.StatusCode, body)
	}
	if resp, body = open(t, c, address); !strings.Contains(body, `id="banner"`) || !strings.Contains(body, "ann@example.com") {
		t.Fatalf("ended at %s: HTTP %d\n%s", resp.Request.URL, resp.StatusCode, body)
	}
	if p.authQuery.Get("code_challenge_method") != "S256" || p.authQuery.Get("scope") != "openid profile email groups" || p.authQuery.Get("nonce") == "" || p.authQuery.Get("state") == "" {
		t.Errorf("unexpected authorization request %v", p.authQuery)
	}
	pause := func() int {
		resp, err := c.Post(address+"/api/v1/migrations/payments/pause", "application/json", strings.NewReader(`{"actor":"eve"}`))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		return resp.StatusCode
	}
	if code := pause(); code != http.StatusOK {
		t.Errorf("a command: HTTP %d", code)
	}
	if got := m.commands(); len(got) != 1 || got[0].Actor != "ann@example.com" || got[0].Role != config.Approver || got[0].Verb != orchestrate.Pause {
		t.Errorf("the state machine received %+v", got)
	}
	resp, err := c.Post(address+"/logout", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if code := pause(); code != http.StatusUnauthorized {
		t.Errorf("a command after the logout: HTTP %d", code)
	}
}

func TestLogin_RejectsInvalidResponses(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*provider)
		status int
		want   string
	}{
		"started in another browser":    {func(p *provider) { p.corrupt = "state" }, http.StatusForbidden, "started in another browser"},
		"ID token from another login":   {func(p *provider) { p.corrupt = "nonce" }, http.StatusForbidden, "different login attempt"},
		"ID token for another audience": {func(p *provider) { p.claims["aud"] = "wiki" }, http.StatusBadGateway, "ID token"},
		"no group with a role":          {func(p *provider) { p.claims["groups"] = "guests" }, http.StatusForbidden, "ann@example.com has no role: none of the values of the claim &#34;groups&#34; is listed in service.login.roles"},
		"unverified email address":      {func(p *provider) { p.claims["email_verified"] = false }, http.StatusForbidden, "not verified"},
		"reserved user name":            {func(p *provider) { p.claims["email"] = "migrator" }, http.StatusForbidden, "not a valid user name"},
	} {
		t.Run(name, func(t *testing.T) {
			p := startProvider(t)
			row.change(p)
			c, address := p.browser(t, waiting())
			resp, body := open(t, c, address)
			if resp.StatusCode != row.status || !strings.Contains(body, row.want) || !strings.Contains(body, `href="/login"`) {
				t.Errorf("HTTP %d: %s", resp.StatusCode, body)
			}
			if row.status == http.StatusForbidden && p.corrupt == "state" && p.exchanged > 0 {
				t.Error("the code of another login was used")
			}
			c.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
			if resp, _ := open(t, c, address); resp.StatusCode != http.StatusFound {
				t.Errorf("after the failed login: HTTP %d, want a redirect", resp.StatusCode)
			}
		})
	}
}

func TestSessionCookie_SecurityAttributes(t *testing.T) {
	for address, secure := range map[string]bool{"https://migrator.example.com": true, "http://127.0.0.1:8420": false} {
		c := newServer(t, waiting(), func(o *Options) { o.Pages.URL = address }).sessions.cookie(sessionCookie, "x", "/", time.Hour)
		if !c.HttpOnly || c.SameSite != http.SameSiteLaxMode || c.Secure != secure || c.Domain != "" {
			t.Errorf("%s: %s", address, c)
		}
	}
}

func TestLogin_PreventsOpenRedirect(t *testing.T) {
	for to, want := range map[string]string{"/?name=payments": "/?name=payments", "//evil.example/": "/", "https://evil.example/": "/", "/\\evil.example": "/%5Cevil.example", "/plan?name=payments": "/plan?name=payments",
		"////evil.example": "/", "javascript:alert(1)": "/", "/login?to=/": "/", "": "/"} {
		if got := safeReturnPath(base64.RawURLEncoding.EncodeToString([]byte(to))); got != want {
			t.Errorf("%q redirects to %q, want %q", to, got, want)
		}
	}
}

// A local proxy terminates TLS and preserves the Host header.
func TestLocalProxy_ForwardsClientAddress(t *testing.T) {
	users, tokens := testUsers(t)
	m := waiting()
	s := newServer(t, m, func(o *Options) { users(o); o.Pages.URL = "https://migrator.example.com" })
	w := post(s, "/api/v1/migrations/payments/pause", "", func(r *http.Request) {
		bearer(tokens[config.Operator])(r)
		r.Host, r.RemoteAddr = "migrator.example.com", "127.0.0.1:5"
		r.Header.Set("X-Forwarded-For", "198.51.100.1, 10.0.0.7")
	})
	if got := m.commands(); w.Code != http.StatusOK || len(got) != 1 || got[0].From != "10.0.0.7" {
		t.Errorf("HTTP %d, commands %+v", w.Code, got)
	}
}
