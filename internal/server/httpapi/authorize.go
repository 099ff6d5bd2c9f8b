package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
	"migrator/internal/server/auth"
)

const callerKey = "caller"

func callerOf(c echo.Context) caller {
	identity, _ := c.Get(callerKey).(caller)
	return identity
}

func permissionsOf(c echo.Context, shown *status.Status) auth.Permissions {
	identity := callerOf(c)
	return auth.Authorize(identity.name, identity.role, shown)
}

// requireOperator rejects a viewer.
func requireOperator(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if denied := permissionsOf(c, nil).Command; denied != "" {
			return &problem{Status: http.StatusForbidden, Code: "role", Exit: 3, Detail: denied + " Nothing was changed."}
		}
		return next(c)
	}
}

// pageDenial returns the reason why the user may not submit the requested page's form, if any.
func pageDenial(c echo.Context, shown *status.Status) string {
	switch p := permissionsOf(c, shown); pagePath(c) {
	case "/plan":
		return p.Approve
	case "/back":
		return p.Revert
	case "/abandon":
		return p.Restricted
	default:
		return p.Command
	}
}
