package httpapi

import (
	"net/http"
	"net/netip"
	"strings"
	"testing"
)

const pausePath = "/api/v1/migrations/payments/pause"

func TestPrefix_ServesRoutesWithAndWithoutIt(t *testing.T) {
	// The last four look like routes of the service.
	for _, prefix := range []string{"/migrator", "/tools/kafka", "/api", "/static", "/plan", "/a"} {
		t.Run(prefix, func(t *testing.T) {
			s := newServer(t, waiting(), func(o *Options) { o.Pages.URL = "https://ops.example.com" + prefix })
			for path, want := range map[string]string{
				"/":                            `src="` + prefix + `/static/live.js"`,
				"/all":                         `href="` + prefix + `/?name=payments"`,
				"/plan":                        `action="` + prefix + advancePath + `"`,
				"/manual/status.md":            `id="conditions"`,
				"/manual/pictures/stopped.png": "PNG",
				"/static/live.js":              "Idiomorph",
				"/api/v1/migrations":           `"name":"payments"`,
				"/api/v1/migrations/payments/files/c0ffee": "broker.id=2", // the path in a status
				"/healthz": `"ok":true`,
			} {
				for _, at := range []string{path, prefix + path} {
					if w := get(s, at); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), want) {
						t.Errorf("%s: HTTP %d without %s", at, w.Code, want)
					}
				}
			}
			if w := get(s, prefix); w.Code != http.StatusOK && prefix != "/api" && prefix != "/static" {
				t.Errorf("the bare prefix: HTTP %d", w.Code)
			}
			if w := post(s, prefix+pausePath, "", withContentType(formType)); w.Header().Get("Location") != prefix+"/?name=payments" {
				t.Errorf("a form: HTTP %d to %q", w.Code, w.Header().Get("Location"))
			}
		})
	}
}

func TestPrefix_StillRequiresToken(t *testing.T) {
	s := newServer(t, waiting(), func(o *Options) { withToken(o); o.Pages.URL = "https://ops.example.com/migrator" })
	for path, want := range map[string]int{"/migrator": 401, "/migrator/": 401, "/migrator/api/v1/migrations": 401, "/migrator/healthz": 200} {
		if w := get(s, path); w.Code != want {
			t.Errorf("%s: HTTP %d, want %d", path, w.Code, want)
		}
	}
}

func TestClientAddress_TrustsOnlyKnownProxies(t *testing.T) {
	const public = "https://ops.example.com"
	users, tokens := testUsers(t)
	for name, row := range map[string]struct{ url, trusted, peer, want string }{
		"no proxy configured":        {"", "", "127.0.0.1", "127.0.0.1"},
		"proxy on this host":         {public, "", "127.0.0.1", "192.0.2.7"},
		"unlisted private address":   {public, "", "10.0.5.9", "10.0.5.9"},
		"listed proxy":               {public, "10.0.5.0/24", "10.0.5.9", "192.0.2.7"},
		"outside the listed range":   {public, "10.0.5.0/24", "10.0.6.9", "10.0.6.9"},
		"listed proxy without a URL": {"", "10.0.5.9/32", "10.0.5.9", "192.0.2.7"},
	} {
		t.Run(name, func(t *testing.T) {
			m := waiting()
			s := newServer(t, m, func(o *Options) {
				users(o)
				o.Pages.URL = row.url
				if row.trusted != "" {
					o.Pages.TrustedProxies = []netip.Prefix{netip.MustParsePrefix(row.trusted)}
				}
			})
			post(s, pausePath, "", func(r *http.Request) {
				bearer(tokens["operator"])(r)
				r.RemoteAddr = row.peer + ":5"
				r.Header.Set("X-Forwarded-For", "198.51.100.1, 192.0.2.7") // the client sent the first one itself
			})
			if got := m.commands(); len(got) != 1 || got[0].From != row.want {
				t.Errorf("commands %+v, want one from %s", got, row.want)
			}
		})
	}
}

func TestSameOrigin_AcceptsServiceURLWhenProxyRewritesHost(t *testing.T) {
	s := newServer(t, waiting(), func(o *Options) { o.Pages.URL = "https://ops.example.com/migrator" })
	for origin, want := range map[string]int{"https://ops.example.com": 200, "http://ops.example.com": 403, "https://wiki.example.com": 403, "null": 403} {
		if w := post(s, pausePath, "", func(r *http.Request) { r.Header.Set("Origin", origin) }); w.Code != want {
			t.Errorf("Origin %s: HTTP %d, want %d", origin, w.Code, want)
		}
	}
}
