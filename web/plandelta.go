package web

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// PlanDelta is the difference between the plan that was reviewed and the current one.
type PlanDelta struct {
	Note  string
	Lines []DiffLine
	More  int
}

const maxDeltaLines = 30

// NewPlanDelta compares two plans. reviewed is nil if the service no longer has it.
func NewPlanDelta(reviewed *status.Plan, current status.Plan) *PlanDelta {
	switch {
	case reviewed == nil:
		return &PlanDelta{Note: "The service no longer has the earlier plan. Review this one in full."}
	case reviewed.Name != current.Name:
		return &PlanDelta{Note: fmt.Sprintf("You reviewed the plan %s, but this is the plan %s. Review it in full.", reviewed.Name, current.Name)}
	}
	before, after := planFacts(*reviewed), planFacts(current)
	out := &PlanDelta{Lines: slices.Concat(onlyIn(before, after, "removed", "No longer: "), onlyIn(after, before, "added", "Now: "))}
	for _, id := range editedFiles(*reviewed, current) {
		out.Lines = append(out.Lines, DiffLine{Kind: "added", Text: "Now: the properties file has different content", Reason: fmt.Sprint("node ", id)})
	}
	if len(out.Lines) == 0 {
		out.Note = "The steps and property changes are the same. Their order, commands, limits or expected client impact have changed."
	}
	if len(out.Lines) > maxDeltaLines {
		out.Lines, out.More = out.Lines[:maxDeltaLines], len(out.Lines)-maxDeltaLines
	}
	return out
}

// planFact is a step, a warning or a changed line of one node's file.
type planFact struct {
	text   string
	node   int32
	onNode bool
}

func planFacts(p status.Plan) []planFact {
	var out []planFact
	for _, step := range p.Steps {
		for _, text := range append([]string{step.Sentence}, step.Warnings...) {
			out = append(out, planFact{text: text})
		}
		for _, d := range step.Diffs {
			for _, line := range diffgroup.ChangedLines(d) {
				out = append(out, planFact{line, d.Node, true})
			}
		}
	}
	return out
}

// onlyIn lists the facts that other lacks, each once with its nodes.
func onlyIn(facts, other []planFact, kind, label string) []DiffLine {
	shared := map[planFact]bool{}
	for _, f := range other {
		shared[f] = true
	}
	var texts []string
	nodes := map[string][]int32{}
	for _, f := range facts {
		if shared[f] {
			continue
		}
		if _, listed := nodes[f.text]; !listed {
			texts, nodes[f.text] = append(texts, f.text), nil
		}
		if f.onNode {
			nodes[f.text] = append(nodes[f.text], f.node)
		}
	}
	var out []DiffLine
	for _, text := range texts {
		line := DiffLine{Kind: kind, Text: label + text}
		if ids := nodes[text]; len(ids) > 0 {
			line.Reason = humanize.Plural(len(ids), "node ", "nodes ") + idRanges(ids)
		}
		out = append(out, line)
	}
	return out
}

// editedFiles are the nodes whose first write starts from other content than before.
func editedFiles(reviewed, current status.Plan) []int32 {
	before, after := startingContent(reviewed), startingContent(current)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(after)), func(id int32) bool {
		was, planned := before[id]
		return !planned || was == after[id]
	})
}

func startingContent(p status.Plan) map[int32]string {
	out := map[int32]string{}
	for _, step := range slices.Backward(p.Steps) {
		for _, a := range step.Step.Actions {
			if a.Kind == plan.Write && a.Node != nil {
				out[*a.Node] = a.Before
			}
		}
	}
	return out
}
