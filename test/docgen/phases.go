package docgen

import (
	"slices"
	"strings"

	"migrator/internal/phases/catalog"
)

// Phases is the page about where a cluster can be, and the plans that lead on and back.
func Phases() string {
	p := begin("Phases and plans", "A phase says where the cluster is; a plan is the work that leads to it. `migrator phases` prints the same.")
	for _, at := range catalog.Phases() {
		to, _ := catalog.To(at.Phase)
		approval := "by `approve` in `migrations.yaml`"
		if to.Confirm {
			approval = "always, with the migration's name typed"
		}
		p.heading(string(at.Phase))
		p.table([]string{"", ""}, [][]string{
			{"the cluster", at.Where}, {"the plan", to.Work}, {"is offered when", linked(to.Enter)}, {"approval", approval},
			{"complete when", linked(at.Done)}, {"rest here", at.Rest}, {"way back", at.WayBack},
		})
	}
	journeyPlans(p)
	p.heading("Plans on demand")
	var rows [][]string
	for _, one := range catalog.All() {
		if one.OnDemand {
			command := "`migrator drill NAME`"
			if one.Reverts() {
				command = "`migrator revert NAME --to " + string(one.To) + "`"
			}
			if one.Journey {
				command = "`migrator revert NAME --to software`"
			}
			rows = append(rows, []string{code(one.Name), one.Work, command})
		}
	}
	p.table([]string{"plan", "what it does", "command"}, rows)
	return p.String()
}

func journeyPlans(p *page) {
	p.heading("Plans of a journey")
	p.paragraph("They exist where nodes have `software`, and are left out where there is nothing to do. The first two come before `initial`, on the route `documented` only; the others after `finalize`.")
	var rows [][]string
	for _, one := range catalog.All() {
		if !one.Journey || one.OnDemand {
			continue
		}
		back := "none: the name is typed"
		if one.Back != "" {
			back = code(one.Back)
		}
		if one.Optional {
			back += "; `migrator advance --skip " + one.Name + "` does without it"
		}
		rows = append(rows, []string{code(one.Name), one.Work, linked(one.Enter), back})
	}
	p.table([]string{"plan", "what it does", "is offered when", "way back"}, rows)
	p.heading("Left to change elsewhere")
	p.paragraph("- " + strings.Join(catalog.Elsewhere(), "\n- "))
}

// linked names gates, each with its place in the manual.
func linked(names []string) string {
	out := make([]string, 0, len(names))
	for _, n := range names {
		out = append(out, "[`"+n+"`](gates.md#"+n+")")
	}
	return strings.Join(out, ", ")
}

func has(names []string, name string) bool { return slices.Contains(names, name) }
