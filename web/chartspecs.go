package web

import (
	"fmt"
	"math"

	"migrator/internal/base/humanize"
	"migrator/internal/history/series"
)

// chartSpec defines the texts and value formats of a chart.
type chartSpec struct {
	name        series.Name
	title       string
	note        string // explains the metric to an operator
	format      func(float64) string
	formatShort func(float64) string // for axis labels
}

// chartSpecs returns the charts of the timeline in order. The overview shows the first.
func chartSpecs() []chartSpec {
	return []chartSpec{
		{series.Write, "Longest produce stall", "The delay that a producer with acks=all would have seen.", formatMillis, formatMillis},
		{series.MetadataWrite, "Longest metadata write stall", "Creating or changing a topic would have taken this long. The canary writes once per second, so one second is normal.", formatMillis, formatMillis},
		{series.Behind, "Dual-write lag", "Metadata records that have not reached ZooKeeper yet and that a revert would lose.", countFormatter("record", "records"), formatInteger},
		{series.OutOfSync, "Under-replicated partitions", "Partitions with a replica outside the ISR. This is normal during a broker restart.", countFormatter("partition", "partitions"), formatInteger},
		{series.SoakStopped, "Soak clock", "The clock runs only while all soak gates pass.", soakClockLabel, soakClockLabel},
		{series.Differences, "Differences over time", "Differences between ZooKeeper and the KRaft metadata log.", countFormatter("difference", "differences"), formatInteger},
	}
}

// formatMillis formats milliseconds in a readable unit.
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

func formatInteger(v float64) string { return humanize.Thousands(int(math.Round(v))) }

func countFormatter(one, many string) func(float64) string {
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
