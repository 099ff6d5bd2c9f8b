package httpapi

import (
	flags "flag"
	"net/http"
	"strings"
	"testing"

	"migrator/internal/server/auth"
	"migrator/test/compat"
)

var update = flags.Bool("update", false, "add new routes to test/compat")

func TestReleased_Routes(t *testing.T) {
	s := newServer(t, waiting(), nil)
	s.sessions.provider = &auth.Provider{} // enables the login routes
	manual := compat.Manual(t)
	var offered []string
	for _, route := range s.routes().Routes() {
		path := pathParamPattern.ReplaceAllString(strings.TrimSuffix(route.Path, "*"), "{$1}")
		shown := strings.Contains(manual, "`"+route.Method+" "+path+"`") || strings.Contains(manual, "`"+path+"`")
		if shown && route.Method != http.MethodHead {
			offered = append(offered, route.Path+" "+route.Method)
		}
	}
	compat.Check(t, "../../../test/compat/testdata/routes.txt", offered, *update)
}
