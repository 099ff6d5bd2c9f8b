package web

import (
	"fmt"
	"math"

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
	const client = "Not measured yet: our own client writes from the first plan on, unless it is switched off."
	return []subject{
		{series.Write, "Longest wait for a write", "What a producer with acks=all would have felt.", client, formatMillis, formatMillis},
		{series.MetadataWrite, "Longest wait for a metadata write", "Who creates or changes a topic waits as long. One is written each second, so a second is normal.", client, formatMillis, formatMillis},
		{series.Behind, "How far ZooKeeper is behind KRaft", "Records of the metadata log that a way back would not find yet.", "Nothing is written to both: that lasts from the copy to the end of the migration.", countOf("record", "records"), plain},
		{series.OutOfSync, "Partitions not in sync", "Each lacks a replica, as during every restart of a broker.", "The partitions were not read yet.", countOf("partition", "partitions"), plain},
		{series.SoakStopped, "Soak clock", "It counts only while everything is well.", "No soak was under way yet.", soakClockLabel, soakClockLabel},
		{series.Differences, "Differences over time", "Between ZooKeeper and the metadata log.", "The two were not compared yet.", countOf("difference", "differences"), plain},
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

func plain(v float64) string { return fmt.Sprintf("%.0f", v) }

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
