package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"migrator/internal/server/httpapi"
	"migrator/test/docgen"
)

// TestTheReferenceIsTheProgramsOwn keeps docs/reference from telling another story
// than the code. Its page about metrics is made in test/monitoring.
func TestTheReferenceIsTheProgramsOwn(t *testing.T) {
	for name, page := range map[string]string{
		"configuration.md": docgen.Configuration(),
		"commands.md":      docgen.Commands(newRootCommand()),
		"codes.md":         docgen.Codes(),
		"gates.md":         docgen.Gates(),
		"phases.md":        docgen.Phases(),
		"quorum.md":        docgen.Quorum(),
		"api.md":           apiPage(t),
		"releases.md":      docgen.Releases(),
		"log-lines.md":     docgen.LogLines(),
	} {
		t.Run(name, func(t *testing.T) { docgen.Check(t, name, page, *update) })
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
	page, err := docgen.API(w.Body.Bytes())
	if err != nil || w.Code != http.StatusOK {
		t.Fatalf("HTTP %d, %v", w.Code, err)
	}
	return page
}
