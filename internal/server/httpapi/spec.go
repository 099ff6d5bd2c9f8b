package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/labstack/echo/v4"
	"github.com/swaggest/jsonschema-go"
	"github.com/swaggest/openapi-go"
	"github.com/swaggest/openapi-go/openapi31"
)

// operation defines an API route together with its OpenAPI description, so that the two cannot
// diverge.
type operation struct {
	method, path  string
	summary       string // a few words
	handle        echo.HandlerFunc
	request       any    // parameters and body: fields with path, query and json tags
	response      any    // JSON response; nil if contentType is set
	contentType   string // of a non-JSON response
	id            string // operationId; generated clients name their methods after it
	otherStatuses []int  // status codes other than 200 that the handler returns
}

const specPath = "/api/v1/openapi.json"

// schemaName omits the two packages that most types come from.
func schemaName(_ reflect.Type, name string) string {
	if name == "StatusProblem" { // Problem is the error document
		return "ClusterProblem"
	}
	return strings.TrimPrefix(strings.TrimPrefix(name, "Httpapi"), "Status")
}

// spec generates the OpenAPI 3.1 description of the API.
func (s *Server) spec(all []operation) ([]byte, error) {
	r := openapi31.NewReflector()
	r.DefaultOptions = append(r.DefaultOptions, allowNull, jsonschema.InterceptDefName(schemaName))
	r.Spec.Info.WithTitle("migrator").WithVersion("v1").
		WithDescription("Runs and monitors migrations of Kafka clusters from ZooKeeper to KRaft. The fields that the manual shows are stable. Every error is a problem document with a code and the corresponding CLI exit code.")
	s.describeAccess(r.Spec)
	for _, o := range all {
		c, err := r.NewOperationContext(o.method, pathParamPattern.ReplaceAllString(o.path, "{$1}"))
		if err != nil {
			return nil, fmt.Errorf("describe %s %s: %w", o.method, o.path, err)
		}
		c.SetID(o.id)
		c.SetSummary(o.summary)
		c.AddReqStructure(o.request)
		if o.response != nil {
			c.AddRespStructure(o.response, openapi.WithHTTPStatus(http.StatusOK))
		} else {
			c.AddRespStructure("", openapi.WithHTTPStatus(http.StatusOK), openapi.WithContentType(o.contentType))
		}
		c.AddRespStructure(problem{}, openapi.WithContentType("application/problem+json"), func(u *openapi.ContentUnit) { u.IsDefault = true })
		if err := r.AddOperation(c); err != nil {
			return nil, fmt.Errorf("describe %s %s: %w", o.method, o.path, err)
		}
		op, err := r.Spec.Paths.MapOfPathItemValues[c.PathPattern()].Operation(o.method)
		if err != nil {
			return nil, fmt.Errorf("describe %s %s: %w", o.method, o.path, err)
		}
		s.describeStatuses(op, o)
		if o.path == healthPath {
			op.Security = []map[string][]string{anonymous()}
		}
	}
	out, err := json.Marshal(r.Spec)
	if err != nil {
		return nil, fmt.Errorf("describe the API: %w", err)
	}
	return out, nil
}

// allowNull makes optional objects nullable.
func allowNull(c *jsonschema.ReflectContext) {
	c.EnvelopNullability = true
	jsonschema.InterceptNullability(func(p jsonschema.InterceptNullabilityParams) {
		if len(p.Schema.AnyOf) > 0 {
			p.Schema.Type = nil // the library leaves the object's type next to anyOf
		}
	})(c)
}

// pathParamPattern matches a path parameter in echo's syntax.
var pathParamPattern = regexp.MustCompile(`:(\w+)`)

// register adds a route for each operation, and one for the OpenAPI description.
func (s *Server) register(e *echo.Echo, all []operation) {
	buildSpec := sync.OnceValues(func() ([]byte, error) { return s.spec(all) }) // built lazily, because it is rarely requested
	all = append(slices.Clip(all), operation{method: http.MethodGet, path: specPath, summary: "get this OpenAPI description", id: "getOpenAPI", response: map[string]any{}, handle: func(c echo.Context) error {
		doc, err := buildSpec()
		if err != nil {
			return err
		}
		return c.JSONBlob(http.StatusOK, doc)
	}})
	for _, o := range all {
		handle(e, o.method, o.path, o.handle)
	}
}

// nameParams are the parameters of a request for one migration.
type nameParams struct {
	Name string `path:"name" description:"the migration's name in migrations.yaml"`
}

type commandParams struct {
	nameParams
	order
}

func describeVerb(verb string) string {
	return map[string]string{
		"advance": "approve the offered plan by its digest, or override a gate",
		"pause":   "stop no further node; a restart that has begun is completed", "resume": "resume a paused migration", "retry": "retry a blocked step",
		"drill": "stop the active controller on purpose and measure the failover", "revert": "revert the migration; without a digest, the error response contains the plan",
		"node":      "add, replace or remove a broker, restart nodes, or accept edited files",
		"repair":    "approve a repair of the metadata in ZooKeeper or in the metadata log; without a digest, the error response contains the plan",
		"abandon":   "end the running plan at a step that has changed nothing",
		"withdraw":  "cancel a scheduled plan, a first approval or an override",
		"retire":    "watch ZooKeeper's clients after a finished migration, and then offer the plan that stops it",
		"rehearsal": "register a successful rehearsal",
	}[strings.ToLower(verb)]
}
