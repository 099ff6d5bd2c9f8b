package web

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// QuorumPage shows the controller quorum. Recovery stays on the command line.
type QuorumPage struct {
	Still
	Diagnosis         *Diagnosis // nil while no controller is meant to run
	Voters, Observers []Node
	ObserverNote      string
}

// maxObservers are listed, those furthest behind first.
const maxObservers = 20

// NewQuorumPage lists the voters, and the brokers that fetch the metadata log.
func NewQuorumPage(s status.Status, notice *Notice, now time.Time) QuorumPage {
	out := QuorumPage{Still: newSubpage(s, "/quorum", notice, now)}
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

// AddDiagnosis shows the verdict of the last poll until diagnose returns a report.
func (p *QuorumPage) AddDiagnosis(s status.Status, diagnose func(name string) *quorum.Report, now time.Time) {
	if slices.ContainsFunc(s.Nodes, needsDiagnosis) || s.Phase == nil {
		polled := cmp.Or(s.Quorum, &quorum.Summary{Verdict: quorum.Unknown, Headline: "The first check is running."})
		report := cmp.Or(diagnose(s.Name), &quorum.Report{Name: s.Name, Health: quorum.Health{Summary: *polled}})
		p.Diagnosis = new(newDiagnosis(*report, now))
	}
}

func needsDiagnosis(n status.Node) bool {
	return n.Role == cluster.Controller && (!n.Idle || n.Mode != nil)
}
