package httpapi

import (
	"fmt"
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/internal/config"
	"migrator/internal/engine/status"
)

const callerKey = "caller"

func callerOf(c echo.Context) caller {
	who, _ := c.Get(callerKey).(caller)
	return who
}

// commanding keeps viewers from what changes something, or hands out a file that
// may hold secrets. What an operator may not approve, the migration's loop knows.
func commanding(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if who := callerOf(c); who.role == config.Viewer {
			return &problem{Status: http.StatusForbidden, Code: "role", Exit: 3, Detail: who.readsOnly() + " Nothing was done."}
		}
		return next(c)
	}
}

func (w caller) readsOnly() string {
	return fmt.Sprintf("%s is a viewer and may only read: an operator or approver gives commands.", w.name)
}

// barredOn says why this person gets no button on one of the pages beside the live one.
func (w caller) barredOn(path string, shown *status.Status) string {
	all, approval := w.barred(shown)
	switch {
	case all != "":
		return all
	case path == "/plan" || path == "/leave":
		return approval
	case path == "/back":
		return w.barredBack(shown)
	}
	return ""
}

// barredBack says why this person gets no button for the way back.
func (w caller) barredBack(shown *status.Status) string {
	switch {
	case w.role == config.Operator:
		return fmt.Sprintf("%s is an operator: an approver approves a way back.", w.name)
	case w.name != "" && shown.Approvals.By(w.name) && shown.Approvals.Revert:
		return shown.Approvals.Text() + "."
	}
	return ""
}

// barred says why this person gets no buttons, or no button for the offered plan.
func (w caller) barred(shown *status.Status) (all, approval string) {
	switch {
	case w.role == config.Viewer:
		return w.readsOnly(), ""
	case w.name != "" && shown != nil && shown.Approvals.By(w.name) && !shown.Approvals.Revert:
		return "", shown.Approvals.Text() + "."
	case w.role == config.Operator && shown != nil && shown.Plan != nil && !shown.Plan.Running && shown.Plan.Final():
		return "", fmt.Sprintf("%s is an operator: an approver approves finalize.", w.name)
	}
	return "", ""
}
