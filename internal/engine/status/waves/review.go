package waves

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
)

// Review is the plans of several clusters, for one approval.
type Review struct {
	Digest   string     `json:"digest"` // covers each cluster's name and digest; empty without a plan
	Groups   []Group    `json:"groups"` // outliers first
	Excluded []Excluded `json:"excluded"`
}

// Group is the clusters whose plans make the same changes.
type Group struct {
	Plan         string   `json:"plan"`
	Irreversible bool     `json:"irreversible"`
	Outlier      bool     `json:"outlier"`
	Differences  []string `json:"differences"` // from most clusters, or among the nodes of each
	Changes      Changes  `json:"changes"`
	Clusters     []Member `json:"clusters"`

	lines []string
}

// Member is one cluster's plan.
type Member struct {
	Name       string         `json:"name"`
	Digest     string         `json:"digest"`
	Basis      string         `json:"basis"`
	Summary    string         `json:"summary"`
	Values     []string       `json:"values"`   // the properties that Changes shows as {per cluster}
	Warnings   []string       `json:"warnings"` // apart from those of the whole group
	Hold       *schedule.Hold `json:"hold"`     // why an approval now would only schedule it
	Approvals  int            `json:"approvals_missing"`
	ApprovedBy string         `json:"approved_by,omitempty"` // the first of two approvers
}

// Excluded is an unfinished cluster that the approval does not cover.
type Excluded struct {
	Name string `json:"name"`
	Why  string `json:"why"`
}

// Objection reports whether an operator must review a cluster individually, and why.
func Objection(s status.Status) (why string, found bool) {
	switch {
	case s.Canceled != nil: // the approval of the wave would start it now, and not at the time that was chosen
		return "Its scheduled approval was canceled: " + s.Canceled.Why + ".", true
	case s.Story.Problem != "" || s.RunStatus == status.Observing:
		return s.Story.Headline, true
	case s.Critical() && len(s.Conditions()) > 0:
		return s.Conditions()[0].Headline, true
	case s.Reversed:
		return "An operator has reverted, abandoned or withdrawn its last plan.", true
	}
	return "", false
}

func exclusion(s status.Status) (why string, excluded bool) {
	if why, found := Objection(s); found || s.Command(commands.FleetApprove, "").Suggested {
		return why, found
	}
	return cmp.Or(s.Story.Headline, "No plan is ready for approval."), true
}

// NewReview groups the plans that are ready for approval.
func NewReview(clusters []status.Status) Review {
	out := Review{Groups: []Group{}, Excluded: []Excluded{}}
	var digests []string
	for _, s := range clusters {
		if why, excluded := exclusion(s); !excluded {
			out.add(s)
			digests = append(digests, s.Name+" "+s.Plan.Digest)
		} else if s.RunStatus != status.Finished {
			out.Excluded = append(out.Excluded, Excluded{s.Name, why})
		}
	}
	for i := range out.Groups {
		out.Groups[i].shareWarnings()
	}
	if len(digests) > 0 {
		slices.Sort(digests)
		out.Digest = fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(digests, "\n"))))
		out.markOutliers()
	}
	return out
}

func (r *Review) add(s status.Status) {
	changes, values := changesOf(s)
	lines := changes.lines()
	i := slices.IndexFunc(r.Groups, func(g Group) bool { return g.Plan == s.Plan.Name && slices.Equal(g.lines, lines) })
	if i < 0 {
		i, r.Groups = len(r.Groups), append(r.Groups, Group{Plan: s.Plan.Name, Irreversible: s.Plan.Final(), Changes: changes, lines: lines})
	}
	member := Member{Name: s.Name, Digest: s.Plan.Digest, Summary: s.Story.Headline, Values: values, Hold: s.Plan.Hold, Approvals: 1}
	member.Basis = s.Command(commands.FleetApprove, "").Basis
	member.Warnings = lists.Distinct(lists.FlatMap(s.Plan.Steps, func(step status.StepView) []string { return step.Warnings }))
	if s.Approvals.Half(s.Plan.Digest) {
		member.ApprovedBy = s.Approvals.Given[0].By
	} else if s.Approvals != nil {
		member.Approvals = s.Approvals.Needed
	}
	r.Groups[i].Clusters = append(r.Groups[i].Clusters, member)
}

// shareWarnings shows a warning once if every cluster has it.
func (g *Group) shareWarnings() {
	common := g.Clusters[0].Warnings
	for _, m := range g.Clusters {
		common = lists.Without(common, lists.Without(common, m.Warnings))
	}
	for i, m := range g.Clusters {
		g.Clusters[i].Warnings = lists.Without(m.Warnings, common)
	}
	g.Changes.Warnings = append(g.Changes.Warnings, common...)
}

// markOutliers compares each group with the largest one for the same plan.
func (r *Review) markOutliers() {
	clusters := map[string]int{}
	for _, g := range r.Groups {
		clusters[g.Plan] += len(g.Clusters)
	}
	commonPlan := slices.MaxFunc(r.Groups, func(a, b Group) int { return clusters[a.Plan] - clusters[b.Plan] }).Plan
	var outliers, others []Group
	for _, g := range r.Groups {
		g.Differences = append(g.differencesFrom(r.usual(g.Plan)), g.Changes.nodeOutliers...)
		if clusters[g.Plan] < clusters[commonPlan] {
			g.Differences = append(g.Differences, "More clusters have the plan "+commonPlan+".")
		}
		if g.Outlier = len(g.Differences) > 0; g.Outlier {
			outliers = append(outliers, g)
		} else {
			others = append(others, g)
		}
	}
	slices.SortStableFunc(outliers, func(a, b Group) int { return len(a.Clusters) - len(b.Clusters) })
	r.Groups = append(outliers, others...)
}

// usual is the largest group for a plan. Of two equal ones, it is the one with less to read.
func (r Review) usual(plan string) Group {
	same := slices.DeleteFunc(slices.Clone(r.Groups), func(g Group) bool { return g.Plan != plan })
	return slices.MaxFunc(same, func(a, b Group) int { return cmp.Or(len(a.Clusters)-len(b.Clusters), len(b.lines)-len(a.lines)) })
}

const onlyHere = "Only here: "

// OtherWarnings are the warnings that Differences does not already show.
func (g Group) OtherWarnings() []string {
	return slices.DeleteFunc(slices.Clone(g.Changes.Warnings), func(w string) bool { return slices.Contains(g.Differences, onlyHere+w) })
}

func (g Group) differencesFrom(usual Group) []string {
	labeled := func(label string, lines []string) []string {
		return lists.Map(lines, func(line string) string { return label + line })
	}
	out := append([]string{}, labeled(onlyHere, lists.Without(lists.Without(g.lines, usual.lines), g.Changes.nodeOutliers))...)
	out = append(out, labeled("Not here: ", lists.Without(usual.lines, g.lines))...)
	if len(out)+len(g.Changes.nodeOutliers) == 0 && !slices.Equal(g.lines, usual.lines) {
		out = append(out, "The same changes are distributed differently among the nodes.")
	}
	return out
}

// Members lists the clusters of all groups.
func (r Review) Members() []Member {
	return lists.FlatMap(r.Groups, func(g Group) []Member { return g.Clusters })
}

// Start describes what an approval would do now.
func (m Member) Start() string {
	text := "Can start now."
	switch {
	case m.Approvals > 1:
		return "Needs two approvals."
	case m.Hold != nil:
		text = "Will be scheduled: " + m.Hold.Why + "."
	}
	if m.ApprovedBy != "" {
		text = "Approved by " + m.ApprovedBy + ". " + text
	}
	return text
}
