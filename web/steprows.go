package web

import (
	"fmt"
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// StepRow is one step, or consecutive restarts that differ only in their nodes.
type StepRow struct {
	Number, State, Sentence, Undo, Time string
	Failures                            []string
	Commands                            []HostCommand
}

// minFolded consecutive restarts become one row.
const minFolded = 4

func stepRows(p status.Plan, nodes []status.Node) []StepRow {
	var out []StepRow
	for i := 0; i < len(p.Steps); {
		first, count := p.Steps[i], 1
		for i+count < len(p.Steps) && sameRestart(first, p.Steps[i+count]) {
			count++
		}
		if count < minFolded {
			count = 1
		}
		row := StepRow{Number: fmt.Sprint(i + 1), State: first.State, Sentence: first.Title(), Commands: hostCommands(p.Steps[i:i+count], nodes)}
		if !p.Revert && first.State == "planned" {
			row.Undo = first.Undo
		}
		var ids []int32
		seconds := 0.0
		for _, st := range p.Steps[i : i+count] {
			ids = append(ids, st.Batch...)
			if st.Opened != nil && st.Finished != nil {
				seconds += st.Finished.Sub(*st.Opened).Seconds()
			} else if st.Expected != nil {
				seconds += st.Share()
			}
			for _, a := range st.Actions {
				if a.Error != "" {
					row.Failures = append(row.Failures, a.ID+": "+a.Error)
				}
			}
		}
		if seconds > 0 && first.Finished != nil {
			row.Time = "took " + status.Lasting(seconds)
		} else if seconds > 0 {
			row.Time = "about " + status.Lasting(seconds)
		}
		if count > 1 {
			row.Number = fmt.Sprintf("%d-%d", i+1, i+count)
			row.Sentence = foldedSentence(first, count, ids, roleOf(nodes, ids[0]))
		}
		out = append(out, row)
		i += count
	}
	return out
}

func sameRestart(a, b status.StepView) bool {
	restarts := func(s status.StepView) bool { return s.Kind == plan.Roll && len(s.Batch) > 0 }
	if !restarts(a) || !restarts(b) {
		return false
	}
	sameStage := a.Mode == b.Mode && a.State == b.State && a.Undo == b.Undo
	sameBatching := a.Rule == b.Rule && a.MaxBatch == b.MaxBatch
	return sameStage && sameBatching && a.Installs()[a.Batch[0]] == b.Installs()[b.Batch[0]]
}

// maxRanges of IDs are listed. The racks of a large cluster make hundreds.
const maxRanges = 8

func foldedSentence(first status.StepView, steps int, ids []int32, role cluster.Role) string {
	text := fmt.Sprintf("restart %ss %s", role, idRanges(ids))
	if strings.Count(text, ",") > maxRanges {
		text = "restart " + counted(len(ids), string(role))
	}
	if first.Mode != "" {
		text += " in " + status.ModeName(first.Mode)
	}
	if version := first.Installs()[ids[0]]; version != "" {
		text += " with Kafka " + version
	}
	if first.MaxBatch > 1 && first.State == "planned" {
		return fmt.Sprintf("%s, up to %d at a time", text, first.MaxBatch)
	}
	if len(ids) == steps {
		return text + ", one at a time"
	}
	return fmt.Sprintf("%s, in %d batches", text, steps)
}
