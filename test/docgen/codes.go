package docgen

import (
	"slices"
	"strings"

	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
)

// Codes is the page about every code that preflight and status show.
func Codes() string {
	p := begin("Codes", "This page lists every code of `migrator preflight` and `migrator status`, as `migrator findings` prints them. The output of those commands adds the location and a specific remedy.\n\n"+
		"| | |\n|---|---|\n"+
		"| block, safety | The condition would lose data or stall the migration. It cannot be overridden. |\n"+
		"| block, availability | The condition would affect clients. An operator can override it: `migrator gate override NAME --gate preflight-availability --reason TEXT`. |\n"+
		"| warn | You can waive it in `migrations.yaml`: `waivers: [{code: MIG283, reason: scratch topics}]`. The waiver is recorded in the evidence. |\n\n"+
		"A check that cannot be evaluated is reported as unknown, never as passed. If the check is a blocking one, an unknown result blocks too.")
	var found, judged [][]string
	for _, r := range preflight.Registry() {
		switch {
		case r.Why != "":
			found = append(found, []string{r.Code, r.Weight(), r.Title, r.Why, r.Remedy, r.Reference})
		case r.Gate != nil:
			judged = append(judged, []string{r.Code, "[`" + *r.Gate + "`](gates.md#" + *r.Gate + ")", r.Weight(), r.Title})
		default:
			judged = append(judged, []string{r.Code, "", r.Weight(), r.Title})
		}
	}
	p.heading("Findings")
	p.paragraph("A finding is reported when the condition in the table is true.")
	p.table([]string{"code", "weight", "what", "why it matters", "remedy", "reference"}, found)
	p.heading("Gates")
	p.paragraph("A gate's code is reported when the condition in the table is **false** or unknown.")
	p.table([]string{"code", "gate", "weight", "what"}, judged)
	return p.String()
}

// Gates is the page about every gate.
func Gates() string {
	p := begin("Gates", "A gate is a condition that must be true before a migration continues. Its result is `pass`, `fail` or `unknown`, and `unknown` blocks like a failure. "+
		"`migrator status NAME --all` shows each gate with its evidence and a remedy for your cluster.\n\n"+
		"A **safety** gate cannot be overridden. An operator can override an **availability** gate for exactly the items that it reports at that moment: `migrator gate override NAME --gate GATE --reason TEXT`.")
	for _, g := range gates.All() {
		p.heading(g.Name)
		p.paragraph(g.Title + " (" + g.Code + ", " + string(g.Kind) + ")")
		p.paragraph("If it fails: " + gates.Remedy(g.Name))
		p.paragraph(asked(g.Name))
	}
	return p.String()
}

// asked says where a gate holds a migration.
func asked(gate string) string {
	var offered, within, complete []string
	for _, one := range catalog.All() {
		if has(one.Enter, gate) {
			offered = append(offered, code(one.Name))
		}
		if slices.ContainsFunc(one.Steps, func(s catalog.Step) bool { return has(s.Before, gate) || has(s.Done, gate) }) {
			within = append(within, code(one.Name))
		}
	}
	for _, at := range catalog.Phases() {
		if has(at.Done, gate) {
			complete = append(complete, code(string(at.Phase)))
		}
	}
	var out []string
	for _, part := range []struct {
		when string
		of   []string
	}{{"Before a plan is offered", offered}, {"While a plan runs", within}, {"Before a phase is complete", complete}} {
		if len(part.of) > 0 {
			out = append(out, part.when+": "+strings.Join(part.of, ", ")+".")
		}
	}
	if has(phases.Alarms(), gate) {
		out = append(out, "Continuously: the migration is blocked while this gate fails.")
	}
	return strings.Join(out, " ")
}
