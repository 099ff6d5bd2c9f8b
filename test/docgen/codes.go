package docgen

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
	"migrator/internal/preflight"
)

// Codes generates the reference for the codes that preflight and status report.
func Codes() string {
	p := newPage("Codes", "This page lists every code of `migrator preflight` and `migrator status`, as `migrator findings` prints them. The output of those commands adds the location and a specific remedy.\n\n"+
		"| | |\n|---|---|\n"+
		"| block, safety | The condition would lose data or stall the migration. It cannot be overridden. |\n"+
		"| block, availability | The condition would affect clients. An operator can override it: `migrator gate override NAME --gate preflight-availability --reason TEXT`. |\n"+
		"| warn | You can waive it in `migrations.yaml`: `waivers: [{code: MIG283, reason: scratch topics}]`. The waiver is recorded in the evidence. |\n\n"+
		"A check that cannot be evaluated is reported as unknown, never as passed. If the check is a blocking one, an unknown result blocks too.")
	var findingRows, gateRows [][]string
	for _, r := range preflight.Registry() {
		switch {
		case r.Why != "":
			findingRows = append(findingRows, []string{r.Code, r.Weight(), r.Title, r.Why, r.Remedy, r.Reference})
		case r.Gate != nil:
			gateRows = append(gateRows, []string{r.Code, "[`" + *r.Gate + "`](gates.md#" + *r.Gate + ")", r.Weight(), r.Title})
		default:
			gateRows = append(gateRows, []string{r.Code, "", r.Weight(), r.Title})
		}
	}
	p.heading("Findings")
	p.paragraph("A finding is reported when the condition in the table is true.")
	p.table([]string{"code", "weight", "what", "why it matters", "remedy", "reference"}, findingRows)
	p.heading("Gates")
	p.paragraph("A gate's code is reported when the condition in the table is **false** or unknown.")
	p.table([]string{"code", "gate", "weight", "what"}, gateRows)
	return p.String()
}

// Gates generates the gate reference.
func Gates() string {
	p := newPage("Gates", "A gate is a condition that must be true before a migration continues. Its result is `pass`, `fail` or `unknown`, and `unknown` blocks like a failure. "+
		"`migrator status NAME --all` shows each gate with its evidence and a remedy for your cluster.\n\n"+
		"A **safety** gate cannot be overridden. An operator can override an **availability** gate for exactly the items that it reports at that moment: `migrator gate override NAME --gate GATE --reason TEXT`.")
	for _, g := range gates.All() {
		p.heading(g.Name)
		p.paragraph(g.Title + " (" + g.Code + ", " + string(g.Kind) + ")")
		headline := g.Fault
		if g.BatchFault != "" {
			headline = "… " + g.BatchFault
		}
		p.paragraph(`If it fails ("` + strings.TrimSuffix(headline, ".") + `"): ` + gates.Remedy(g.Name))
		p.paragraph(describeGateUsage(g.Name))
		if g.Kind == gates.Availability {
			p.paragraph("An override applies " + gates.OverrideLifetime(g.Name) + ".")
		}
	}
	return p.String()
}

// describeGateUsage lists the points at which a gate can block a migration.
func describeGateUsage(gate string) string {
	var offered, before, after, complete []string
	for _, plan := range catalog.All() {
		if has(plan.Enter, gate) {
			offered = append(offered, code(plan.Name))
		}
		if has(gatesBefore(plan), gate) {
			before = append(before, code(plan.Name))
		}
		if slices.ContainsFunc(plan.Steps, func(s catalog.Step) bool { return has(s.Done, gate) }) {
			after = append(after, code(plan.Name))
		}
	}
	for _, phase := range catalog.Phases() {
		if has(phase.Done, gate) {
			complete = append(complete, code(string(phase.Phase)))
		}
	}
	var out []string
	for _, part := range []struct {
		when  string
		names []string
	}{{"Before a plan is offered", offered}, {"Before steps of", before}, {"After steps of", after}, {"Before a phase is complete", complete}} {
		if len(part.names) > 0 {
			out = append(out, part.when+": "+strings.Join(part.names, ", ")+".")
		}
	}
	if has(phases.Alarms(), gate) {
		out = append(out, "Continuously: the migration is blocked while this gate fails.")
	}
	return cmp.Or(strings.Join(out, " "), "migrator adds this gate to the steps and node plans that need it.")
}

// gatesBefore lists the gates before any step, including those that the service adds to an approved plan.
func gatesBefore(entry catalog.Plan) (all []string) {
	p := plan.Plan{Phase: entry.To, Revert: entry.Reverts()}
	if p.Called() != entry.Name {
		p.Of = entry.Name
	}
	for _, step := range entry.Steps {
		p.Steps = append(p.Steps, step.Step)
	}
	for i := range p.Steps {
		all = append(all, restartorder.PlannedGates(p, i)...)
	}
	return all
}
