package gates

import (
	"fmt"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// Rehearsal is a green rehearsal that was registered for this migration: that
// its pack is whole and green was seen as it was.
type Rehearsal struct {
	Pack      string     `json:"pack"` // SHA-256 of its SHA256SUMS
	Name      string     `json:"name"` // of the migration that was rehearsed
	ClusterID string     `json:"cluster_id"`
	Ended     time.Time  `json:"ended"`
	Shape     plan.Shape `json:"shape"`
	// RestartSeconds is the median time of its brokers' restarts.
	RestartSeconds float64 `json:"restart_seconds,omitempty"`
}

// Speaks says why the rehearsal does not speak for a migration of this shape;
// within is the greatest age, 0 any.
func (r Rehearsal) Speaks(for_ plan.Shape, within time.Duration, now time.Time) []string {
	var why []string
	if age := now.Sub(r.Ended); within > 0 && age > within {
		why = append(why, fmt.Sprintf("it finished %s ago, at %s, but migrations.yaml allows at most %s", humanize.Duration(age), r.Ended.UTC().Format("2006-01-02 15:04 UTC"), humanize.Duration(within)))
	}
	return append(why, r.Shape.Differences(for_)...)
}

const Rehearsed = "rehearsed" // a green rehearsal of the same shape is registered, where one is asked for

var rehearsedGate = safety(Rehearsed, "MIG178", "The migration was rehearsed as migrations.yaml requires.",
	"No valid rehearsal is registered.", judgeRehearsed).
	with(Profile{Traits: Served, ManualCheck: "if migrations.yaml requires a rehearsal, you have a successful rehearsal of the same plans that is recent enough"})

// judgeRehearsed asks for a rehearsal of what this plan is going to do. Once
// brokers are in KRaft mode nothing is held: hybrid is no place to wait.
func judgeRehearsed(l *look) {
	l.todo = advice{action: "Rehearse on a staging cluster (`migrator rehearse --config FILE --name STAGING`), then register the evidence with `migrator migration rehearsal add PACK NAME`. Alternatively, remove require_rehearsal from migrations.yaml and restart the service."}
	within := l.v.Settings.RehearsedWithin
	switch {
	case l.v.Settings.NoRehearsal:
		l.pass("migrations.yaml does not require a rehearsal")
	case within <= 0:
		l.unsure("the maximum age of a rehearsal")
	case l.v.Phase == cluster.Hybrid:
		l.pass("the plan hybrid has already started")
	case len(l.v.Rehearsals) == 0:
		l.bad("", "no rehearsal is registered, but migrations.yaml requires one from the last %s", humanize.Duration(within))
	case !l.v.ShapeKnown:
		l.unsure("the changes of the plan hybrid, which has not been built yet")
	default:
		l.speaks(within)
	}
}

// speaks looks for one that does, the newest first.
func (l *look) speaks(within time.Duration) {
	newest := ""
	for i := len(l.v.Rehearsals) - 1; i >= 0; i-- {
		r := l.v.Rehearsals[i]
		why := r.Speaks(l.v.Shape, within, l.v.Now)
		if len(why) == 0 {
			l.pass("rehearsed on %s (cluster %s) %s ago, evidence %.12s", r.Name, r.ClusterID, humanize.Duration(l.v.Now.Sub(r.Ended)), r.Pack)
			return
		}
		if newest == "" {
			newest = fmt.Sprintf("the rehearsal on %s (evidence %.12s) is not valid for this cluster: %s", r.Name, r.Pack, strings.Join(why, "; "))
		}
	}
	l.bad("", "%s", newest)
}
