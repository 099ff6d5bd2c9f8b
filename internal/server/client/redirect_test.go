package client

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestCommand_FailsWhenProxyRedirectsToLoginPage(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/sso" {
			http.Redirect(w, r, "/sso", http.StatusFound)
		}
	}))
	defer proxy.Close()
	err := New(proxy.URL, config.Secret{}).Pause(t.Context(), "payments", Command{})
	if err == nil || !strings.Contains(err.Error(), "redirected to "+proxy.URL+"/sso") {
		t.Errorf("got %v", err)
	}
}
