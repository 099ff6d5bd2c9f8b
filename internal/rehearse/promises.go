package rehearse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Promise is one thing that must hold at the end, and what was seen.
type Promise = evidence.Check

// Broken are the promises that do not hold.
func Broken(all []Promise) []Promise {
	return slices.DeleteFunc(slices.Clone(all), func(p Promise) bool { return p.Kept })
}

// Judge judges every promise; what was not seen is not kept.
func Judge(s Seen) []Promise {
	all := []Promise{kraft(s), postMigration(s), alone(s), witness(s), verified(s), drills(s), order(s)}
	if len(s.Stats.ProbeStates) > 0 {
		all = append(all, probesKept(s.Stats))
	}
	if s.Churn != nil {
		all = append(all, churnKept(*s.Churn))
	}
	if s.Journey != nil {
		all = append(all, s.Journey.promises(s)...)
	}
	if s.Detour != nil {
		return append(all, s.Detour.promise(), everyStart(s))
	}
	if s.Journey != nil || len(s.Remedied) > 0 {
		return append(all, everyStart(s))
	}
	return append(all, brokerStarts(s), controllerStarts(s))
}

// everyStart: after a way back the number of restarts depends on where it
// began, so each start is looked for in the journal.
func everyStart(s Seen) Promise {
	want := countDrills(s.Pack)
	for _, st := range s.Pack.Steps {
		for _, a := range st.Actions {
			if a.Kind == plan.Start && a.Node != nil && len(a.Tries) > 0 {
				want[*a.Node]++
			}
		}
	}
	for _, n := range s.Nodes {
		if n.Role == cluster.Broker {
			want[n.ID]++ // the lab's own
		}
	}
	wrong := func(n Node) string {
		if n.Starts == want[n.ID] {
			return ""
		}
		return fmt.Sprintf("%d starts, but the journal has %d", n.Starts, want[n.ID])
	}
	p := Promise{Text: "nodes were started only by steps and drills"}
	b, c := everyNode(s, cluster.Broker, p.Text, wrong), everyNode(s, cluster.Controller, p.Text, wrong)
	p.Kept, p.Seen = b.Kept && c.Kept, b.Seen+"; "+c.Seen
	return p
}

func kraft(s Seen) Promise {
	return everyNode(s, cluster.Broker, "every broker runs in KRaft mode", func(n Node) string {
		switch {
		case !n.Running:
			return "not running"
		case !n.KRaft:
			return "its last start was not in KRaft mode"
		default:
			return ""
		}
	})
}

func postMigration(s Seen) Promise {
	return everyNode(s, cluster.Controller, "every controller is at POST_MIGRATION", func(n Node) string {
		switch {
		case !n.Running:
			return "not running"
		case n.State != cluster.StatePostMigration:
			return "the last state in its server log is " + cmp.Or(string(n.State), "none")
		default:
			return ""
		}
	})
}

func alone(s Seen) Promise {
	p := Promise{Text: "the cluster works without ZooKeeper", Kept: s.Alone.Records >= aloneRecords && s.Alone.Writes >= aloneWrites,
		Seen: fmt.Sprintf("%d records and %d metadata writes were accepted after ZooKeeper was stopped", s.Alone.Records, s.Alone.Writes)}
	if s.Alone.Why != "" {
		p.Seen += ", " + s.Alone.Why
	}
	return p
}

func witness(s Seen) Promise {
	v := s.Witness
	p := Promise{Text: "every acknowledged record of the workload was read back", Kept: v.Acked > 0 && v.ReadBack == v.Acked && v.Lost == 0 && v.Expired == 0,
		Seen: record.Records{Acked: v.Acked, ReadBack: v.ReadBack, Lost: v.Lost}.String()}
	if v.Expired > 0 {
		p.Seen += fmt.Sprintf(", %d already deleted by retention", v.Expired)
	}
	if len(v.Missing) > 0 {
		p.Seen += fmt.Sprintf(", such as %v", v.Missing[0])
	}
	return p
}

func verified(s Seen) Promise {
	p := Promise{Text: "every acknowledged record of the canary was read back"}
	read := verification(s.Pack)
	if read == nil {
		p.Seen = "the journal has no complete verification"
		return p
	}
	p.Kept = read.Acked > 0 && read.ReadBack == read.Acked && read.Lost == 0
	p.Seen = read.String()
	return p
}

func added(a, b *record.Records) *record.Records {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	return &record.Records{Acked: a.Acked + b.Acked, ReadBack: a.ReadBack + b.ReadBack, Lost: a.Lost + b.Lost}
}

