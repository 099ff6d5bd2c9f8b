package gates

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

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

func short(hash string) string {
	if len(hash) > 12 {
		return hash[:12]
	}
	if hash == "" {
		return "no file"
	}
	return hash
}
