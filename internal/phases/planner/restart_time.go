package planner

import (
	"cmp"
	"time"

	"migrator/internal/base/lists"
)

// rejoinTime follows the start in a server log: an idle broker rejoins its ISRs, and the gates see that.
const rejoinTime = 5 * time.Second

// RestartTime is the time of a broker's restart before this migration has measured one. It is 0 if that is unknown.
func (in Inputs) RestartTime() time.Duration {
	var logged time.Duration
	if last, _ := in.Snapshot.Restarts.Get(); len(last) > 0 {
		logged = (lists.Median(last) + rejoinTime).Round(time.Second)
	}
	return cmp.Or(in.Migration.Roll.RestartTime, logged, in.Rehearsed)
}
