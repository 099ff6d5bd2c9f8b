package web

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// QuorumPage shows the controller quorum. Recovery stays on the command line.
type QuorumPage struct {
	Still
	Quorum            *Verdict
	Voters, Observers []Node
	ObserverNote      string
	Command           string
}

// maxObservers are listed, those furthest behind first.
const maxObservers = 20

// NewQuorumPage lists the voters, and the brokers that fetch the metadata log.
func NewQuorumPage(s status.Status, notice *Notice, now time.Time) QuorumPage {
	out := QuorumPage{Still: newSubpage(s, "/quorum", notice, now), Command: "migrator quorum status " + s.Name}
	if s.Quorum != nil {
		out.Quorum = verdict(*s.Quorum)
	}
	for _, n := range s.Nodes {
		if n.Role == cluster.Controller {
			out.Voters = append(out.Voters, node(s, n, now))
		} else if n.Lag != nil {
			out.Observers = append(out.Observers, node(s, n, now))
		}
	}
	slices.SortStableFunc(out.Observers, func(a, b Node) int { return cmp.Compare(*b.Node.Lag, *a.Node.Lag) })
	out.ObserverNote = counted(len(out.Observers), "broker")
	if len(out.Observers) > maxObservers {
		out.ObserverNote += fmt.Sprintf("; the %d that are furthest behind", maxObservers)
		out.Observers = out.Observers[:maxObservers]
	}
	return out
}
