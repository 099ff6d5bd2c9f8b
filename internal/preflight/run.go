package preflight

import (
	"context"
	"fmt"
	"log/slog"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/preflight/survey"
)

// Run looks at a whole cluster once. progress is told how many znodes were read of how
// many seen.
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
	report.restOn(read.OutOfReach())
	return report, nil
}

// Findings are those of a cluster before its migration, but for what is clear.
func Findings(ctx context.Context, m config.Migration, snap facts.Snapshot) ([]findings.Finding, error) {
	read, err := survey.Read(ctx, m, snap, nil)
	if err != nil {
		return nil, fmt.Errorf("preflight: %w", err)
	}
	var out []findings.Finding
	for _, f := range judge(read) {
		if f.Verdict != findings.Clear && f.Verdict != findings.Skipped {
			out = append(out, f)
		}
	}
	return out, nil
}

// Watch surveys a cluster again and again, and remembers what machines said.
type Watch struct{ memory survey.Cache }

// Look is what the gates need of the findings before the migration.
func (w *Watch) Look(ctx context.Context, m config.Migration, snap facts.Snapshot) (facts.Preflight, error) {
	list, err := w.memory.Read(ctx, m, snap, judge)
	if err != nil {
		return facts.Preflight{}, err
	}
	return findings.Summary(list), nil
}

func judge(s findings.Survey) []findings.Finding {
	before := cluster.Initial
	return findings.Judge(s, &before)
}
