// Package diffgroup groups the nodes of a plan whose properties files get the same change,
// so that a reviewer reads each change once and sees the outliers. It is pure.
package diffgroup

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// Group is the nodes of one rolling restart whose files get the same change.
type Group struct {
	First    plan.Diff
	Nodes    []int32
	Majority *Group // the group with more than half of those nodes, if there is one
}

// Index has the groups of a plan.
type Index struct {
	Groups []*Group // in the order of their first steps
	of     map[key]*Group
}

type key struct {
	step string
	node int32
}

// Of is the group of a node's diff in a step.
func (x Index) Of(step string, d plan.Diff) *Group { return x.of[key{step, d.Node}] }

// New groups the diffs of a plan's steps.
func New(steps []plan.Step) Index {
	// Only the nodes of one rolling restart are expected to change alike.
	type roll struct {
		kind plan.StepKind
		mode cluster.Mode
		rule plan.Rule
	}
	out, groups, nodes := Index{of: map[key]*Group{}}, map[roll][]*Group{}, map[roll]int{}
	for _, s := range steps {
		r := roll{s.Kind, s.Mode, s.Rule}
		for _, d := range s.Diffs {
			at := slices.IndexFunc(groups[r], func(g *Group) bool { return sameChange(g.First, d) })
			if at < 0 {
				at, groups[r] = len(groups[r]), append(groups[r], &Group{First: d})
				out.Groups = append(out.Groups, groups[r][at])
			}
			g := groups[r][at]
			g.Nodes, out.of[key{s.ID, d.Node}] = append(g.Nodes, d.Node), g
			nodes[r]++
		}
	}
	for r, list := range groups {
		if at := slices.IndexFunc(list, func(g *Group) bool { return 2*len(g.Nodes) > nodes[r] }); at >= 0 {
			for _, g := range list {
				g.Majority = list[at]
			}
		}
	}
	return out
}

// Outlier reports whether most nodes of the rolling restart get a different change.
func (g *Group) Outlier() bool { return g.Majority != nil && g.Majority != g }

// Differences are the lines in which an outlier departs from the majority.
func (g *Group) Differences() []string {
	var out []string
	for _, side := range []struct {
		label    string
		has, not plan.Diff
	}{{"only here: ", g.First, g.Majority.First}, {"not here: ", g.Majority.First, g.First}} {
		others := ChangedLines(side.not)
		for _, line := range ChangedLines(side.has) {
			if !slices.ContainsFunc(others, func(other string) bool { return sameLine(side.has, side.not, line, other) }) {
				out = append(out, side.label+line)
			}
		}
	}
	return out
}

func sameChange(a, b plan.Diff) bool {
	same := func(x, y string) bool { return sameLine(a, b, x, y) }
	return slices.EqualFunc(ChangedLines(a), ChangedLines(b), same) && slices.Equal(a.Notes, b.Notes)
}

// ChangedLines are the added and removed lines, each with its sign.
func ChangedLines(d plan.Diff) []string {
	var out []string
	for line := range strings.Lines(d.Unified) {
		if (line[0] == '+' || line[0] == '-') && !strings.HasPrefix(line, "+++ ") && !strings.HasPrefix(line, "--- ") {
			out = append(out, strings.TrimRight(line, "\r\n"))
		}
	}
	return out
}

// sameLine reports whether two lines differ at most in their nodes' IDs and hosts.
func sameLine(a, b plan.Diff, ofA, ofB string) bool {
	if ofA == ofB {
		return true
	}
	// A bare number is an ID only under these keys: min.insync.replicas=1 on broker 1 and
	// min.insync.replicas=2 on broker 2 are different configs.
	key, value, _ := strings.Cut(ofA[1:], "=")
	if key = strings.TrimSpace(key); strings.Trim(value, " 0123456789") == "" && key != "broker.id" && key != "node.id" {
		return false
	}
	return ForNode(ofA, a, b) == ofB
}

// ForNode rewrites a text about one node for another.
func ForNode(text string, from, to plan.Diff) string {
	return replaceNode(text, from, fmt.Sprint(to.Node), to.Host)
}

// WithPlaceholders rewrites a text about one node for any node.
func WithPlaceholders(text string, from plan.Diff) string {
	return replaceNode(text, from, "{id}", "{host}")
}

func replaceNode(text string, from plan.Diff, id, host string) string {
	parts := []string{text}
	if from.Host != "" {
		parts = strings.Split(text, from.Host)
	}
	for i, part := range parts {
		parts[i] = digits.ReplaceAllStringFunc(part, func(number string) string {
			if number == fmt.Sprint(from.Node) {
				return id
			}
			return number
		})
	}
	return strings.Join(parts, host)
}

var digits = regexp.MustCompile(`[0-9]+`)
