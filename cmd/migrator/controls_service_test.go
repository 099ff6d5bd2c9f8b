package main

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/crypto/bcrypt"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
	"migrator/internal/quorum"
	"migrator/internal/rehearse/demo"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

const (
	serviceURL  = "http://127.0.0.1:1"
	providerURL = "http://127.0.0.1:2"

	operator  = "ann" // uses the controls
	colleague = "bob" // brings about the situations
)

// workplace is a service on simulated clusters, with an operator's browser and terminal.
type workplace struct {
	t       *testing.T
	service *service.Service
	name    string              // of the migration that the operator attends
	sim     *simcluster.Cluster // nil in the demo
	demo    *demo.Demo
	browser *http.Client
	changed bool // a control has had an effect
}

func simulate(t *testing.T, o simcluster.Options, configure ...func(*config.Migration)) *workplace {
	t.Helper()
	o.Name, o.Seed, o.Soak = "payments", 1, cmp.Or(o.Soak, time.Second)
	w := &workplace{t: t, name: o.Name, sim: simcluster.New(o)}
	m := w.sim.Migration()
	m.Gates.GoodPolls, m.Gates.PollInterval = 1, 5*time.Second // fewer polls save CPU time
	for _, change := range configure {
		change(&m)
	}
	var err error
	w.service, err = service.OpenWith(service.Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler),
		QuorumHealth: func(string) quorum.Health { return w.machine().QuorumHealth() },
		ServerLog:    func(_ string, id int32, most int) []string { return w.sim.ServerLog(id, most) }},
		func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			life := w.sim.Live(simcluster.RecordFunc(record), blobs)
			w.t.Cleanup(life.End)
			return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
		})
	w.check(err)
	w.serve(nil)
	return w
}

func startDemo(t *testing.T, o demo.Options) *workplace {
	t.Helper()
	o.Brokers, o.Speed, o.DataDir, o.Log = 3, 100, t.TempDir(), slog.New(slog.DiscardHandler)
	d, err := demo.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	w := &workplace{t: t, name: demo.Name, service: d.Service, demo: d}
	w.serve(d)
	return w
}

func (w *workplace) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// serve runs the service. The operator logs in to the dashboard, and has a token for the terminal.
func (w *workplace) serve(simulator httpapi.Simulator) {
	provider := loginProvider(w)
	routes := http.NewServeMux()
	connectInMemory(w.t, routes)
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	w.check(err)
	server, err := httpapi.New(httpapi.Of(w.service), httpapi.Options{Listen: "127.0.0.1:1", Simulator: simulator,
		Users: []config.User{{Name: operator, Role: config.Approver, Hash: string(hash)}},
		Pages: config.Service{URL: serviceURL, Login: &config.Login{Issuer: providerURL, ClientID: "migrator", Name: "sub", Claim: "sub", Roles: []config.LoginRole{{Value: operator, Role: config.Approver}}}}})
	w.check(err)
	routes.HandleFunc("/", func(out http.ResponseWriter, r *http.Request) {
		map[string]http.Handler{serviceURL: server.Handler(), providerURL: provider}["http://"+r.Host].ServeHTTP(out, r)
	})
	w.t.Setenv("MIGRATOR_SERVER", serviceURL)
	w.t.Setenv("MIGRATOR_TOKEN", operator+".secret")
	jar, err := cookiejar.New(nil)
	w.check(err)
	w.browser = &http.Client{Jar: jar}

	ended := make(chan error, 1)
	go func() { ended <- w.service.Run(w.t.Context(), nil) }()
	w.t.Cleanup(func() { w.check(errors.Join(<-ended, w.service.Close())) })
}

// loginProvider is an OpenID Connect provider at which the operator is already logged in.
func loginProvider(w *workplace) http.Handler {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	w.check(err)
	discovery := &oidctest.Server{Algorithms: []string{oidc.ES256}, PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: oidc.ES256}}}
	discovery.SetIssuer(providerURL)
	routes := http.NewServeMux()
	routes.Handle("/", discovery)
	routes.HandleFunc("/auth", func(out http.ResponseWriter, r *http.Request) { // the code carries the nonce
		http.Redirect(out, r, r.FormValue("redirect_uri")+"?"+url.Values{"code": {r.FormValue("nonce")}, "state": {r.FormValue("state")}}.Encode(), http.StatusFound)
	})
	routes.HandleFunc("/token", func(out http.ResponseWriter, r *http.Request) {
		claims := fmt.Sprintf(`{"iss":%q,"aud":"migrator","sub":%q,"exp":%d,"nonce":%q}`, providerURL, operator, time.Now().Add(time.Hour).Unix(), r.FormValue("code"))
		out.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(out, `{"access_token":"a","token_type":"Bearer","id_token":%q}`, oidctest.SignIDToken(key, "k", oidc.ES256, claims))
	})
	return routes
}

