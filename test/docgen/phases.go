package docgen

import (
	"slices"
	"strings"

	"migrator/internal/phases/catalog"
)

// Phases is the page about where a cluster can be, and the plans that lead on and back.
func Phases() string {
	p := begin("Phases and plans", "A phase is a state of the cluster, and a plan is the sequence of steps that leads to it. `migrator migration phases` prints the same information.")
	for _, at := range catalog.Phases() {
		to, _ := catalog.To(at.Phase)
		approval := "if listed in `approve` in `migrations.yaml`"
		if to.Confirm {
			approval = "always, confirmed with the migration's name"
		}
		p.heading(string(at.Phase))
		p.table([]string{"", ""}, [][]string{
			{"cluster state", at.Where}, {"plan", to.Work}, {"entry gates", linked(to.Enter)}, {"approval", approval},
			{"exit gates", linked(at.Done)}, {"safe to stay here", at.Rest}, {"revert", at.WayBack},
		})
	}
	journeyPlans(p)
	p.heading("Plans on request")
	var rows [][]string
	for _, one := range catalog.All() {
		if one.OnDemand {
			command := "`migrator migration drill NAME`"
			if one.Reverts() {
				command = "`migrator revert NAME --to " + string(one.To) + "`"
			}
			if one.Journey {
				command = "`migrator revert NAME --to software`"
			}
			rows = append(rows, []string{code(one.Name), one.Work, command})
		}
	}
	p.table([]string{"plan", "description", "command"}, rows)
	return p.String()
}

func journeyPlans(p *page) {
	p.heading("Upgrade plans")
	p.paragraph("These plans exist if the nodes have `software`, and each is omitted if it has nothing to do. The first two run before `initial`, and only on the route `documented`. The others run after `finalize`.")
	var rows [][]string
	for _, one := range catalog.All() {
		if !one.Journey || one.OnDemand {
			continue
		}
		back := "none; confirmed with the migration's name"
		if one.Back != "" {
			back = code(one.Back)
		}
		if one.Optional {
			back += "; `migrator migration skip --plan " + one.Name + "` skips it"
		}
		rows = append(rows, []string{code(one.Name), one.Work, linked(one.Enter), back})
	}
	p.table([]string{"plan", "description", "entry gates", "revert"}, rows)
	p.heading("Changes outside Kafka")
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
