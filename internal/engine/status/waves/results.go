package waves

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Approval approves one cluster's plan as part of a wave.
type Approval struct {
	Name    string `json:"name" required:"true"`
	Digest  string `json:"digest" required:"true" description:"the digest of this cluster's reviewed plan"`
	Basis   string `json:"basis,omitempty" description:"from the review; the approval is rejected after another operator's decision"`
	Confirm string `json:"confirm,omitempty" description:"the cluster's name again, required for an irreversible plan"`
}

// Outcome is the result of a fleet command for one cluster.
type Outcome string

// The outcomes.
const (
	Started   Outcome = "started"
	Scheduled Outcome = "scheduled"
	Pending   Outcome = "approval-pending" // it needs a second approver
	Paused    Outcome = "paused"
	Resumed   Outcome = "resumed"
	Withdrawn Outcome = "withdrawn"
	Unchanged Outcome = "unchanged" // the command does not apply to this cluster
	Rejected  Outcome = "rejected"
	Unknown   Outcome = "unknown" // the command may still take effect
)

// Result is one cluster's answer to a fleet command.
type Result struct {
	Name    string  `json:"name"`
	Outcome Outcome `json:"outcome" enum:"started,scheduled,approval-pending,paused,resumed,withdrawn,unchanged,rejected,unknown"`
	Code    string  `json:"code,omitempty"` // of a failure, as in a problem document
	Detail  string  `json:"detail"`
}

// Failed reports that the command is not known to have been accepted.
func (r Result) Failed() bool { return r.Outcome == Rejected || r.Outcome == Unknown }

// Results answer a fleet command. Each cluster accepts or rejects it independently.
type Results struct {
	Failed   int      `json:"failed"`
	Clusters []Result `json:"clusters"` // failures first
}

// Collect orders and counts the results.
func Collect(results []Result) Results {
	failed, accepted := []Result{}, []Result{}
	for _, r := range results {
		if r.Failed() {
			failed = append(failed, r)
		} else {
			accepted = append(accepted, r)
		}
	}
	return Results{Failed: len(failed), Clusters: append(failed, accepted...)}
}

// Summary counts the clusters of each outcome.
func (r Results) Summary() string {
	counts := map[Outcome]int{}
	for _, c := range r.Clusters {
		counts[c.Outcome]++
	}
	var parts []string
	for _, outcome := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprint(counts[outcome], " ", outcome))
	}
	return strings.Join(parts, ", ")
}
