package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"migrator/internal/httpapi"
	"migrator/internal/manual"
)

// TestTheReferenceIsTheProgramsOwn keeps docs/reference from telling another story
// than the code. Its page about metrics is made in test/monitoring.
func TestTheReferenceIsTheProgramsOwn(t *testing.T) {
	for name, page := range map[string]string{
		"configuration.md": manual.Configuration(),
		"commands.md":      manual.Commands(newRootCommand()),
		"codes.md":         manual.Codes(),
		"gates.md":         manual.Gates(),
		"phases.md":        manual.Phases(),
		"quorum.md":        manual.Quorum(),
		"api.md":           apiPage(t),
		"log-lines.md":     manual.LogLines(),
	} {
		t.Run(name, func(t *testing.T) { manual.Check(t, name, page, *update) })
	}
}

func apiPage(t *testing.T) string {
	server, err := httpapi.New(nil, httpapi.Options{Listen: "127.0.0.1:0"}) // its description needs no service
	if err != nil {
		t.Fatal(err)
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/api/v1/openapi.json", nil)
	r.Host = "127.0.0.1"
	server.Handler().ServeHTTP(w, r)
	page, err := manual.API(w.Body.Bytes())
	if err != nil || w.Code != http.StatusOK {
		t.Fatalf("HTTP %d, %v", w.Code, err)
	}
	return page
}