// pipeListener accepts connections without a socket, which would stop virtual time.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, ok := <-l; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error { close(l); return nil }

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// connectInMemory sends every request of the process to the handler, until the test ends.
func connectInMemory(t *testing.T, handler http.Handler) {
	listener, server, original := make(pipeListener), &http.Server{Handler: handler}, http.DefaultTransport
	go func() { _ = server.Serve(listener) }() // it returns ErrServerClosed
	http.DefaultTransport = &http.Transport{DisableCompression: true, DialContext: func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		listener <- far
		return near, nil
	}}
	t.Cleanup(func() {
		http.DefaultTransport = original
		_ = server.Close() // closing a pipe cannot fail
	})
}

func (w *workplace) machine() *orchestrate.Machine {
	m, _ := w.service.Machine(w.name)
	return m
}

func (w *workplace) status() status.Status { return w.machine().Status() }

func (w *workplace) send(c orchestrate.Command) error {
	c.Actor, c.Role, c.Confirm = colleague, config.Approver, w.name
	return w.machine().Do(w.t.Context(), c)
}

func (w *workplace) do(c orchestrate.Command) {
	w.t.Helper()
	w.check(w.send(c))
}

func (w *workplace) approve() {
	w.t.Helper()
	w.do(orchestrate.Command{Verb: orchestrate.Advance, Digest: w.status().Plan.Digest})
}

func (w *workplace) revert(to cluster.Phase) {
	w.t.Helper()
	err := w.send(orchestrate.Command{Verb: orchestrate.Revert, To: to})
	refusal, ok := errors.AsType[*orchestrate.Refusal](err)
	if !ok || refusal.Plan == nil {
		w.t.Fatalf("no revert plan: %v", err)
	}
	w.do(orchestrate.Command{Verb: orchestrate.Revert, To: to, Digest: refusal.Plan.Digest})
}

// slowStops keeps a roll in its step while the operator reads the pages.
func (w *workplace) slowStops() {
	for _, n := range w.status().Nodes {
		w.sim.SlowStop(n.ID, 45*time.Second)
	}
}

// stopBroker returns when the broker's session has expired.
func (w *workplace) stopBroker(id int32) {
	w.t.Helper()
	w.sim.SwitchOff(id)
	w.await(func(s status.Status) bool {
		return slices.ContainsFunc(s.Nodes, func(n status.Node) bool { return n.ID == id && n.Registered != nil && !*n.Registered })
	})
}

func (w *workplace) loseBroker(id int32) {
	w.t.Helper()
	w.sim.Evacuate(id)
	w.stopBroker(id)
	w.do(orchestrate.Command{Verb: orchestrate.Advance, Accept: fmt.Sprint("broker-", id), Reason: "its host has failed"})
}

func (w *workplace) await(reached func(status.Status) bool) {
	w.t.Helper()
	news, unsubscribe := w.machine().Subscribe()
	defer unsubscribe()
	for timeout := time.After(30 * time.Minute); !reached(w.status()); {
		select {
		case <-news:
		case <-timeout:
			s := w.status()
			w.t.Fatalf("the situation does not arise: %s: %s It offers %v", s.RunStatus, s.Story.Headline, s.Commands())
		}
	}
}

func (w *workplace) approveUntil(reached func(status.Status) bool) {
	w.t.Helper()
	w.await(func(s status.Status) bool {
		if !reached(s) && s.RunStatus == status.NeedsApproval {
			_ = w.send(orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}) // a refused plan is offered again
		}
		return reached(s)
	})
}

// expectEffect requires an entry of the operator that proves the effect, and has each value. An
// operator uses only one such control in a service, so no earlier entry can match.
func (w *workplace) expectEffect(migration, effect string, values ...string) {
	w.t.Helper()
	w.changed = true
	entries, err := w.service.Journal(migration, 0)
	w.check(err)
	entries = slices.DeleteFunc(entries, func(e journal.Entry) bool { return e.Actor != operator })
	var found []string
	for _, e := range entries {
		lacks := func(value string) bool { return !strings.Contains(string(e.Body), value) }
		kind := record.Kind(e.Kind) // an accepted edit is recorded without its plan's digest
		if slices.Contains(effects[effect], kind) && (kind == record.KindEdited || !slices.ContainsFunc(values, lacks)) {
			return
		}
		found = append(found, fmt.Sprintf("%s %.200s", e.Kind, e.Body))
	}
	w.t.Errorf("%s on %s: want one of the entries %v with %q, got %q", effect, migration, effects[effect], values, found)
}
