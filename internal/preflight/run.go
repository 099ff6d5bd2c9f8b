package preflight

import (
	"context"
	"fmt"
	"log/slog"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/engine/dryrun"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/preflight/findings"
	"migrator/internal/preflight/survey"
)

// Run polls a cluster once and runs all checks. It calls progress with the number of znodes read
// and the number discovered so far.
func Run(ctx context.Context, m config.Migration, log *slog.Logger, progress func(done, seen int)) (Report, error) {
	s, err := dryrun.Look(ctx, m, "", nil, log)
	if err != nil {
		return Report{}, err
	}
	report, err := Check(ctx, s, m, progress)
	report.Remaining = s.Remaining(m)
	return report, err
}

// Check is Run for a cluster that has already been polled.
func Check(ctx context.Context, s dryrun.Seen, m config.Migration, progress func(done, seen int)) (Report, error) {
	report := Of(s, m)
	read, err := survey.Read(ctx, m, s.Snapshot, progress)
	if err != nil {
		return Report{}, err
	}
	report.Add(findings.Judge(read, report.Phase))
	report.skipUnreachable(read.OutOfReach())
	return report, nil
}

// Identities polls a cluster once, and reads only what decides its principals and their permissions.
func Identities(ctx context.Context, m config.Migration) (findings.Survey, error) {
	_ = secrets.Fill(ctx, m) // a principal in a missing secret stays unknown
	s, err := dryrun.Glance(ctx, m)
	if err != nil {
		return findings.Survey{}, err
	}
	return survey.Identities(ctx, m, s.Snapshot)
}

// Findings evaluates a cluster in the initial phase. It omits clear and skipped findings.
func Findings(ctx context.Context, m config.Migration, snap facts.Snapshot) ([]findings.Finding, error) {
	read, err := survey.Read(ctx, m, snap, nil)
	if err != nil {
		return nil, fmt.Errorf("preflight: %w", err)
	}
	var out []findings.Finding
	for _, f := range evaluateInitial(read) {
		if f.Verdict != findings.Clear && f.Verdict != findings.Skipped {
			out = append(out, f)
		}
	}
	return out, nil
}

// Watch surveys a cluster repeatedly and caches the results of host inspections.
type Watch struct{ cache survey.Cache }

// Look surveys a cluster and summarizes the findings for the gates.
func (w *Watch) Look(ctx context.Context, m config.Migration, snap facts.Snapshot) (facts.Preflight, error) {
	var phase *cluster.Phase
	if located := phases.LocateUnrecorded(snap, m.Inventory()); located.OK {
		phase = &located.Phase
	}
	list, err := w.cache.Read(ctx, m, snap, func(s findings.Survey) []findings.Finding { return findings.Judge(s, phase) })
	if err != nil {
		return facts.Preflight{}, err
	}
	return findings.Summary(list), nil
}

func evaluateInitial(s findings.Survey) []findings.Finding {
	phase := cluster.Initial
	return findings.Judge(s, &phase)
}
