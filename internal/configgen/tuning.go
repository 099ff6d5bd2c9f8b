package configgen

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/kafka/zksync"
)

// The configs that make dual write gentler for clients.
const (
	InFlightKey     = "zookeeper.max.in.flight.requests"
	DefaultInFlight = 10

	rebalanceKey         = "auto.leader.rebalance.enable"
	RebalanceIntervalKey = "leader.imbalance.check.interval.seconds"
	// suspendedInterval is used instead of rebalanceKey=false, which could be an operator's choice
	// that finalize must keep.
	suspendedInterval = "999999999"

	// SuspendedRebalancing is the line that a controller has until finalize.
	SuspendedRebalancing = RebalanceIntervalKey + "=" + suspendedInterval
)

// IsTuning reports one of the temporary configs of a controller.
func IsTuning(key string) bool { return key == InFlightKey || key == RebalanceIntervalKey }

// Tuning says what a rendering does with the temporary configs of a controller.
type Tuning int

// The values of Tuning.
const (
	KeepTuning Tuning = iota
	AddTuning
	RemoveTuning // that an earlier attempt has left in the file
)

// withTuning replaces the rows that copy these keys from the brokers. A node's `settings` still win.
func withTuning(rows []row, s Settings) []row {
	switch s.Tuning {
	case KeepTuning:
		return rows
	case RemoveTuning:
		return append(rows, untuned(InFlightKey, strconv.Itoa(zksync.TunedInFlight)), untuned(RebalanceIntervalKey, suspendedInterval))
	}
	tuning := []row{{op: opSet, key: InFlightKey, value: text(strconv.Itoa(max(intOf(s.InterBroker.Carried, InFlightKey, 0), zksync.TunedInFlight))),
		reason: "the controller writes a wide topic to ZooKeeper in fewer round trips, so clients wait less when a broker stops", source: "Kafka 3.9 ZooKeeperClient",
		comment: "speeds up dual write, and has no effect after finalize."}}
	if rebalances(s.InterBroker.Carried) {
		tuning = append(tuning, row{op: opSet, key: RebalanceIntervalKey, value: text(suspendedInterval), source: "Kafka 3.9 KRaftMigrationDriver",
			reason:  "Kafka would move all leaders at once, which stalls producers in hybrid mode; the service rebalances them in small steps until finalize restores this config",
			comment: "suspends leader rebalancing. After a manual finalization, use the brokers' value and restart this controller."})
	}
	for _, tuned := range tuning {
		rows = slices.DeleteFunc(rows, func(r row) bool { return r.key == tuned.key })
	}
	return append(rows, tuning...)
}

// untuned removes a value that comes neither from the brokers nor from the node's `settings`.
func untuned(key, value string) row {
	return row{op: opRemove, key: key, reason: "the procedure documented uses Kafka's default", source: manual, when: func(in input) bool {
		_, wanted := last(slices.Concat(in.settings.InterBroker.Carried, in.extra), key)
		return !wanted && in.value(key) == value
	}}
}

// Suspends reports that migrator has suspended a controller's rebalancing, unlike the brokers'.
func Suspends(controller, broker []byte) bool {
	interval, _ := last(settingsIn(broker), RebalanceIntervalKey)
	return RebalanceInterval(controller, broker) > 0 && interval != suspendedInterval
}

// Rebalances reports that a node's file leaves Kafka's automatic leader rebalancing on.
func Rebalances(file []byte) bool { return rebalances(settingsIn(file)) }

// resumeRebalancing gives a controller the brokers' interval again.
func resumeRebalancing(s Settings) row {
	r := row{op: opRemove, key: RebalanceIntervalKey, reason: "Kafka rebalances the leaders again", source: "Kafka 3.9 QuorumController",
		when: func(in input) bool { return in.value(RebalanceIntervalKey) == suspendedInterval }}
	if interval, set := last(s.InterBroker.Carried, RebalanceIntervalKey); set {
		r.op, r.value = opSet, text(interval)
	}
	return r
}

// RebalanceInterval returns how often migrator must elect the preferred leaders in place of a
// controller. It is 0 unless migrator has suspended that controller's own rebalancing.
func RebalanceInterval(controller, broker []byte) time.Duration {
	own := settingsIn(controller)
	if interval, _ := last(own, RebalanceIntervalKey); interval != suspendedInterval || !rebalances(own) {
		return 0
	}
	const kafkaDefault, limit = 300, 1 << 30
	return time.Duration(min(intOf(settingsIn(broker), RebalanceIntervalKey, kafkaDefault), limit)) * time.Second
}

// InFlight returns how many ZooKeeper requests a controller sends at once.
func InFlight(controller []byte) int {
	return intOf(settingsIn(controller), InFlightKey, DefaultInFlight)
}

func rebalances(settings []Setting) bool {
	value, _ := last(settings, rebalanceKey)
	return !strings.EqualFold(strings.TrimSpace(value), "false")
}

func intOf(settings []Setting, key string, fallback int) int {
	value, _ := last(settings, key)
	if n, err := strconv.Atoi(strings.TrimSpace(value)); err == nil && n > 0 {
		return n
	}
	return fallback
}

func settingsIn(file []byte) (out []Setting) {
	values, _ := Values(file) // no node runs with a file that cannot be parsed
	for key, value := range values {
		out = append(out, Setting{key, value})
	}
	return out
}
