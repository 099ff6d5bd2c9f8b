package waves

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/shellquote"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// Changes describes the effects of a plan, without the size of the cluster, and with placeholders
// for its hosts and IDs. Plans with different changes are in different groups.
type Changes struct {
	Steps    []string     `json:"steps"`
	Files    []FileChange `json:"files"`
	Commands []string     `json:"commands"`
	Warnings []string     `json:"warnings"`

	nodeOutliers []string
	// A step's warning quotes the size of its cluster, so only its presence is compared.
	warnedSteps []string
}

// FileChange is the change to the properties files of some nodes.
type FileChange struct {
	Role    cluster.Role  `json:"role"`
	Outlier bool          `json:"outlier"` // most nodes of the cluster get another change
	Lines   []string      `json:"lines"`   // each begins with + or -
	Reasons []plan.Reason `json:"reasons"`
}

// addressKeys name a cluster's own servers, so no two clusters have the same value.
var addressKeys = []string{"controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect"}

// changesOf also returns the cluster's values of addressKeys.
func changesOf(s status.Status) (out Changes, values []string) {
	nodes := map[int32]status.Node{}
	for _, n := range s.Nodes {
		nodes[n.ID] = n
	}
	out.Commands = commandsOf(s, nodes)
	for _, step := range s.Plan.Steps {
		out.Steps = appendNew(out.Steps, stepLabel(step.Step))
		if len(step.Warnings) > 0 {
			out.warnedSteps = appendNew(out.warnedSteps, "a warning for the step "+string(step.Kind))
		}
		if len(step.Impact) > 0 {
			out.Warnings = appendNew(out.Warnings, "Unavailable while their broker restarts: "+humanize.List(step.Impact, 10))
		}
	}
	for _, g := range s.Plan.DiffGroups().Groups {
		file := FileChange{Role: nodes[g.First.Node].Role, Outlier: g.Outlier(), Reasons: g.First.Reasons}
		for _, line := range diffgroup.ChangedLines(g.First) {
			general, own := generalize(line, g.First)
			if file.Lines = append(file.Lines, general); own {
				values = appendNew(values, line[1:])
			}
		}
		out.Files, out.Warnings = append(out.Files, file), appendNew(out.Warnings, g.First.Notes...)
		if g.Outlier() {
			out.nodeOutliers = append(out.nodeOutliers, fmt.Sprintf("The change for %s %s differs from that for the other %[1]ss: %[3]s",
				file.Role, humanize.Numbers(g.Nodes), cmp.Or(strings.Join(g.Differences(), "; "), "see the cluster's plan")))
		}
	}
	return out, values
}

// stepLabel includes what a diff does not show.
func stepLabel(step plan.Step) string {
	parts := []string{string(step.Kind)}
	if step.Kind == plan.Roll && (len(step.Batch) > 1 || step.ExpectedBatch > 1) {
		parts = append(parts, "in batches")
	}
	if step.Kind == plan.SoakEnd && step.Expected != nil {
		parts = append(parts, "after "+status.Lasting(*step.Expected))
	}
	for _, a := range step.Actions {
		switch {
		case a.Feature != "":
			parts = appendNew(parts, fmt.Sprintf("%s=%d", a.Feature, a.Level))
		case a.Version != "":
			parts = appendNew(parts, "with Kafka "+a.Version)
		case a.Drill != "":
			parts = appendNew(parts, "("+a.Drill+")")
		}
		if a.Manual {
			parts = appendNew(parts, "(manual)")
		}
	}
	return strings.Join(parts, " ")
}

// generalize reports own if it has hidden a value that the reviewer must see for each cluster.
func generalize(line string, d plan.Diff) (general string, own bool) {
	key, value, _ := strings.Cut(line[1:], "=")
	switch key = strings.TrimSpace(key); {
	case slices.Contains(addressKeys, key):
		return line[:1] + key + "={per cluster}", true
	case (key == "node.id" || key == "broker.id") && strings.TrimSpace(value) == fmt.Sprint(d.Node):
		return line[:1] + key + "={id}", false
	}
	return strings.ReplaceAll(line, "//"+d.Host+":", "//{host}:"), false
}

// commandsOf lists each distinct command once. An argument that several nodes share stays
// as it is, so that the version 3.9.2 is not taken for the ID of broker 3.
func commandsOf(s status.Status, nodes map[int32]status.Node) []string {
	type argument struct {
		kind plan.ActionKind
		text string
	}
	var actions []plan.Action
	owner, shared := map[argument]int32{}, map[argument]bool{}
	for _, step := range s.Plan.Steps {
		for _, a := range step.Step.Actions {
			if len(a.Argv) > 0 {
				actions = append(actions, a)
			}
			for i := 0; a.Node != nil && i < len(a.Argv); i++ {
				arg := argument{a.Kind, a.Argv[i]}
				id, seen := owner[arg]
				owner[arg], shared[arg] = *a.Node, shared[arg] || seen && id != *a.Node
			}
		}
	}
	var out []string
	for _, a := range actions {
		argv := slices.Clone(a.Argv)
		for i, text := range argv {
			switch {
			case s.ClusterID != nil && strings.Contains(text, *s.ClusterID):
				argv[i] = strings.ReplaceAll(text, *s.ClusterID, "{cluster_id}")
			case text == s.Name:
				argv[i] = "{name}"
			case a.Node != nil && !shared[argument{a.Kind, text}]:
				argv[i] = diffgroup.WithPlaceholders(text, plan.Diff{Node: *a.Node, Host: nodes[*a.Node].Host})
			}
		}
		out = appendNew(out, string(a.Kind)+": "+shellquote.Join(argv))
	}
	return out
}

// lines are the changes as a sorted set, for comparison.
func (c Changes) lines() []string {
	out := slices.Concat(c.Commands, c.Warnings, c.warnedSteps, c.nodeOutliers)
	for _, step := range c.Steps {
		out = append(out, "step "+step)
	}
	for _, file := range c.Files {
		for _, line := range file.Lines {
			if !file.Outlier { // nodeOutliers has those
				out = append(out, string(file.Role)+" "+line)
			}
		}
	}
	slices.Sort(out)
	return out
}

func appendNew(list []string, items ...string) []string {
	return append(list, lists.Without(items, list)...)
}
