package httpapi

import (
	flags "flag"
	"testing"

	"migrator/internal/server/auth"
	"migrator/test/compat"
)

var update = flags.Bool("update", false, "add new routes to test/compat")

func TestReleased_Routes(t *testing.T) {
	s := newServer(t, waiting(), nil)
	s.sessions.provider = &auth.Provider{} // enables the login routes
	var offered []string
	for _, route := range s.routes().Routes() {
		offered = append(offered, route.Path+" "+route.Method)
	}
	compat.Check(t, "../../../test/compat/testdata/routes.txt", offered, *update)
}
