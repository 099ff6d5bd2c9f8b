// Package readiness summarizes the preflight of many clusters, as HTML, CSV and JSON.
package readiness

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
)

// The verdicts on a cluster.
const (
	Ready   = "ready"
	Blocked = "blocked" // a check has found something that blocks
	Unknown = "unknown" // none has, but one that could block was not evaluated
)

// Report is the readiness of a fleet.
type Report struct {
	At       time.Time `json:"at"`
	Passed   bool      `json:"passed"`
	Ready    int       `json:"ready"`
	Clusters []Cluster `json:"clusters"` // by wave
}

// Cluster is the readiness of one cluster for its next plan.
type Cluster struct {
	Name         string              `json:"name"`
	Wave         int                 `json:"wave"`
	Verdict      string              `json:"verdict"`
	ClusterID    string              `json:"cluster_id"`    // empty if unknown
	Phase        string              `json:"phase"`         // empty if unknown
	KafkaVersion string              `json:"kafka_version"` // as configured
	Brokers      int                 `json:"brokers"`       // as configured
	Blockers     []preflight.Finding `json:"blockers"`      // without those that only follow from another
	Warnings     []preflight.Finding `json:"warnings"`      // failing checks that do not block
	Problems     []status.Problem    `json:"problems,omitempty"`
	Error        string              `json:"error,omitempty"`
}

// Result is the preflight of one migration, or why it did not run.
type Result struct {
	Migration config.Migration
	Report    preflight.Report
	Err       error
}

// Of builds the report.
func Of(results []Result, at time.Time) Report {
	after := map[string][]string{}
	for _, r := range results {
		after[r.Migration.Name] = r.Migration.After
	}
	waves := config.Waves(after)
	report := Report{At: at.UTC().Truncate(time.Second), Clusters: []Cluster{}}
	for _, r := range results {
		c := clusterOf(r)
		c.Wave = waves[c.Name]
		if report.Clusters = append(report.Clusters, c); c.Verdict == Ready {
			report.Ready++
		}
	}
	slices.SortStableFunc(report.Clusters, func(a, b Cluster) int { return cmp.Compare(a.Wave, b.Wave) })
	report.Passed = report.Ready == len(results)
	return report
}

func clusterOf(r Result) Cluster {
	m := r.Migration
	c := Cluster{Name: m.Name, Verdict: Unknown, KafkaVersion: m.Kafka.Version, Brokers: len(m.Inventory().Brokers),
		Problems: r.Report.Problems, Blockers: []preflight.Finding{}, Warnings: []preflight.Finding{}}
	if r.Err != nil {
		c.Error = sanitize.Line(secrets.Redact(r.Err.Error()))
		return c
	}
	if r.Report.ClusterID != nil {
		c.ClusterID = *r.Report.ClusterID
	}
	if r.Report.Phase != nil {
		c.Phase = string(*r.Report.Phase)
	}
	if r.Report.Passed {
		c.Verdict = Ready
	}
	for _, f := range r.Report.Findings {
		failed := f.Verdict == "fail"
		switch {
		case f.Blocks && f.Behind == "":
			if c.Blockers = append(c.Blockers, f); failed {
				c.Verdict = Blocked
			}
		case failed && !f.Blocks:
			c.Warnings = append(c.Warnings, f)
		}
	}
	return c
}

// Summary names the first thing that keeps the cluster from being ready.
func (c Cluster) Summary() string {
	if len(c.Problems) > 0 {
		return c.Problems[0].Headline
	}
	if len(c.Blockers) == 0 {
		return c.Error
	}
	first := slices.IndexFunc(c.Blockers, func(f preflight.Finding) bool { return f.Verdict == "fail" })
	return title(c.Blockers[max(first, 0)])
}

// title states what is wrong. A gate's own title states what it requires, and a finding's
// title states the fault, which is no fact if the check could not be evaluated.
func title(f preflight.Finding) string {
	switch failed := f.Verdict == "fail"; {
	case f.Gate != nil && failed:
		info, _ := gates.Describe(*f.Gate)
		return f.Code + " " + info.Fault
	case f.Gate != nil:
		return f.Code + " Not verified: " + f.Title
	case !failed:
		return f.Code + " Not ruled out: " + f.Title
	}
	return f.Code + " " + f.Title
}
