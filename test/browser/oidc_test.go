package browser

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/config"
	"migrator/internal/rehearse/simcluster"
)

type object = map[string]any

// accounts are the provider's users. By default it reveals their claims only at the
// userinfo endpoint.
var accounts = object{
	"admin":      object{"email": "admin@example.com", "email_verified": true, "groups": []string{"staff", "kafka-admins"}},
	"apostrophe": object{"email": "o'admin@example.com", "email_verified": "true", "groups": []string{"kafka-admins"}},
	"unverified": object{"email": "admin@example.com", "email_verified": "false", "groups": []string{"kafka-admins"}},
	"guest":      object{"email": "guest@example.com", "groups": []string{"guests"}},
	"nested":     object{"name": "Pru\u0308fer Eins", "realm_access": object{"roles": []string{"kafka-admins"}}},
	"url":        object{"email": "url@example.com", "https://ops.example.com/roles": []string{"kafka-admins"}},
}

// startProvider runs oidc-provider and returns its issuer.
func startProvider(t *testing.T, issuerSuffix, serviceURL string) string {
	t.Helper()
	callbacks := []string{serviceURL + "/login/callback"}
	settings, err := json.Marshal(object{"issuerSuffix": issuerSuffix, "accounts": accounts, "clients": []object{
		{"client_id": "migrator", "client_secret": "client-s3cret", "redirect_uris": callbacks},
		{"client_id": "public", "token_endpoint_auth_method": "none", "redirect_uris": callbacks},
	}})
	check(t, err)
	cmd := exec.CommandContext(t.Context(), "node", "oidc-provider/provider.mjs", installed(t, "oidc-provider"), string(settings))
	cmd.Stderr = t.Output()
	_, err = cmd.StdinPipe()
	check(t, err)
	out, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // killed by the test's context
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if issuer, ok := strings.CutPrefix(lines.Text(), "issuer "); ok {
			return issuer
		}
	}
	t.Fatal("oidc-provider did not start")
	return ""
}

// loginSetup describes the provider and the keys of service.login.
type loginSetup struct {
	providerSuffix, configuredSuffix string // of the issuer
	keys                             string
	publicClient                     bool
}

// withLogin puts nginx and the provider around the service. The settings go through
// the parser of migrations.yaml, which must leave the issuer as it is.
func withLogin(n **nginx, setup loginSetup) func(*testService) {
	return func(s *testService) {
		t := s.t
		behindNginx(n)(s)
		issuer := strings.TrimSuffix(startProvider(t, setup.providerSuffix, (*n).url), "/") + setup.configuredSuffix
		secret := t.TempDir() + "/secret"
		check(t, os.WriteFile(secret, []byte("client-s3cret\n"), 0o600))
		client := fmt.Sprintf("client_id: migrator, client_secret: {file: %q}", secret)
		if setup.publicClient {
			client = "client_id: public"
		}
		migrations, err := os.ReadFile("../../internal/config/testdata/minimal.good.yaml")
		check(t, err)
		file, err := config.Parse("migrations.yaml", fmt.Appendf(nil, "service: {url: %q, login: {issuer: %q, %s, %s roles: [{value: kafka-admins, role: approver}]}}\n%s",
			(*n).url, issuer, client, setup.keys, migrations))
		check(t, err)
		s.pages = file.Service
	}
}

// logIn fills in the provider's login page and confirms its consent page.
func (v *visitor) logIn(page reply, account string) reply {
	v.t.Helper()
	page = v.submit(page, url.Values{"login": {account}, "password": {"any"}})
	if strings.Contains(page.body, `value="consent"`) {
		page = v.submit(page, url.Values{})
	}
	return page
}

func TestOIDC_LogsInAtRealProvider(t *testing.T) {
	for kind, row := range map[string]struct {
		setup         loginSetup
		account, user string
	}{
		"default settings":             {loginSetup{}, "apostrophe", "o'admin@example.com"},
		"issuer with a trailing slash": {loginSetup{providerSuffix: "/", configuredSuffix: "/", keys: `claim: "https://ops.example.com/roles",`}, "url", "url@example.com"},
		"slash only in the config":     {loginSetup{configuredSuffix: "/", keys: "name: name, claim: realm_access.roles,"}, "nested", "Pr\u00fcfer Eins"},
		"slash only at the provider":   {loginSetup{providerSuffix: "/", publicClient: true}, "admin", "admin@example.com"},
	} {
		t.Run(kind, func(t *testing.T) {
			var n *nginx
			serve(t, simcluster.Options{}, withLogin(&n, row.setup))
			v := n.visit(t, "127.0.0.1")
			wanted := n.url + "/plan?name=" + name
			if r := v.logIn(v.get(wanted), row.account); r.status != http.StatusOK || r.url.String() != wanted {
				t.Fatalf("the login ended at %s: HTTP %d\n%s", r.url, r.status, r.body)
			}
			v.awaitApproval(n.url)
			if r := v.submit(v.get(wanted), url.Values{}); r.status != http.StatusOK || !strings.Contains(html.UnescapeString(r.body), row.user) {
				t.Errorf("after the approval: HTTP %d\n%s", r.status, r.body)
			}
			if journal := v.get(n.url + apiPath + "/journal").body; !strings.Contains(journal, `"actor":"`+row.user+`"`) {
				t.Errorf("the journal does not name %s: %.2000s", row.user, journal)
			}
		})
	}
}

