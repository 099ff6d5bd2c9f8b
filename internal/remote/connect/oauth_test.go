package connect

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/config"
)

func oauthClient(t *testing.T, handler http.HandlerFunc) *config.OAuth {
	t.Helper()
	provider := httptest.NewTLSServer(handler)
	t.Cleanup(provider.Close)
	dir := t.TempDir()
	if err := errors.Join(os.WriteFile(dir+"/secret", []byte("hunter2\n"), 0o600),
		os.WriteFile(dir+"/ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: provider.Certificate().Raw}), 0o600)); err != nil {
		t.Fatal(err)
	}
	return &config.OAuth{TokenURL: provider.URL, TokenCA: dir + "/ca.pem", ClientID: "migrator", ClientSecret: &config.SecretSource{File: dir + "/secret"}}
}

func TestTokenSource_SharesRefreshesAndOutlastsTheProvider(t *testing.T) {
	var issued, seconds atomic.Int64
	var down atomic.Bool
	o := oauthClient(t, func(w http.ResponseWriter, r *http.Request) {
		if _, secret, _ := r.BasicAuth(); down.Load() || secret != "hunter2" {
			http.Error(w, "no", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"token-%d","expires_in":600}`, issued.Add(1))
	})
	var source tokenSource
	at := func(second int64, want string) {
		t.Helper()
		seconds.Store(second)
		token, err := source.get(t.Context(), o, func() time.Time { return time.Unix(1e9+seconds.Load(), 0) })
		if !strings.Contains(fmt.Sprint(token, err), want) {
			t.Errorf("at %d s: %q, %v; want %s", second, token, err, want)
		}
		source.mu.Lock()
		fetching := source.fetching
		source.mu.Unlock()
		if fetching != nil {
			<-fetching
		}
	}
	at(0, "token-1")
	at(200, "token-1")
	at(400, "token-1") // and starts the refresh
	at(401, "token-2")
	down.Store(true)
	at(900, "token-2")
	at(1001, "answered 503")
	down.Store(false)
	at(1002, "answered 503") // it pauses
	at(1010, "token-3")
}

func TestAccessToken_ErrorsNeverRepeatTheSecret(t *testing.T) {
	for status, body := range map[int]string{401: `{"error":"invalid_client","error_description":"hunter2 is wrong"}`, 400: `{"error":"hunter2"}`, 200: `hunter2`} {
		o := oauthClient(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			fmt.Fprint(w, body)
		})
		if _, err := accessToken(t.Context(), o); err == nil || strings.Contains(err.Error(), "hunter2") || status == 401 && !strings.Contains(err.Error(), "401 invalid_client") {
			t.Errorf("%d: %v", status, err)
		}
	}
}
