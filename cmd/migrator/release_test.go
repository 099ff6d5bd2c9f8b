package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func serveDocument(t *testing.T, document string) (url string) {
	t.Helper()
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Migrator-Release", "99.0.0")
		fmt.Fprint(w, document)
	}))
	t.Cleanup(service.Close)
	return service.URL
}

func TestStatus_WarnsOfAnotherReleaseOnStderr(t *testing.T) {
	code, out, errs := say(t, "status", "payments", "--json", "--server", serveDocument(t, `{"name":"payments"}`))
	if code != 0 || !json.Valid([]byte(out)) || !strings.Contains(errs, "runs 99.0.0") {
		t.Errorf("exit %d\nstdout: %s\nstderr: %s", code, out, errs)
	}
}

func TestAdvance_DoesNotOfferAPlanWithoutItsSummary(t *testing.T) {
	code, out, _ := say(t, "advance", "payments", "--server", serveDocument(t, `{"name":"payments","plan":{"digest":"d1"}}`))
	if code != exitFailed || out != "" {
		t.Errorf("exit %d, want %d and no plan:\n%s", code, exitFailed, out)
	}
}
