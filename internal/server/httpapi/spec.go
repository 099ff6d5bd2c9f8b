package httpapi

import (
	"cmp"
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

// operation is one route of the API with what OpenAPI says of it, so that neither
// can be there without the other.
type operation struct {
	method, path string
	what         string // in a few words
	handle       echo.HandlerFunc
	asks         any    // parameters and body: fields with path, query and json tags
	answers      any    // in JSON; nil: see kind
	kind         string // content type of what is no JSON
	id           string // operationId; generated clients name their methods after it
	also         []int  // statuses of the handler other than 200
}

const specPath = "/api/v1/openapi.json"

// releasedSchemaNames keeps the names of schemas whose Go type or package was renamed.
// Generated clients name their types after them.
var releasedSchemaNames = map[string]string{
	"StatusProblem":        "ClusterProblem", // Problem is the error document
	"HttpapiCommandParams": "Commanded", "HttpapiRevertResponse": "WayBack", "FactsDrill": "MeasuredDrill", "FactsFelt": "MeasuredFelt",
}

// spec makes the description of the API, in OpenAPI 3.1.
func (s *Server) spec(all []operation) ([]byte, error) {
	r := openapi31.NewReflector()
	r.DefaultOptions = append(r.DefaultOptions, orNull, jsonschema.InterceptDefName(func(_ reflect.Type, name string) string {
		return cmp.Or(releasedSchemaNames[name], strings.TrimPrefix(strings.TrimPrefix(name, "Httpapi"), "Status"))
	}))
	r.Spec.Info.WithTitle("migrator").WithVersion("v1").
		WithDescription("Runs and monitors migrations of Kafka clusters from ZooKeeper to KRaft. Fields may be added but are never removed. Every error is a problem document with a code and the corresponding CLI exit code.")
	s.describeAccess(r.Spec)
	for _, o := range all {
		c, err := r.NewOperationContext(o.method, parameter.ReplaceAllString(o.path, "{$1}"))
		if err != nil {
			return nil, fmt.Errorf("describe %s %s: %w", o.method, o.path, err)
		}
		c.SetID(o.id)
		c.SetSummary(o.what)
		c.AddReqStructure(o.asks)
		if o.answers != nil {
			c.AddRespStructure(o.answers, openapi.WithHTTPStatus(http.StatusOK))
		} else {
			c.AddRespStructure("", openapi.WithHTTPStatus(http.StatusOK), openapi.WithContentType(o.kind))
		}
		c.AddRespStructure(problem{}, openapi.WithContentType("application/problem+json"), func(u *openapi.ContentUnit) { u.IsDefault = true })
		if err := r.AddOperation(c); err != nil {
			return nil, fmt.Errorf("describe %s %s: %w", o.method, o.path, err)
		}
		described, err := r.Spec.Paths.MapOfPathItemValues[c.PathPattern()].Operation(o.method)
		if err != nil {
			return nil, fmt.Errorf("describe %s %s: %w", o.method, o.path, err)
		}
		s.describeStatuses(described, o)
		if o.path == healthPath {
			described.Security = []map[string][]string{anonymous()}
		}
	}
	out, err := json.Marshal(r.Spec)
	if err != nil {
		return nil, fmt.Errorf("describe the API: %w", err)
	}
	return out, nil
}

// orNull lets an object that may be absent be null as well.
func orNull(c *jsonschema.ReflectContext) {
	c.EnvelopNullability = true
	jsonschema.InterceptNullability(func(p jsonschema.InterceptNullabilityParams) {
		if len(p.Schema.AnyOf) > 0 {
			p.Schema.Type = nil // the library leaves the object's own beside the choice
		}
	})(c)
}

// parameter is one part of a path as echo names it.
var parameter = regexp.MustCompile(`:(\w+)`)

// register gives every operation its route, and the description of all its own.
func (s *Server) register(e *echo.Echo, all []operation) {
	described := sync.OnceValues(func() ([]byte, error) { return s.spec(all) }) // few ask
	all = append(slices.Clip(all), operation{method: http.MethodGet, path: specPath, what: "get this OpenAPI description", id: "getOpenAPI", answers: map[string]any{}, handle: func(c echo.Context) error {
		doc, err := described()
		if err != nil {
			return err
		}
		return c.JSONBlob(http.StatusOK, doc)
	}})
	for _, o := range all {
		handle(e, o.method, o.path, o.handle)
	}
}

// nameParams are the parameters of what is asked about one migration.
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
		"node":      "add, replace or remove a broker",
		"repair":    "write lost topic IDs back to ZooKeeper; without a digest, the error response contains the plan",
		"abandon":   "end the running plan at a step that has changed nothing",
		"withdraw":  "cancel a scheduled plan, or a first approval that is waiting for a second one",
		"rehearsal": "register a successful rehearsal",
	}[strings.ToLower(verb)]
}
