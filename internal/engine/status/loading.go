package status

import (
	"fmt"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
)

// loadingLogs describes the log loading progress of the brokers that the open step has started. It
// returns "" if none is loading.
func loadingLogs(in *Input) string {
	var sum facts.Loading
	var ids []int32
	for _, start := range in.State.Starts() {
		lines, _ := in.Snapshot.Lines[*start.Node].Get()
		if l := lines.Loading; l != (facts.Loading{}) && !in.Snapshot.API[*start.Node].Known() {
			sum, ids = facts.Loading{Logs: sum.Logs + l.Logs, Total: sum.Total + l.Total, Segments: sum.Segments + l.Segments}, append(ids, *start.Node)
		}
	}
	if len(ids) == 0 {
		return ""
	}
	logs := humanize.Count(sum.Logs, "partition log", "partition logs")
	if sum.Total > sum.Logs {
		logs = fmt.Sprintf("%d of %d partition logs", sum.Logs, sum.Total)
	}
	text := nodeList(*in, ids) + humanize.Plural(len(ids), " has", " have") + " loaded " + logs
	if sum.Segments > 0 {
		text += " and recovered " + humanize.Count(sum.Segments, "segment", "segments")
	}
	return text
}

// stillLoading reports that a restart takes long only because there is much to load.
func stillLoading(in *Input) bool { return in.Now.Sub(in.LogsLoaded) < minSlowDuration }
