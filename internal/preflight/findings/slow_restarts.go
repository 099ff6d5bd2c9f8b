package findings

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"migrator/internal/configgen"
)

var slowTopicConfigs = row{Row{Code: "MIG228", Severity: Warn, Copy: true, Title: "A topic config slows every broker restart.",
	Why:       "A starting broker opens every log segment, and a replica that flushes after every few records catches up at the speed of fsync.",
	Reference: "Kafka 3.9 documentation, topic configs"}, checkSlowTopicConfigs}

const (
	fewRecords   = 100
	tinySegment  = 1 << 20
	manySegments = 1000 // in each partition
	weekMs       = 7 * 24 * 60 * 60 * 1000
)

// checkSlowTopicConfigs looks for what is typically left after purging a topic or a durability test.
func checkSlowTopicConfigs(l *look) {
	for _, t := range l.entities("topics") {
		slow := func(key, effect string) {
			l.found(t.path, fmt.Sprintf("%s=%d %s", key, numberOrZero(t.values[key]), effect), "Unless it is intended, remove it: "+l.alterCommand("topics", t.name).With("--delete-config %v", key).String())
		}
		if n := numberOrZero(t.values["flush.messages"]); n > 0 && n <= fewRecords {
			slow("flush.messages", "forces an fsync after nearly every batch")
		}
		if strings.TrimSpace(t.values["flush.ms"]) == "0" {
			slow("flush.ms", "forces an fsync whenever the flusher runs")
		}
		if n := numberOrZero(t.values["segment.bytes"]); n > 0 && n < tinySegment {
			slow("segment.bytes", "creates more than a thousand segments for each GiB")
		}
		retention, compacted := cmp.Or(numberOrZero(t.values["retention.ms"]), weekMs), strings.Contains(t.values["cleanup.policy"], "compact")
		// Without a positive retention, something else removes segments, as Kafka Streams does.
		if n := numberOrZero(t.values["segment.ms"]); n > 0 && !compacted && retention/n > manySegments {
			slow("segment.ms", fmt.Sprintf("allows %d segments in each partition", retention/n))
		}
	}
}

var loweredBrokerConfigs = row{Row{Code: "MIG229", Severity: Warn, Copy: true, Title: "A dynamic config reduces a broker's replication or recovery threads.",
	Why:       "Such a value is often left from an incident. The broker catches up or recovers more slowly than its properties file suggests.",
	Reference: "KIP-226"}, checkLoweredBrokerConfigs}

func checkLoweredBrokerConfigs(l *look) {
	all := l.dynamicConfigs()
	for _, f := range l.brokerFiles() {
		for _, d := range configgen.EffectiveDynamic(f.node.ID, all) {
			if d.Key != "num.replica.fetchers" && d.Key != "num.recovery.threads.per.data.dir" {
				continue
			}
			if dynamic, static := numberOrZero(d.Value), numberOrZero(f.value(d.Key)); dynamic > 0 && dynamic < static {
				l.found(f.at(d.Key), fmt.Sprintf("%s is %d in the file, but %d in %s", d.Key, static, dynamic, d.From),
					"Unless it is intended, remove it: "+l.alterCommand("brokers", strings.TrimPrefix(d.From, "/config/brokers/")).With("--delete-config %v", d.Key).String())
			}
		}
	}
}

// numberOrZero is 0 for anything else; other findings report invalid values.
func numberOrZero(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return 0
	}
	return n
}