// verification adds up the outcomes of the verify-canary actions; nil unless one succeeded.
func verification(p evidence.Pack) (read *record.Records) {
	for _, step := range p.Steps {
		for _, a := range step.Actions {
			if a.Kind != plan.VerifyCanary || len(a.Tries) == 0 {
				continue
			}
			if last := a.Tries[len(a.Tries)-1]; last.OK != nil && *last.OK {
				read = added(read, last.Records)
			}
		}
	}
	return read
}

// brokerStarts: the first start is the lab's; one roll each to migration mode
// and to KRaft mode.
func brokerStarts(s Seen) Promise {
	return everyNode(s, cluster.Broker, "each broker was restarted exactly twice", func(n Node) string {
		if n.Starts == 3 {
			return ""
		}
		return fmt.Sprintf("%d restarts", n.Starts-1)
	})
}

// controllerStarts: provisioned, rolled once without the flag, and brought back
// after each drill that took it away.
func controllerStarts(s Seen) Promise {
	taken := countDrills(s.Pack)
	return everyNode(s, cluster.Controller, "each controller was restarted once, plus once for each of its drills", func(n Node) string {
		if n.Starts == 2+taken[n.ID] {
			return ""
		}
		return fmt.Sprintf("%d restarts with %d drills", n.Starts-1, taken[n.ID])
	})
}

// baselineKind is how evidence names the ZooKeeper controller's own failover.
const baselineKind = "baseline"

// drillRuns leaves out the baseline, which only measures the ZooKeeper-mode controller.
func drillRuns(p evidence.Pack) []facts.Drill {
	return slices.DeleteFunc(slices.Clone(p.Drill.Runs), func(d facts.Drill) bool { return d.Kind == baselineKind })
}

// countDrills returns how often the drills have stopped each controller.
func countDrills(p evidence.Pack) map[int32]int {
	stops := map[int32]int{}
	for _, d := range drillRuns(p) {
		stops[d.Node]++
	}
	return stops
}

func drills(s Seen) Promise {
	p := Promise{Text: "a clean and a crash failover drill passed"}
	passed := map[string]bool{}
	var said []string
	for _, d := range drillRuns(s.Pack) {
		passed[d.Kind] = d.Passed
		word := "passed"
		if !d.Passed {
			word = "failed: " + d.Why
		}
		said = append(said, fmt.Sprintf("%s drill of controller %d %s", d.Kind, d.Node, word))
	}
	p.Kept = passed["clean"] && passed["crash"]
	p.Seen = cmp.Or(strings.Join(said, "; "), "no drill ran")
	return p
}

// order: nothing of finalize before the soak was whole, and only with the name.
func order(s Seen) Promise {
	p := Promise{Text: "finalize started only after a complete soak and a confirmation by name"}
	soak := s.Pack.Soak
	if soak == nil || soak.ElapsedSeconds < soak.RequiredSeconds {
		p.Seen = "the journal has no complete soak"
		return p
	}
	i := slices.IndexFunc(s.Pack.Plans, func(pl evidence.Plan) bool { return pl.Phase == cluster.Finalize })
	j := slices.IndexFunc(s.Pack.Steps, func(st evidence.Step) bool { return st.Kind == plan.SoakEnd && st.Plan == cluster.DualWrite })
	switch {
	case i < 0:
		p.Seen = "the journal has no approval of finalize"
	case j < 0 || s.Pack.Steps[j].Done == nil || s.Pack.Steps[j].Done.After(s.Pack.Plans[i].ApprovedAt):
		p.Seen = "the soak was not complete when finalize was approved"
	case s.Pack.Plans[i].Confirmed != s.Pack.Name || s.Pack.Name == "":
		p.Seen = fmt.Sprintf("the confirmation was %q", s.Pack.Plans[i].Confirmed)
	default:
		p.Kept = true
		p.Seen = fmt.Sprintf("soaked %.0fs of %.0fs, then confirmed with %q", soak.ElapsedSeconds, soak.RequiredSeconds, s.Pack.Plans[i].Confirmed)
	}
	return p
}

// everyNode is kept when there are nodes of the role and wrong names none.
func everyNode(s Seen, role cluster.Role, text string, wrong func(Node) string) Promise {
	var good []string
	var bad []string
	for _, n := range s.Nodes {
		if n.Role != role {
			continue
		}
		if why := wrong(n); why != "" {
			bad = append(bad, fmt.Sprintf("%s %d: %s", n.Role, n.ID, why))
			continue
		}
		good = append(good, fmt.Sprint(n.ID))
	}
	if len(bad) > 0 || len(good) == 0 {
		return Promise{Text: text, Seen: cmp.Or(strings.Join(bad, "; "), "no such node")}
	}
	return Promise{Text: text, Kept: true, Seen: strings.Join(good, ", ")}
}
