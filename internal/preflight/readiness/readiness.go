// Package readiness summarizes the preflight of many clusters, as HTML, CSV and JSON.
package readiness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
)

// The verdicts on a cluster.
const (
	Ready   = "ready"
	Blocked = "blocked" // a check has found something that blocks
	Unknown = "unknown" // none has, but one that could block was not evaluated
	// Only a service knows these.
	Running  = "running"
	Paused   = "paused"
	Finished = "finished"
)

// Report is the readiness of a fleet.
type Report struct {
	At       time.Time `json:"at"`
	Passed   bool      `json:"passed"`
	Ready    int       `json:"ready"`
	Clusters []Cluster `json:"clusters"` // by wave
	Fixes    []Fix     `json:"fixes"`    // blocking first, then by the number of clusters
	// EarliestFinish is null if a cluster has no estimate, or if nothing is left to do.
	EarliestFinish *time.Time `json:"earliest_finish"`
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
	Causes       []preflight.Cause   `json:"causes"`        // the blockers, reduced to what must be fixed
	Estimate     *Estimate           `json:"estimate"`      // null if the checks could not run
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

	notBefore time.Time // of a scheduled plan
	verdict   string    // replaces that of the report
}

// Observed is a service's view of one migration.
func Observed(m config.Migration, s status.Status, snap facts.Snapshot, now time.Time) Result {
	m.Windows = s.Windows
	r := Result{Migration: m, Report: preflight.Observed(m, s, snap)}
	if s.Scheduled != nil && s.Scheduled.NotBefore != nil {
		r.notBefore = *s.Scheduled.NotBefore
	}
	survey, _ := snap.Preflight.Get()
	deductProgress(r.Report.Remaining.Legs, s)
	switch {
	case s.RunStatus == status.Finished:
		r.verdict = Finished
	case s.ObservedAt == nil || now.Sub(*s.ObservedAt) > max(time.Minute, m.Gates.MaxFactAge):
		r.Err = errors.New("the service has no recent poll of this cluster")
	case s.Blocked != nil || s.Story.Problem != "" && len(r.Report.Problems) > 0:
		r.verdict = Blocked
	case s.Plan != nil && s.Plan.Running && s.Pause == nil:
		r.verdict = Running
	case s.Pause != nil && len(survey.Blocks) == 0: // a pause must not hide a finding
		r.verdict = Paused
	}
	return r
}

// Of builds the report.
func Of(results []Result, at time.Time) Report {
	after := map[string][]string{}
	for _, r := range results {
		after[r.Migration.Name] = r.Migration.After
	}
	waves := config.Waves(after)
	report := Report{At: at.UTC().Truncate(time.Second), Clusters: []Cluster{}}
	results = slices.Clone(results)
	slices.SortStableFunc(results, func(a, b Result) int { return cmp.Compare(waves[a.Migration.Name], waves[b.Migration.Name]) })
	plans := timetable{}
	for _, r := range results {
		c := clusterOf(r)
		c.Wave, c.Estimate = waves[c.Name], plans.estimate(r, report.At)
		if report.Clusters = append(report.Clusters, c); c.Verdict == Ready {
			report.Ready++
		}
	}
	report.Fixes, report.EarliestFinish = fixesOf(report.Clusters), lastFinish(report.Clusters)
	report.Passed = !slices.ContainsFunc(report.Clusters, Cluster.held)
	return report
}

func clusterOf(r Result) Cluster {
	m := r.Migration
	c := Cluster{Name: m.Name, Verdict: Unknown, KafkaVersion: m.Kafka.Version, Brokers: len(m.Inventory().Brokers),
		Problems: r.Report.Problems, Causes: r.Report.Causes(), Blockers: []preflight.Finding{}, Warnings: []preflight.Finding{}}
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
	c.Verdict = cmp.Or(r.verdict, c.Verdict)
	return c
}

// Summary names the first thing that keeps the cluster from being ready.
func (c Cluster) Summary() string {
	if len(c.Causes) == 0 || c.Error != "" {
		return c.Error
	}
	return c.Causes[0].Headline
}

// Headline counts the clusters by verdict.
func (r Report) Headline() string {
	count := map[string]int{}
	for _, c := range r.Clusters {
		count[c.Verdict]++
	}
	text := fmt.Sprintf("Ready for the next plan: %d of %d.", r.Ready, len(r.Clusters))
	for _, verdict := range []string{Blocked, Unknown, Paused, Running, Finished} {
		if count[verdict] > 0 {
			text += fmt.Sprintf(" %s: %d.", humanize.Capitalize(verdict), count[verdict])
		}
	}
	return text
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
