package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
	"migrator/internal/server/auth"
)

const callerKey = "caller"

func callerOf(c echo.Context) caller {
	who, _ := c.Get(callerKey).(caller)
	return who
}

func permissionsOf(c echo.Context, shown *status.Status) auth.Permissions {
	who := callerOf(c)
	return auth.Authorize(who.name, who.role, shown)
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

// pageDenial says why the user gets no button on the requested page.
func pageDenial(c echo.Context, shown *status.Status) string {
	switch p := permissionsOf(c, shown); pathOf(c) {
	case "/plan", "/leave":
		return p.Approve
	case "/back":
		return p.Revert
	default:
		return p.Command
	}
}
