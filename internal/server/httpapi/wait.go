package httpapi

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
	"migrator/internal/server/statusdoc"
)

// maxWait bounds a long poll, because proxies close longer requests.
const maxWait = 5 * time.Minute

type waitQuery struct {
	nameParams
	For            string `query:"for" description:"comma-separated states to wait for; needs-approval,action-required,blocked,finished by default"`
	Timeout        string `query:"timeout" description:"a duration such as 30s; the default and maximum is 5m"`
	IgnoreCritical bool   `query:"ignore_critical" description:"true: keep waiting while the severity is critical"`
}

type waited struct {
	Reached bool             `json:"reached"` // false: the timeout expired, or the severity is critical
	Status  statusdoc.Status `json:"status"`
}

// wait long-polls until the migration is in one of the requested states or is critical. It serves
// scripts that can use neither the event stream nor the CLI.
func (s *Server) wait(c echo.Context, m Machine, _ string) error {
	wanted, timeout, err := parseWaitQuery(c)
	if err != nil {
		return err
	}
	ignoreCritical, err := strconv.ParseBool(cmp.Or(c.QueryParam("ignore_critical"), "false"))
	if err != nil {
		return usage("ignore_critical=%q: specify true or false", c.QueryParam("ignore_critical"))
	}
	ctx, cancel := s.bounded(c.Request().Context(), timeout)
	defer cancel()
	st, _ := await(ctx, m, func(st status.Status) bool { return st.InState(wanted) || st.Critical() && !ignoreCritical })
	return answer(c, waited{st.InState(wanted), statusdoc.Of(st)})
}

// await returns the first status that satisfies wanted, or the latest status when ctx is done.
func await(ctx context.Context, m Machine, wanted func(status.Status) bool) (st status.Status, reached bool) {
	updates, unsubscribe := m.Subscribe()
	defer unsubscribe()
	for st = m.Status(); !wanted(st); st = m.Status() {
		select {
		case <-updates:
		case <-ctx.Done():
			return st, false
		}
	}
	return st, true
}

func parseWaitQuery(c echo.Context) (wanted []string, timeout time.Duration, err error) {
	wanted, timeout = status.DefaultWaitStates(), maxWait
	if text := c.QueryParam("for"); text != "" {
		wanted = nil
		for state := range strings.SplitSeq(text, ",") {
			if !status.IsWaitState(state) {
				return nil, 0, usage("for=%q: specify one or more of %v", text, status.WaitStates())
			}
			wanted = append(wanted, state)
		}
	}
	if text := c.QueryParam("timeout"); text != "" {
		if timeout, err = time.ParseDuration(text); err != nil || timeout <= 0 || timeout > maxWait {
			return nil, 0, usage("timeout=%q: use a duration of up to %s, such as 30s", text, maxWait)
		}
	}
	return wanted, timeout, nil
}
