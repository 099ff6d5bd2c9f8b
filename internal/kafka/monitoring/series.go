package monitoring

import (
	"regexp"
	"strings"
)

// The metrics that the suggested alerts use.
const (
	activeControllers = "ActiveControllerCount"
	offlinePartitions = "OfflinePartitionsCount"
	migrationState    = "ZkMigrationState"
)

// SeriesPattern selects the lines of a scrape that Selectors needs. It is for grep -Ei.
const SeriesPattern = `^[^#]*(active_?controller_?count|offline_?partitions_?count|zk_?migration_?state)`

var (
	samplePattern = regexp.MustCompile(`^([A-Za-z_:][\w:]{0,150})(\{.*\})? `)
	labelPattern  = regexp.MustCompile(`[{,](\w{1,50}="\w{1,50}")`)
)

// Selectors finds the metrics in a scrape. The user's exporter rules decide on their spelling, and
// on whether Kafka's name becomes part of the series name or a label.
func Selectors(scrape string) map[string]string {
	out := map[string]string{}
	for line := range strings.Lines(scrape) {
		sample := samplePattern.FindStringSubmatch(line)
		if sample == nil {
			continue
		}
		candidates := []string{sample[1]}
		for _, label := range labelPattern.FindAllStringSubmatch(sample[2], -1) {
			candidates = append(candidates, sample[1]+"{"+label[1]+"}")
		}
		for _, selector := range candidates {
			plain := strings.ToLower(strings.ReplaceAll(selector, "_", ""))
			for _, metric := range []string{activeControllers, offlinePartitions, migrationState} {
				if out[metric] == "" && strings.Contains(plain, strings.ToLower(metric)) {
					out[metric] = selector
				}
			}
		}
	}
	return out
}

// alerts returns conditions that are correct in every phase, over the brokers and controllers together.
func alerts(selectors map[string]string) []string {
	active, state := selectors[activeControllers], selectors[migrationState]
	// State 2 is PRE_MIGRATION, in which the quorum leader reports itself as active beside the ZooKeeper-mode controller.
	count := "Alert on the number of active controllers with `(sum(" + active + " unless on (instance) " + state + " == 2) or vector(0)) != 1`."
	if state == "" {
		count = "Alert on a missing controller with `(max(" + active + ") or vector(0)) != 1`. To also detect a second active controller, export " + migrationState + "."
	}
	// Every KRaft controller reports the offline partitions, so a sum would multiply them.
	return []string{count, "Alert on offline partitions with `max(" + selectors[offlinePartitions] + ") > 0`. If Prometheus has several clusters, add this cluster's labels to both conditions."}
}
