package docgen

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// openAPI is the subset of the service's OpenAPI description that the API reference uses.
type openAPI struct {
	Paths map[string]map[string]struct {
		Summary     string
		OperationID string
		Responses   map[string]struct{ Description string }
		Parameters  []struct {
			Name, In, Description string
			Schema                struct{ Enum []string }
		}
		RequestBody *struct {
			Content map[string]struct {
				Schema struct {
					Ref string `json:"$ref"`
				}
			}
		}
	}
	Components struct {
		Schemas map[string]struct {
			Properties map[string]struct{ Description string }
		}
	}
}

// API generates the API reference from the service's OpenAPI description.
func API(description []byte) (string, error) {
	var doc openAPI
	if err := json.Unmarshal(description, &doc); err != nil {
		return "", fmt.Errorf("read the description of the API: %w", err)
	}
	p := newPage("API", "The HTTP API offers everything that the dashboard and the CLI do, at the same address. `GET /api/v1/openapi.json` describes every response in full (OpenAPI 3.1). [Compatibility](compatibility.md) states which fields are stable.")
	p.code("sh", "curl -s -H \"Authorization: Bearer $MIGRATOR_TOKEN\" http://127.0.0.1:8420/api/v1/migrations/payments | jq .story")
	p.paragraph("- If the service uses tokens, every request except `/healthz` and the static files needs one, " +
		"either as shown above or as the HTTP Basic password with any user name. " +
		"Use a viewer's token for read-only clients.\n" +
		"- Responses have an `ETag`. Send it in `If-None-Match` to avoid receiving unchanged data.\n" +
		"- An error is a problem document (RFC 9457) with a `detail` message, a `code`, and `exit`, the corresponding CLI [exit code](commands.md#exit-codes). If a digest is missing or outdated, `plan` contains the plan to review.")
	p.heading("Routes")
	p.paragraph("Paths are relative to the service's URL, including any [path prefix](../authentication.md#set-up-a-reverse-proxy). The same applies to a path in a response, such as the `file` of a manual action.")
	var rows [][]string
	statuses := map[string]string{}
	for _, path := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(doc.Paths[path])) {
			o := doc.Paths[path][method]
			for status, response := range o.Responses {
				statuses[status] = response.Description
			}
			var params []string
			for _, a := range o.Parameters {
				if a.In == "path" {
					continue // already shown in the route
				}
				text := code(a.Name) + ": " + a.Description
				if len(a.Schema.Enum) > 0 {
					text += " (`" + strings.Join(a.Schema.Enum, "`, `") + "`)"
				}
				params = append(params, text)
			}
			if o.RequestBody != nil {
				params = append(params, doc.bodyFields(o.RequestBody.Content["application/json"].Schema.Ref)...)
			}
			rows = append(rows, []string{code(strings.ToUpper(method) + " " + path), code(o.OperationID), o.Summary, strings.Join(params, "; ")})
		}
	}
	p.table([]string{"route", "operation ID", "description", "takes"}, rows)
	p.heading("Status codes")
	rows = nil
	for _, status := range slices.Sorted(maps.Keys(statuses)) {
		if status != "default" {
			rows = append(rows, []string{status, statuses[status]})
		}
	}
	p.table([]string{"status", "meaning"}, rows)
	p.heading("Command fields")
	p.paragraph("Send the fields as a JSON body with `Content-Type: application/json`. Omit the fields that a command does not use.")
	rows = nil
	fields := doc.Components.Schemas["Commanded"].Properties
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		rows = append(rows, []string{code(name), fields[name].Description})
	}
	p.table([]string{"field", "description"}, rows)
	writeWebhookSection(p)
	return p.String(), nil
}

// bodyFields describes a request body. The commands of a migration share one, which has its own section.
func (doc openAPI) bodyFields(ref string) (out []string) {
	schema := strings.TrimPrefix(ref, "#/components/schemas/")
	if schema == "Commanded" {
		return []string{"[command fields](#command-fields)"}
	}
	fields := doc.Components.Schemas[schema].Properties
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		out = append(out, code(name)+" in the body: "+fields[name].Description)
	}
	return out
}
