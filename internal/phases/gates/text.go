package gates

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
)

const maxListed = 10 // of a list in evidence

// listed joins the first items and counts the rest.
func listed(items []string, sep string) string {
	if len(items) <= maxListed {
		return strings.Join(items, sep)
	}
	return strings.Join(items[:maxListed], sep) + sep + fmt.Sprintf("and %d more", len(items)-maxListed)
}

// span writes a duration as a person would say it.
func span(d time.Duration) string {
	switch {
	case d < time.Second:
		return d.Round(time.Millisecond).String()
	case d < time.Minute:
		return d.Round(100 * time.Millisecond).String()
	default:
		return d.Round(time.Second).String()
	}
}

func idList(ids []int32) string {
	ids = slices.Sorted(slices.Values(ids))
	out := make([]string, 0, len(ids))
	for _, id := range ids {
		out = append(out, strconv.Itoa(int(id)))
	}
	if len(out) == 0 {
		return "none"
	}
	return listed(out, ", ")
}

// partitionName is how the plan, acceptances and View.Short name a partition.
func partitionName(topic string, number int32) string {
	return sanitize.Line(topic) + "-" + strconv.Itoa(int(number))
}

func plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return strconv.Itoa(n) + " " + many
}

func short(hash string) string {
	if len(hash) > 12 {
		return hash[:12]
	}
	if hash == "" {
		return "no file"
	}
	return hash
}
