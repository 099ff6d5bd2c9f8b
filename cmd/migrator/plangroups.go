package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// diffGroup is the nodes of one rolling restart whose files get the same change.
type diffGroup struct {
	first    plan.Diff
	size     int
	majority *diffGroup // the group with more than half of those nodes, if there is one
}

type diffKey struct {
	step string
	node int32
}

type diffGroups map[diffKey]*diffGroup

func (g diffGroups) of(s status.StepView, d plan.Diff) *diffGroup { return g[diffKey{s.ID, d.Node}] }

func groupDiffs(steps []status.StepView) diffGroups {
	// Only the nodes of one rolling restart are expected to change alike.
	type roll struct {
		kind plan.StepKind
		mode cluster.Mode
		rule plan.Rule
	}
	out, groups, nodes := diffGroups{}, map[roll][]*diffGroup{}, map[roll]int{}
	for _, s := range steps {
		r := roll{s.Kind, s.Mode, s.Rule}
		for _, d := range s.Diffs {
			at := slices.IndexFunc(groups[r], func(g *diffGroup) bool { return sameChange(g.first, d) })
			if at < 0 {
				at, groups[r] = len(groups[r]), append(groups[r], &diffGroup{first: d})
			}
			groups[r][at].size++
			out[diffKey{s.ID, d.Node}] = groups[r][at]
			nodes[r]++
		}
	}
	for r, list := range groups {
		if at := slices.IndexFunc(list, func(g *diffGroup) bool { return 2*g.size > nodes[r] }); at >= 0 {
			for _, g := range list {
				g.majority = list[at]
			}
		}
	}
	return out
}

func (g *diffGroup) outlier() bool { return g.majority != nil && g.majority != g }

// differences are the lines in which an outlier departs from the majority.
func (g *diffGroup) differences() []string {
	var out []string
	for _, side := range []struct {
		label    string
		has, not plan.Diff
	}{{"only here: ", g.first, g.majority.first}, {"not here: ", g.majority.first, g.first}} {
		others := changedLines(side.not)
		for _, line := range changedLines(side.has) {
			if !slices.ContainsFunc(others, func(other string) bool { return sameLine(side.has, side.not, line, other) }) {
				out = append(out, side.label+line)
			}
		}
	}
	return out
}

// repeats says whether a step does to its nodes exactly what the model does to its own,
// and has nothing of its own that a reviewer must read.
func (g diffGroups) repeats(model, s status.StepView) bool {
	if s.Kind != plan.Roll || model.Kind != plan.Roll || len(s.Diffs) == 0 || len(s.Actions) > 0 {
		return false
	}
	return s.Mode == model.Mode && s.State == model.State && s.Undo == model.Undo &&
		slices.Equal(s.Warnings, model.Warnings) && slices.Equal(s.Impact, model.Impact) &&
		slices.Equal(s.Before, model.Before) && slices.Equal(s.Done, model.Done) &&
		slices.EqualFunc(model.Diffs, s.Diffs, func(a, b plan.Diff) bool {
			return g.of(model, a) == g.of(s, b) && slices.EqualFunc(actionsOn(model, a.Node), actionsOn(s, b.Node), func(x, y plan.Action) bool {
				return x.Kind == y.Kind && x.Manual == y.Manual && x.Version == y.Version &&
					slices.EqualFunc(x.Argv, y.Argv, func(p, q string) bool { return p == q || forNode(p, a, b) == q })
			})
		}) && len(s.Step.Actions) == len(model.Step.Actions)
}

func actionsOn(s status.StepView, node int32) []plan.Action {
	return slices.DeleteFunc(slices.Clone(s.Step.Actions), func(a plan.Action) bool { return a.Node == nil || *a.Node != node })
}

func sameChange(a, b plan.Diff) bool {
	same := func(x, y string) bool { return sameLine(a, b, x, y) }
	return slices.EqualFunc(changedLines(a), changedLines(b), same) && slices.Equal(a.Notes, b.Notes)
}

func changedLines(d plan.Diff) []string {
	var out []string
	for line := range strings.Lines(d.Unified) {
		if (line[0] == '+' || line[0] == '-') && !strings.HasPrefix(line, "+++ ") && !strings.HasPrefix(line, "--- ") {
			out = append(out, strings.TrimRight(line, "\r\n"))
		}
	}
	return out
}

// sameLine says whether two lines differ at most in their nodes' IDs and hosts.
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
	return forNode(ofA, a, b) == ofB
}

// forNode rewrites a text about one node for another.
func forNode(text string, from, to plan.Diff) string {
	parts := []string{text}
	if from.Host != "" {
		parts = strings.Split(text, from.Host)
	}
	for i, part := range parts {
		parts[i] = digits.ReplaceAllStringFunc(part, func(number string) string {
			if number == fmt.Sprint(from.Node) {
				return fmt.Sprint(to.Node)
			}
			return number
		})
	}
	return strings.Join(parts, to.Host)
}

var digits = regexp.MustCompile(`[0-9]+`)
