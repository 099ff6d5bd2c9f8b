package httpapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/base/buildinfo"
)

func TestUnknownRoute_NamesTheRelease(t *testing.T) {
	release := buildinfo.Current().Release
	w := get(newServer(t, waiting(), nil), "/api/v1/absent")
	if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), "migrator "+release+" has no such page or route") {
		t.Errorf("HTTP %d: %s", w.Code, w.Body)
	}
	if got := w.Header().Get("Migrator-Release"); got != release {
		t.Errorf("Migrator-Release = %q, want %q", got, release)
	}
}

func TestUnknownPage_DoesNotMentionTheCLI(t *testing.T) {
	request, w := httptest.NewRequest(http.MethodGet, "http://localhost/absent", nil), httptest.NewRecorder()
	request.Header.Set("Accept", "text/html")
	newServer(t, waiting(), nil).Handler().ServeHTTP(w, request)
	if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), "The dashboard has no page at this address.") {
		t.Errorf("HTTP %d: %s", w.Code, w.Body)
	}
}
