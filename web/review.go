package web

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status/waves"
)

// ReviewPage asks for one approval of a wave's plans.
type ReviewPage struct {
	Frame
	Wave             int
	Review           waves.Review
	Heading, Command string
	Outliers         int
	Denied           map[string]string // by cluster: why this user cannot approve it
	Button           string            // empty if this user can approve none
	FirstOfTwo       bool              // for some plan; only the second approver chooses a time
	Irreversible     bool
}

// NewReviewPage shows the plans of a wave, or of all clusters for wave 0.
func NewReviewPage(wave int, r waves.Review, denied map[string]string) ReviewPage {
	scope, command := "All clusters", cmdline.New("migrator fleet approve --all")
	if wave > 0 {
		scope, command = fmt.Sprint("Wave ", wave), cmdline.New("migrator fleet approve --wave %v", wave)
	}
	out := ReviewPage{Frame: Frame{Title: scope + ": Review", Again: fmt.Sprint("/review?wave=", wave), RefreshSeconds: 5, Digest: r.Digest},
		Wave: wave, Review: r, Denied: denied, Heading: scope + ": " + counted(len(r.Members()), "plan") + " to review"}
	for _, g := range r.Groups {
		if out.Irreversible = out.Irreversible || g.Irreversible; g.Outlier {
			out.Outliers += len(g.Clusters)
		}
	}
	for _, m := range r.Members() {
		if denied[m.Name] != "" { // the form has no checkbox for it
			command = command.With("--except %v", m.Name)
		}
	}
	out.Command = command.String()
	allowed := slices.DeleteFunc(r.Members(), func(m waves.Member) bool { return denied[m.Name] != "" })
	out.FirstOfTwo = slices.ContainsFunc(allowed, func(m waves.Member) bool { return m.Approvals > 1 })
	switch {
	case len(allowed) == 0:
	case slices.ContainsFunc(allowed, func(m waves.Member) bool { return m.Approvals == 1 && m.Hold == nil }):
		out.Button = "Approve and start"
	case slices.ContainsFunc(allowed, func(m waves.Member) bool { return m.Approvals == 1 }):
		out.Button = "Approve and schedule"
	default:
		out.Button = "Give the first approval"
	}
	return out
}
