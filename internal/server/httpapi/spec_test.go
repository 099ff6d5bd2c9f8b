package httpapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// compileResponseSchema compiles an operation's response schema from the served OpenAPI
// description.
func compileResponseSchema(t *testing.T, s *Server, path, status string) *jsonschema.Schema {
	t.Helper()
	doc, err := jsonschema.UnmarshalJSON(get(s, specPath).Body)
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("api.json", doc); err != nil {
		t.Fatal(err)
	}
	kind := "application~1json"
	if status == "default" {
		kind = "application~1problem+json"
	}
	at := "api.json#/paths/" + strings.ReplaceAll(path, "/", "~1") + "/get/responses/" + status + "/content/" + kind + "/schema"
	schema, err := c.Compile(strings.ReplaceAll(strings.ReplaceAll(at, "{", "%7B"), "}", "%7D"))
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return schema
}

func TestOpenAPI_ResponsesMatchSchemas(t *testing.T) {
	s := newServer(t, waiting(), nil)
	for path, at := range map[string]string{
		"/api/v1/migrations":                       "/api/v1/migrations",
		"/api/v1/migrations/{name}":                "/api/v1/migrations/payments",
		"/api/v1/migrations/{name}/journal":        "/api/v1/migrations/payments/journal?limit=1",
		"/api/v1/migrations/{name}/facts":          "/api/v1/migrations/payments/facts",
		"/api/v1/migrations/{name}/wait":           "/api/v1/migrations/payments/wait?timeout=1ms",
		"/api/v1/migrations/{name}/nodes/{id}/log": "/api/v1/migrations/payments/nodes/2/log",
		"/api/v1/migrations/{name}/back":           "/api/v1/migrations/payments/back",
		"/api/v1/migrations/{name}/series":         "/api/v1/migrations/payments/series",
		"/healthz":                                 "/healthz",
	} {
		resp := get(s, at)
		value, err := jsonschema.UnmarshalJSON(resp.Body)
		if err != nil || resp.Code != http.StatusOK {
			t.Fatalf("%s: HTTP %d, %v", at, resp.Code, err)
		}
		if err := compileResponseSchema(t, s, path, "200").Validate(value); err != nil {
			t.Errorf("%s: %v", at, err)
		}
	}
	refused, err := jsonschema.UnmarshalJSON(get(s, "/api/v1/migrations/orders").Body)
	if err != nil {
		t.Fatal(err)
	}
	if err := compileResponseSchema(t, s, "/api/v1/migrations/{name}", "default").Validate(refused); err != nil {
		t.Errorf("error response: %v", err)
	}
}

func TestOpenAPI_DescribesEveryRoute(t *testing.T) {
	s := newServer(t, waiting(), nil)
	var doc struct {
		OpenAPI string                                `json:"openapi"`
		Paths   map[string]map[string]json.RawMessage `json:"paths"`
	}
	if err := json.Unmarshal(get(s, specPath).Body.Bytes(), &doc); err != nil || !strings.HasPrefix(doc.OpenAPI, "3.1") {
		t.Fatalf("version %q, %v", doc.OpenAPI, err)
	}
	for _, r := range s.echo.Routes() {
		if !strings.HasPrefix(r.Path, "/api/") || r.Method == http.MethodHead || r.Path == specPath {
			continue
		}
		path := pathParamPattern.ReplaceAllString(r.Path, "{$1}")
		operation, ok := doc.Paths[path][strings.ToLower(r.Method)]
		if !ok || !bytes.Contains(operation, []byte(`"summary":"`)) {
			t.Errorf("%s %s is not described: add it to the operations table", r.Method, r.Path)
		}
	}
}