func TestOIDC_SessionsAtRealProvider(t *testing.T) {
	var n *nginx
	s := serve(t, simcluster.Options{}, withLogin(&n, loginSetup{}))
	apiStatus := func(v *visitor) int {
		v.header.Set("Accept", "application/json")
		defer v.header.Set("Accept", "text/html")
		return v.get(n.url + apiPath).status
	}

	// The unverified account is in the right group, so only its address can be the cause.
	for account, lacksRole := range map[string]bool{"unverified": false, "guest": true} {
		email := accounts[account].(object)["email"].(string)
		v := n.visit(t, "127.0.0.2")
		if r := v.logIn(v.get(n.url+"/"), account); r.status != http.StatusForbidden || !strings.Contains(r.body, email) ||
			strings.Contains(r.body, "service.login.roles") != lacksRole || apiStatus(v) != http.StatusUnauthorized {
			t.Errorf("%s: HTTP %d\n%s", account, r.status, r.body)
		}
	}

	// Two tabs begin before either one finishes.
	v := n.visit(t, "127.0.0.1")
	first, second := v.get(n.url+"/nodes"), v.get(n.url+"/journal")
	if r := v.logIn(first, "admin"); r.status != http.StatusOK || r.url.String() != n.url+"/nodes" {
		t.Fatalf("the first tab ended at %s: HTTP %d\n%s", r.url, r.status, r.body)
	}
	if r := v.logIn(second, "admin"); r.status != http.StatusOK || r.url.String() != n.url+"/journal" {
		t.Fatalf("the second tab ended at %s: HTTP %d\n%s", r.url, r.status, r.body)
	}

	inside, err := url.Parse(n.url + "/")
	check(t, err)
	cookies := v.client.Jar.Cookies(inside)
	if outside := v.client.Jar.Cookies(inside.JoinPath("..", "wiki")); len(cookies) != 1 || len(outside) != 0 {
		t.Errorf("%d cookies below the prefix and %d outside it", len(cookies), len(outside))
	}

	s.kill()
	s.start()
	if status := apiStatus(v); status != http.StatusOK {
		t.Fatalf("after a restart: HTTP %d", status)
	}

	stream := v.open(n.url+"/api/v1/events?of=news", nil)
	defer stream.Body.Close()
	events := bufio.NewReader(stream.Body)
	awaitEvent(t, events, "event: news")
	v.post(n.url+"/logout", url.Values{})
	awaitEvent(t, events, "event: end")
	awaitEvent(t, events, "data: ")
	if rest, err := io.ReadAll(events); err != nil || len(rest) > 1 {
		t.Errorf("after the logout the stream sent %q, %v", rest, err)
	}

	s.kill()
	s.start()
	v.client.Jar.SetCookies(inside, cookies)
	if status := apiStatus(v); status != http.StatusUnauthorized {
		t.Errorf("the old cookie after a logout and a restart: HTTP %d", status)
	}
}

func TestChromium_LogsInAndApprovesBehindNginx(t *testing.T) {
	var n *nginx
	s := serve(t, simcluster.Options{Speed: 20}, withLogin(&n, loginSetup{}))
	tab := browse(t, 1200, 900, chromedp.IgnoreCertErrors, onlyPublicHost)
	do(t, tab, chromedp.Navigate(n.url), chromedp.SendKeys(`input[name=login]`, "admin"), chromedp.SendKeys(`input[name=password]`, "any"))
	submit(t, tab, `button[type=submit]`)
	submit(t, tab, `button[type=submit]`) // consent
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	if !evalJS[bool](t, tab, `document.styleSheets[0].cssRules.length > 0`) {
		t.Error("the stylesheet was not loaded")
	}
	follow(t, tab, `a.button[href*='/plan']`)
	submit(t, tab, `form.approve button`)
	waitUntil(t, tab, "the next plan is offered", offered("load"))
	s.sim.Crash(2, true)
	waitUntil(t, tab, "a live event arrives", brokerDown(2))

	// As if another tab had logged out.
	evalJS[bool](t, tab, `fetch(document.querySelector("#logout").action, {method: "POST"}), true`)
	waitUntil(t, tab, "the page reports the logout", `!document.getElementById("logged-out").hidden && document.getElementById("lost").hidden`)
	submit(t, tab, `#logged-out a`)
	waitUntil(t, tab, "the user is logged in again", `document.getElementById("logged-out")?.hidden === true`)

	do(t, tab, chromedp.Navigate(n.url+"/all"))
	evalJS[bool](t, tab, `window.heading = document.querySelector("h1").textContent, document.querySelector("h1").textContent = "outdated", true`)
	waitUntil(t, tab, "the cluster list refreshes", `document.querySelector("h1").textContent === heading`)
}

// follow opens a link. A click could hit a node that a live update has just replaced.
func follow(t *testing.T, tab context.Context, link string) {
	t.Helper()
	do(t, tab, chromedp.Navigate(evalJS[string](t, tab, fmt.Sprintf("document.querySelector(%q).href", link))))
}

// onlyPublicHost resolves nginx's host name to loopback, and no other name.
var onlyPublicHost = chromedp.Flag("host-resolver-rules", "MAP "+publicHost+" 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")

// Over plain HTTP a browser sends no Sec-Fetch-Site header, so Origin decides.
func TestChromium_SubmitsFormOverPlainHTTP(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20}, func(s *testService) { s.pages.URL = "https://" + publicHost })
	tab := browse(t, 1200, 900, onlyPublicHost)
	do(t, tab, chromedp.Navigate(strings.Replace(s.url("/"), "127.0.0.1", publicHost, 1)))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	follow(t, tab, `a.button[href*='/plan']`)
	submit(t, tab, `form.approve button`)
	if path := evalJS[string](t, tab, `location.pathname`); path != "/" {
		t.Errorf("the form was rejected: %s", evalJS[string](t, tab, `document.body.innerText`))
	}
}
