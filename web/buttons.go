package web

import (
	"net/url"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// Button shows a row of the command table, as a form or as a link to the page with its form.
type Button struct {
	commands.Command
	ID, URL string
	Fields  map[string]string // nil for a link
	Primary bool
	line    string // the same command for the CLI, if the banner shows it
}

// bannerOrder lists the commands that the banner can show.
var bannerOrder = []commands.Name{commands.Revert, commands.NodeRestore, commands.Override, commands.Withdraw, commands.Skip,
	commands.Approve, commands.Resume, commands.Retry, commands.Abandon, commands.Retire, commands.Pause}

// bannerButtons shows the suggested commands. remedies are the links that the banner already has.
func bannerButtons(s status.Status, remedies []NodeLink, linksNodes bool) (out []Button) {
	for _, name := range bannerOrder {
		for _, c := range s.CommandTable {
			onRevertPage := name == commands.Pause && c.On != ""
			if c.Name == name && c.Suggested && !onRevertPage {
				out = append(out, button(s, c))
			}
		}
	}
	out = slices.DeleteFunc(out, func(b Button) bool {
		return slices.ContainsFunc(remedies, func(l NodeLink) bool { return l.URL == b.URL })
	})
	competes := len(remedies) > 0 || linksNodes || slices.ContainsFunc(s.OtherProblems(), func(p status.Problem) bool { return !p.Accepted })
	if i := slices.IndexFunc(out, func(b Button) bool { return b.Primary }); i >= 0 {
		out[i].Primary = out[i].Name == commands.Revert || !competes
		for later := range out[i+1:] {
			out[i+1+later].Primary = false
		}
	}
	return out
}

func button(s status.Status, c commands.Command) Button {
	b, query := Button{Command: c, ID: string(c.Name)}, "?name="+url.QueryEscape(s.Name)
	post := func(verb commands.Name) {
		b.URL, b.Fields = "/api/v1/migrations/"+s.Name+"/"+string(verb), map[string]string{"basis": c.Basis}
	}
	// With a problem, the banner shows the commands of its remedies instead.
	unlessProblem := func(command cmdline.Command) string {
		if s.Story.Problem != "" {
			return ""
		}
		return command.String()
	}
	switch post(c.Name); c.Name {
	case commands.Revert:
		b.ID, b.URL, b.Fields, b.Primary = "review-revert", RevertURL(s.Name, cluster.Phase(c.On)), nil, true
	case commands.NodeRestore:
		b.URL, b.Fields = nodePlanURL(s.Name, "restore", ""), nil
	case commands.Override:
		b.ID, b.URL, b.Fields = "override-"+c.On, overrideURL(s.Name, c.On), nil
	case commands.Approve:
		b.ID, b.URL, b.Fields, b.Primary = "review", "/plan"+query, nil, len(s.OpenProblems()) == 0
		b.line = unlessProblem(cmdline.For(s.Name, "migrator advance"))
	case commands.Abandon:
		b.URL, b.Fields, b.line = "/abandon"+query, nil, cmdline.For(s.Name, "migrator migration abandon").String()
	case commands.Skip:
		post(commands.Approve)
		b.ID, b.Fields["skip"], b.line = "skip-"+c.On, c.On, cmdline.For(s.Name, "migrator migration skip --plan %v", c.On).String()
	case commands.Retire:
		b.line = cmdline.For(s.Name, "migrator migration retire").String()
	case commands.Withdraw:
		b.line = cmdline.For(s.Name, "migrator migration withdraw").String()
	case commands.Resume:
		b.Primary, b.line = s.Story.Problem == "", unlessProblem(cmdline.For(s.Name, "migrator resume"))
	case commands.Retry:
		b.Primary, b.line = true, unlessProblem(cmdline.For(s.Name, "migrator retry"))
	default: // a pause is safe whatever the page shows, so it has no basis
		if delete(b.Fields, "basis"); len(s.OpenProblems()) == 0 {
			b.line = cmdline.For(s.Name, "migrator pause").String()
		}
	}
	return b
}

// IsForm tells a form, which may have no field, from a link.
func (b Button) IsForm() bool { return b.Fields != nil }

// overrideURL opens the form that overrides a gate.
func overrideURL(name, gate string) string {
	return "/checks?" + url.Values{"name": {name}, "accept": {gate}}.Encode() + "#accept-" + gate
}
