package web

import (
	"fmt"
	"math"

	"migrator/internal/base/humanize"
	"migrator/internal/history/series"
)

// subject is what a chart is about, in words.
type subject struct {
	name  series.Name
	title string
	note  string // what the figure means to a person
	empty string // why there is none
	say   func(float64) string
	brief func(float64) string // beside the curve
}

// subjects of the page Proof, in its order; the last one is shown with parity.
func subjects() []subject {
	const client = "Not measured yet. The canary starts with the first plan, unless it is disabled."
	return []subject{
		{series.Write, "Longest produce stall", "The delay that a producer with acks=all would have seen.", client, formatMillis, formatMillis},
		{series.MetadataWrite, "Longest metadata write stall", "Creating or changing a topic would have taken this long. The canary writes once per second, so one second is normal.", client, formatMillis, formatMillis},
		{series.Behind, "Dual-write lag", "Metadata records that have not reached ZooKeeper yet and that a revert would lose.", "Dual write is not active. It runs from the metadata migration until finalization.", countOf("record", "records"), plain},
		{series.OutOfSync, "Under-replicated partitions", "Partitions with a replica outside the ISR. This is normal during a broker restart.", "The partitions have not been polled yet.", countOf("partition", "partitions"), plain},
		{series.SoakStopped, "Soak clock", "The clock runs only while all soak gates pass.", "No soak has started yet.", soakClockLabel, soakClockLabel},
		{series.Differences, "Differences over time", "Differences between ZooKeeper and the KRaft metadata log.", "No comparison has run yet.", countOf("difference", "differences"), plain},
	}
}

// formatMillis says milliseconds as people do.
func formatMillis(v float64) string {
	switch {
	case v < 1000:
		return fmt.Sprintf("%.4g ms", v)
	case v < 120_000:
		return fmt.Sprintf("%.3g s", v/1000)
	default:
		return fmt.Sprintf("%.0f min", v/60_000)
	}
}

func plain(v float64) string { return humanize.Thousands(int(math.Round(v))) }

func countOf(one, many string) func(float64) string {
	return func(v float64) string {
		if v == 1 {
			return "1 " + one
		}
		return fmt.Sprintf("%.0f %s", math.Round(v), many)
	}
}

func soakClockLabel(stopped float64) string {
	if stopped > 0 {
		return "stopped"
	}
	return "running"
}
