// Package preflight reports what would make a migration stall, fail or lose data. The
// command, the service and the rehearsal share it, and it reports each cause once.
package preflight

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
)

// Codes of the checks that this package evaluates itself.
const (
	codePhase = "MIG001" // whether the phase can be determined
	codePlan  = "MIG002" // whether the next plan can be built
)

// Titles of codePhase and codePlan.
const (
	titlePhase = "The migration phase cannot be determined."
	titlePlan  = "The next plan cannot be built."
)

// Finding is the result of a gate or of a check in the findings registry.
type Finding struct {
	Code      string  `json:"code"`
	Gate      *string `json:"gate"` // nil if the finding is not a gate
	Severity  string  `json:"severity"`
	Kind      *string `json:"kind"` // safety or availability; set only for blocking checks
	Title     string  `json:"title"`
	Verdict   string  `json:"verdict"` // pass, fail, unknown or skipped
	Evidence  string  `json:"evidence"`
	Why       string  `json:"why"`
	ToDo      string  `json:"to_do"`
	Source    string  `json:"source"`
	Reference string  `json:"reference"`
	Items     []Item  `json:"items"`
	Blocks    bool    `json:"blocks"`
	Waived    *string `json:"waived"` // the reason in migrations.yaml

	Behind string `json:"behind,omitempty"` // the code of the finding that prevents this check

	row findings.Row // zero for a gate

	uninspectedNodes []int32 // set if the gate is unknown only because data from these nodes' hosts is missing
}

// Item is one occurrence of a finding.
type Item struct {
	Where string `json:"where"`
	Seen  string `json:"seen"`
	Fix   string `json:"fix"`
}

// Report is the result of one preflight run.
type Report struct {
	Name      string           `json:"name"`
	ClusterID *string          `json:"cluster_id"`
	Phase     *cluster.Phase   `json:"phase"`
	Plan      cluster.Phase    `json:"plan"` // the plan whose gates were evaluated
	Passed    bool             `json:"passed"`
	Findings  []Finding        `json:"findings"`
	Problems  []status.Problem `json:"problems,omitempty"` // outages, as the status reports them
	// PlanName differs from Plan for a plan that leads to no other phase.
	PlanName string `json:"-"`
	// Remaining outlines the plans that are left, for the readiness report.
	Remaining planner.Route `json:"-"`
}

// Of builds a report from a cluster's phase and gate results.
func Of(s dryrun.Seen, m config.Migration) Report {
	doc := Report{Name: m.Name, Plan: s.Offered, PlanName: s.Next.Name, Passed: true, Problems: status.Outages(m, s.Located.Phase, s.Snapshot)}
	doc.addFinding(checkPhase(s, m.Name))
	if s.ClusterID != "" {
		doc.ClusterID = &s.ClusterID
	}
	if s.Located.OK {
		doc.Phase = &s.Located.Phase
	}
	for _, v := range s.Judgement.Verdicts {
		doc.addFinding(fromGate(v))
	}
	for _, v := range s.Holding {
		if !slices.ContainsFunc(s.Judgement.Verdicts, func(shown gates.Judged) bool { return shown.Gate == v.Gate }) {
			doc.addFinding(fromGate(v))
		}
	}
	if s.Located.OK {
		doc.addFinding(checkPlan(s, m))
	}
	return doc
}

func fromGate(v gates.Judged) Finding {
	f := observedGate(status.GateOf(v))
	f.uninspectedNodes = v.Machines
	return f
}

func (d *Report) addFinding(f Finding) {
	d.Findings = append(d.Findings, f)
	d.Passed = d.Passed && !f.Blocks
}

// Add merges findings into the report. A detected finding replaces the gate that checks for the
// same problem, so that each cause is reported under one code.
func (d *Report) Add(list []findings.Finding) {
	coveredGates := findings.Summary(list).Says
	noPlan := slices.ContainsFunc(list, func(f findings.Finding) bool { return f.Plan && f.Verdict == findings.Found })
	d.Findings = slices.DeleteFunc(d.Findings, func(f Finding) bool {
		same := f.Gate != nil && slices.Contains(coveredGates, *f.Gate) || noPlan && f.Code == codePlan
		return same && f.Verdict != "pass"
	})
	for _, f := range list {
		d.addFinding(fromFinding(f))
	}
	root := findings.RootCause(list)
	for i, f := range d.Findings {
		if f.Verdict == "unknown" && !f.row.Root {
			d.Findings[i].Behind = root
		}
	}
}

// skipUnreachable skips the gates that are unknown only because hosts are unreachable. A separate
// finding reports those hosts.
func (d *Report) skipUnreachable(unreachable []int32) {
	for n, f := range d.Findings {
		if len(f.uninspectedNodes) > 0 && !slices.ContainsFunc(f.uninspectedNodes, func(id int32) bool { return !slices.Contains(unreachable, id) }) {
			d.Findings[n].ToDo, d.Findings[n].Blocks = "", false
			d.Findings[n].markSkipped(findings.Unreached)
		}
	}
}

