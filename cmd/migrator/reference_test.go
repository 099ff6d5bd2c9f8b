package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"migrator/internal/server/httpapi"
	"migrator/test/docgen"
)

// docs/reference must match the pages generated from the code. test/monitoring generates the
// metrics page.
func TestReference_IsUpToDate(t *testing.T) {
	for name, page := range map[string]string{
		"configuration.md":  docgen.Configuration(),
		"commands.md":       docgen.Commands(newRootCommand()),
		"changes.md":        docgen.Changes(),
		"change-request.md": docgen.ChangeRequest(),
		"codes.md":          docgen.Codes(),
		"gates.md":          docgen.Gates(),
		"headlines.md":      docgen.Headlines(),
		"phases.md":         docgen.Phases(),
		"quorum.md":         docgen.Quorum(),
		"api.md":            apiPage(t),
		"releases.md":       docgen.Releases(),
		"log-lines.md":      docgen.LogLines(),
	} {
		t.Run(name, func(t *testing.T) { docgen.Check(t, name, page, *update) })
	}
}

func apiPage(t *testing.T) string {
	server, err := httpapi.New(nil, httpapi.Options{Listen: "127.0.0.1:0"}) // the OpenAPI description does not need a service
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
