package httpapi

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/server/auth"
)

func TestLocalAccount_DecidesWhoMayUseAServiceWithoutTokens(t *testing.T) {
	member, root := auth.Account{Name: "ann", Member: true}, auth.Account{Name: "root", Trusted: true}
	for name, tt := range map[string]struct {
		account      auth.Account
		err          error
		claim, actor string // no actor: denied
	}{
		"a member cannot choose a name": {account: member, claim: "bob", actor: member.Actor()},
		"root can":                      {account: root, claim: "bob", actor: "bob"},
		"root without a name":           {account: root, actor: root.Actor()},
		"another account":               {account: auth.Account{Name: "nobody"}},
		"an unknown owner":              {err: errors.New("not found")},
	} {
		t.Run(name, func(t *testing.T) {
			m := waiting()
			s := newServer(t, m, nil)
			send := func(method, path string) int {
				ctx := context.WithValue(t.Context(), peerKey{}, peer(func() (auth.Account, error) { return tt.account, tt.err }))
				r := httptest.NewRequestWithContext(ctx, method, "http://localhost"+path, strings.NewReader(`{"actor":"`+tt.claim+`"}`))
				r.Header.Set("Content-Type", "application/json")
				w := httptest.NewRecorder()
				s.Handler().ServeHTTP(w, r)
				return w.Code
			}
			paused, read := send(http.MethodPost, "/api/v1/migrations/payments/pause"), send(http.MethodGet, "/api/v1/migrations/payments")
			actor := ""
			for _, c := range m.commands() {
				if actor = c.Actor; c.From != "" && !(config.Grants{}).Allows(c.Actor, c.Grant, config.Approver) {
					t.Errorf("the engine would take the access of %s for revoked", actor)
				}
			}
			if denied := tt.actor == ""; actor != tt.actor || denied != (paused == http.StatusForbidden) || paused != read {
				t.Errorf("pause %d by %q, status %d", paused, actor, read)
			}
			if metrics, health := send(http.MethodGet, metricsPath), send(http.MethodGet, healthPath); metrics+health != 2*http.StatusOK {
				t.Errorf("metrics %d, health %d", metrics, health)
			}
		})
	}
}

// Otherwise any account could pass for root by closing its socket after the request.
func TestSocketOwner_IsUnknownAfterTheClientHasClosed(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	client, server := conn.LocalAddr().(*net.TCPAddr), conn.RemoteAddr().(*net.TCPAddr)
	if uid, err := socketOwner(client, server); err != nil || uid != os.Geteuid() {
		t.Errorf("the open socket belongs to %d: %v", uid, err)
	}
	_ = conn.Close()
	if uid, err := socketOwner(client, server); err == nil {
		t.Errorf("the closed socket belongs to %d", uid)
	}
}
