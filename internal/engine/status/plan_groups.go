package status

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/phases/plan"
)

// StepGroup is one step, or consecutive restarts that differ only in their nodes.
type StepGroup struct {
	Steps          []StepView
	Sentence, Time string
}

// StepGroups folds each rolling restart.
func (p Plan) StepGroups() (out []StepGroup) {
	for rest := p.Steps; len(rest) > 0; {
		count := 1
		for count < len(rest) && p.sameRestart(rest[0], rest[count]) {
			count++
		}
		steps := slices.Clip(rest[:count])
		out, rest = append(out, StepGroup{steps, p.describeSteps(steps), p.timeOf(steps)}), rest[count:]
	}
	return out
}

func (p Plan) sameRestart(a, b StepView) bool {
	restarts := func(s StepView) bool { return s.Kind == plan.Roll && len(s.Batch) > 0 }
	if !restarts(a) || !restarts(b) {
		return false
	}
	sameStage := a.Mode == b.Mode && a.Undo == b.Undo && p.RoleOf(a.Batch[0]) == p.RoleOf(b.Batch[0])
	return sameStage && a.MaxBatch == b.MaxBatch && a.Installs()[a.Batch[0]] == b.Installs()[b.Batch[0]]
}

func (p Plan) describeSteps(steps []StepView) string {
	first, nodes := steps[0], 0
	if len(steps) == 1 {
		return first.Title()
	}
	for _, s := range steps {
		nodes += len(s.Batch)
	}
	text := fmt.Sprintf("restart %s %ss%s", humanize.Thousands(nodes), p.RoleOf(first.Batch[0]), first.Change())
	switch {
	case first.MaxBatch > 1:
		return fmt.Sprintf("%s, up to %d at a time", text, first.MaxBatch)
	case nodes == len(steps):
		return text + ", one at a time"
	default:
		return fmt.Sprintf("%s, in %d batches", text, len(steps))
	}
}

// timeOf is measured for finished steps, and estimated for the others.
func (p Plan) timeOf(steps []StepView) string {
	var took time.Duration
	rest := plan.Plan{Limits: plan.Limits{Soak: Seconds(p.SoakSeconds)}}
	for _, s := range steps {
		if s.Opened != nil && s.Finished != nil {
			took += s.Finished.Sub(*s.Opened)
		} else {
			rest.Steps = append(rest.Steps, s.Step)
		}
	}
	if expected, waits := rest.Duration(); took+expected > 0 && !slices.Contains(waits, plan.Roll) {
		return humanize.Span(took + expected)
	}
	return ""
}
