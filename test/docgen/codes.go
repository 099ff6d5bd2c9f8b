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
	p := begin("Codes", "Every code of `migrator preflight` and `migrator status`, as `migrator findings` prints them. The output itself says where it was seen and what to do there.\n\n"+
		"| | |\n|---|---|\n"+
		"| block, safety | It would lose data or stall the migration. Nobody may override it. |\n"+
		"| block, availability | It would cost clients something. A person may accept it: `migrator advance NAME --accept preflight-availability --reason TEXT`. |\n"+
		"| warn | It can be waived in `migrations.yaml`: `waivers: [{code: MIG283, reason: scratch topics}]`. It then stands as waived in the evidence. |\n\n"+
		"What cannot be seen is unknown, never clear: an unknown that could block does block.")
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
	p.paragraph("What stands here is so when the code is shown.")
	p.table([]string{"code", "weight", "what", "why it matters", "what to do", "reference"}, found)
	p.heading("Gates")
	p.paragraph("What stands here is **not** so when the code is shown, or not known.")
	p.table([]string{"code", "gate", "weight", "what"}, judged)
	return p.String()
}

// Gates is the page about every gate.
func Gates() string {
	p := begin("Gates", "A gate is a question that must be answered with yes before a migration goes on: `pass`, `fail` or `unknown`. Unknown holds like a failure. "+
		"`migrator status NAME --all` shows each with what was seen, and with advice that knows your cluster.\n\n"+
		"A gate of **safety** nobody may override. One of **availability** a person may accept, for exactly what it names at that moment: `migrator advance NAME --accept GATE --reason TEXT`.")
	for _, g := range gates.All() {
		p.heading(g.Name)
		p.paragraph(g.Title + " (" + g.Code + ", " + string(g.Kind) + ")")
		p.paragraph("If not: " + gates.Remedy(g.Name))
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
		out = append(out, "All the time: while it fails everything stands.")
	}
	return strings.Join(out, " ")
}