// markSkipped records that the finding with the given code prevents this check.
func (f *Finding) markSkipped(code string) {
	f.Verdict, f.Evidence, f.Behind = "skipped", "not checked: see "+code, code
}

// fromFinding converts a registry finding into a report entry. Its title states the problem,
// whereas a gate's title states the passing condition.
func fromFinding(f findings.Finding) Finding {
	out := Finding{Code: f.Code, Severity: string(f.Severity), Kind: kindOf(f.Kind), Title: f.Title, Why: f.Why, Reference: f.Reference, Items: []Item{}, Blocks: f.Blocks(), row: f.Row}
	switch f.Verdict {
	case findings.Clear:
		out.Verdict, out.Evidence = "pass", "not found"
	case findings.Skipped:
		out.Verdict, out.Evidence = "skipped", "does not apply in this phase"
		if f.Behind != "" {
			out.markSkipped(f.Behind)
		}
	case findings.Found:
		out.Verdict, out.Evidence = "fail", fmt.Sprintf("%s: %s", f.Items[0].Where, f.Items[0].Seen)
		out.ToDo = f.Items[0].Fix
		if more := len(f.Items) - 1; more > 0 {
			out.Evidence += fmt.Sprintf("; and %d more", more)
		}
	default:
		out.Verdict = "unknown"
	}
	for _, i := range f.Items {
		out.Items = append(out.Items, Item{Where: i.Where, Seen: i.Seen, Fix: i.Fix})
	}
	for n, g := range f.Missing {
		if n == 0 && out.Verdict == "unknown" {
			out.Evidence, out.ToDo = "cannot determine: "+g.Cause, g.How
			continue
		}
		out.Evidence += "; cannot determine: " + g.Cause
	}
	if f.Waived != "" {
		out.Waived = &f.Waived
	}
	return out
}

func kindOf(k gates.Kind) *string {
	if k == "" {
		return nil
	}
	text := string(k)
	return &text
}

// newSafetyFinding returns a passing safety check that has no entry in the findings registry.
func newSafetyFinding(code, title string) Finding {
	return Finding{Code: code, Severity: string(findings.Block), Kind: kindOf(gates.Safety), Title: title, Verdict: "pass", Items: []Item{}}
}

func checkPhase(s dryrun.Seen, migration string) Finding {
	f := newSafetyFinding(codePhase, titlePhase)
	f.Evidence, f.Source = s.Located.Why, "all brokers"
	switch {
	case s.Located.Emergency != "":
		f.Verdict, f.Evidence, f.Blocks = "fail", s.Located.Emergency, true
		f.ToDo = "migrator cannot act safely on a cluster in this state. Check the named nodes."
	case !s.Located.OK:
		f.Verdict, f.Blocks = "unknown", true
		f.ToDo = "Make sure that every broker in migrations.yaml is reachable. The phase is determined from their modes."
	case s.Located.Refused != "":
		f.Verdict, f.Evidence, f.Blocks = "fail", s.Located.Refused, true
		f.ToDo = "Run " + cmdline.For(migration, "migrator quorum status").Code() + ", and follow its advice."
		if s.Snapshot.HalfReverted() {
			f.ToDo = "Run " + cmdline.For(migration, "migrator revert --to initial").Code() + ". A running controller would overwrite ZooKeeper with outdated metadata."
		}
	}
	return f
}

func checkPlan(s dryrun.Seen, m config.Migration) Finding {
	f := newSafetyFinding(codePlan, titlePlan)
	f.Source = "every node's properties file"
	built, err := s.Build(m)
	if err != nil {
		f.Verdict, f.Evidence, f.Blocks = "fail", err.Error(), true
		f.ToDo = "Correct the named file or migrations.yaml."
		return f
	}
	f.Evidence = fmt.Sprintf("plan %s has %d steps and digest %s", built.Plan.Goal(), len(built.Plan.Steps), built.Plan.Digest)
	return f
}

// IsWaived reports whether an operator has waived the warning.
func (f Finding) IsWaived() bool { return f.Waived != nil && f.Severity == string(findings.Warn) }

// Found reports whether the problem was detected, as opposed to not ruled out.
func (f Finding) Found() bool { return f.Verdict == "fail" || f.Verdict == "unknown" && f.row.Root }

// Headline states the result. Title alone can mislead: a gate's title is true when it
// passes, and a finding's title when it does not.
func (f Finding) Headline() string {
	if f.Gate != nil {
		info, _ := gates.Describe(*f.Gate)
		return map[string]string{"pass": f.Title, "fail": info.Fault, "unknown": "Cannot verify: " + f.Title, "skipped": "Not checked: " + f.Title}[f.Verdict]
	}
	if f.Found() {
		return f.Title
	}
	return map[string]string{"pass": "Ruled out: ", "unknown": "Cannot rule out: ", "skipped": "Not checked: "}[f.Verdict] + f.Title
}
