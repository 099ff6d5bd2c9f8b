package httpapi

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
)

// waitLimit is how long one request may wait at most; proxies end longer ones.
const waitLimit = 5 * time.Minute

type waitQuery struct {
	nameParams
	For            string `query:"for" description:"comma-separated states to wait for; needs-approval,action-required,blocked,finished by default"`
	Timeout        string `query:"timeout" description:"a duration such as 30s; the default and maximum is 5m"`
	IgnoreCritical bool   `query:"ignore_critical" description:"true: keep waiting while the severity is critical"`
}

type waited struct {
	Reached bool          `json:"reached"` // false: the timeout expired, or the severity is critical
	Status  status.Status `json:"status"`
}

// wait answers once the story is in one of the wanted states, or critical: for scripts that can
// neither follow a stream nor run the command line.
func (s *Server) wait(c echo.Context) error {
	m, _, err := s.machine(c)
	if err != nil {
		return err
	}
	wanted, limit, err := parseWaitQuery(c)
	if err != nil {
		return err
	}
	ignoreCritical, err := strconv.ParseBool(cmp.Or(c.QueryParam("ignore_critical"), "false"))
	if err != nil {
		return usage("ignore_critical=%q: specify true or false", c.QueryParam("ignore_critical"))
	}
	ctx, cancel := s.bounded(c.Request().Context(), limit)
	defer cancel()
	now, _ := await(ctx, m, func(now status.Status) bool { return now.InState(wanted) || now.Critical() && !ignoreCritical })
	return answer(c, waited{now.InState(wanted), now})
}

// await answers the first status that is as wanted, or the last one before ctx ended.
func await(ctx context.Context, m Machine, wanted func(status.Status) bool) (now status.Status, reached bool) {
	box, giveBack := m.Subscribe()
	defer giveBack()
	for now = m.Status(); !wanted(now); now = m.Status() {
		select {
		case <-box:
		case <-ctx.Done():
			return now, false
		}
	}
	return now, true
}

func parseWaitQuery(c echo.Context) (wanted []string, limit time.Duration, err error) {
	wanted, limit = []string{string(status.StoryYourTurn), string(status.StoryStopped), string(status.StoryDone)}, waitLimit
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
		if limit, err = time.ParseDuration(text); err != nil || limit <= 0 || limit > waitLimit {
			return nil, 0, usage("timeout=%q: use a duration of up to %s, such as 30s", text, waitLimit)
		}
	}
	return wanted, limit, nil
}
