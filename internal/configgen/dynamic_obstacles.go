package configgen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Obstacle is a dynamic config that prevents a broker from starting in migration or KRaft mode, or
// makes it discard its other dynamic configs. migrator cannot resolve it by editing the file.
type Obstacle struct {
	Key, From string
	Why       string
	Fix       string // one or two sentences; no command
	Delete    bool   // the fix ends with deleting the dynamic config
	Migrating bool   // it also prevents a start in migration mode
}

// Obstacles checks a broker's dynamic configs against its original or rendered file.
func Obstacles(doc *Document, dynamic []Dynamic, q Quorum) []Obstacle {
	var out []Obstacle
	for _, d := range dynamic {
		o, found := Obstacle{Key: d.Key, From: d.From}, true
		switch {
		case d.Secret && !Opens(doc, d.Key):
			o.Why = fmt.Sprintf("is set only in %s, as a secret that cannot be copied, but a KRaft broker opens its listeners with only its file", d.From)
			o.Fix = "Add it to the broker's properties file, together with related configs such as the store's location and type. If the broker is already in migration mode, add it to the node's `settings` in migrations.yaml instead"
		case d.Key == "listener.security.protocol.map" && !hasControllerListener(d.Value, q):
			o.Why = fmt.Sprintf("is set in %s without the controller listener %s:%s, so the broker fails to start in migration mode", d.From, q.ListenerName, q.ListenerProtocol)
			o.Fix = "Add the value to the broker's properties file, where migrator adds that listener. Restart the broker if the file had a different value, and then delete the dynamic config"
			o.Delete, o.Migrating = true, true
		case d.Below != nil && isThreadCount(d.Key) && !canResizeThreads(*d.Below, d.Value):
			o.Why = fmt.Sprintf("is %s in %s and %s in %s%s. A KRaft broker applies them in turn and rejects a change to more than double or less than half", d.Value, d.From, *d.Below, dynamicRoot, allBrokers)
			o.Fix = "Bring the two values closer together, or delete one of them"
		default:
			found = false
		}
		if found {
			out = append(out, o)
		}
	}
	return out
}

// Opens reports whether the broker can open its listeners without the dynamic secret key, because
// the file sets it or the listener does not need it. Store configs fall back to the unprefixed key,
// but a JAAS config must have the listener prefix.
func Opens(doc *Document, key string) bool {
	base, prefixed := cutListenerPrefix(key)
	if filled(doc, key) || isStoreKey(base) && filled(doc, base) {
		return true
	}
	m, err := listenerProtocols(doc)
	if err != nil || !prefixed {
		return false
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(key, "listener.name."), ".")
	protocol, known := m.protocol(name)
	return known && (isStoreKey(base) && !strings.HasSuffix(strings.ToUpper(protocol), "SSL") ||
		strings.HasSuffix(base, "sasl.jaas.config") && !strings.HasPrefix(strings.ToUpper(protocol), "SASL_"))
}

func hasControllerListener(value string, q Quorum) bool {
	m, err := parseMap(value)
	if err != nil {
		return false
	}
	protocol, found := m.protocol(q.ListenerName)
	return found && strings.EqualFold(protocol, q.ListenerProtocol)
}

// isThreadCount reports whether key is a thread count, which a running broker can change only in
// limited steps.
func isThreadCount(key string) bool {
	base, _ := cutListenerPrefix(key)
	return slices.Contains([]string{"num.io.threads", "num.network.threads", "num.replica.fetchers", "num.recovery.threads.per.data.dir", "background.threads", "log.cleaner.threads"}, base)
}

// canResizeThreads reports whether Kafka allows a change between two thread counts in both
// directions. It returns true if either value is not a number.
func canResizeThreads(a, b string) bool {
	from, errA := strconv.Atoi(strings.TrimSpace(a))
	to, errB := strconv.Atoi(strings.TrimSpace(b))
	within := func(x, y int) bool { return y >= x/2 && y <= 2*x }
	return errA != nil || errB != nil || within(from, to) && within(to, from)
}

// Losses describes the harm of starting a KRaft broker with a file that differs from its dynamic
// configs. The broker may delete records early, weaken durability, or reject one change and discard
// all dynamic configs.
func Losses(file []byte, dynamic []Dynamic) ([]string, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, d := range dynamic {
		fileValue := InEffect(doc.Value, d.Key)
		if d.Secret || strings.Contains(d.Value+fileValue, "${") || fileMatchesDynamic(doc, d) {
			continue
		}
		if why := describeLoss(d, fileValue); why != "" {
			out = append(out, fmt.Sprintf("%s is %s in %s and %s in the file: %s", d.Key, bounded(d.Value), d.From, bounded(Redact(d.Key, fileValue)), why))
		}
	}
	return out, nil
}

func describeLoss(d Dynamic, fileValue string) string {
	const dropped = "Kafka rejects that change at broker startup and discards all other dynamic configs with it"
	base, prefixed := cutListenerPrefix(d.Key)
	switch {
	case d.Key == "log.retention.ms" || d.Key == "log.retention.bytes":
		if parseLimit(fileValue) < parseLimit(d.Value) {
			return "records could be deleted too early"
		}
	case d.Key == "log.cleanup.policy" && slices.Contains(list(fileValue), "delete") && !slices.Contains(list(d.Value), "delete"):
		return "records could be deleted too early"
	case d.Key == "min.insync.replicas" && parseLimit(fileValue) < parseLimit(d.Value):
		return "writes would be acknowledged with fewer replicas"
	case isThreadCount(d.Key) && !canResizeThreads(fileValue, d.Value), d.Key == "advertised.listeners",
		prefixed && !isStoreKey(base) && !isListenerLimit(base):
		return dropped
	}
	return ""
}

// parseLimit parses a limit. A negative or invalid value is treated as unlimited.
func parseLimit(text string) float64 {
	n, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || n < 0 {
		return 1e300
	}
	return n
}
