package traffic

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
)

// Aftermath is how long after a disturbance a stop is attributed to it. It covers the clients'
// delivery timeouts, their metadata refresh, and the return of the leaders.
const Aftermath = 15 * time.Minute

// DisturbanceKind is what migrator did.
type DisturbanceKind string

const (
	BrokerRestart     DisturbanceKind = "broker"
	ControllerRestart DisturbanceKind = "controller"
	Takeover          DisturbanceKind = "takeover"
	Failover          DisturbanceKind = "failover"
)

// Disturbance is a step that clients can notice.
type Disturbance struct {
	Kind  DisturbanceKind `json:"kind"`
	Nodes []int32         `json:"nodes,omitempty"`
	From  time.Time       `json:"from"`
	To    time.Time       `json:"-"`
}

func (d Disturbance) String() string {
	switch {
	case d.Kind == Takeover:
		return "the metadata migration"
	case d.Kind == Failover:
		return "a controller failover"
	case len(d.Nodes) > 3:
		return fmt.Sprintf("the restart of %d %ss", len(d.Nodes), d.Kind)
	default:
		return fmt.Sprintf("the restart of %s%s %s", d.Kind, humanize.Plural(len(d.Nodes), "", "s"), humanize.Numbers(d.Nodes))
	}
}

// Note records a disturbance, or extends the last one. They must be noted in order.
func (w *Watch) Note(d Disturbance) {
	w.disturbances = append(slices.DeleteFunc(w.disturbances, func(old Disturbance) bool {
		same := old.From.Equal(d.From) && slices.Equal(old.Nodes, d.Nodes)
		return same || d.To.Sub(old.To) > 2*Aftermath
	}), d)
}

// DisturbedUntil is the end of the last disturbance, or zero.
func (w *Watch) DisturbedUntil() time.Time {
	if len(w.disturbances) == 0 {
		return time.Time{}
	}
	return w.disturbances[len(w.disturbances)-1].To
}

// attribute finds the last disturbance before an incident. It prefers the restart of the broker
// that leads all affected partitions.
func (w *Watch) attribute(i *Incident, leaders map[int32]bool, slack time.Duration) {
	for _, d := range w.disturbances {
		// The last commit can precede the restart by a commit interval.
		precedes := !d.From.After(i.Since)
		if d.From.After(i.Since.Add(slack)) || i.Since.Sub(d.To) > Aftermath {
			continue
		}
		at := slices.IndexFunc(d.Nodes, func(id int32) bool { return leaders[id] })
		switch {
		case at >= 0 && len(leaders) == 1:
			i.After, i.Broker = d, &d.Nodes[at]
		case i.Broker == nil && (precedes || i.After.Kind == ""):
			i.After = d
		}
	}
}
