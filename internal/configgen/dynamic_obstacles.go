package configgen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Obstacle is a dynamic setting with which a broker does not start in migration
// or KRaft mode, or drops its others, whatever migrator writes into its file.
type Obstacle struct {
	Key, From string
	Why       string
	Fix       string // one or two sentences; no command
	Delete    bool   // the last step is to delete the dynamic setting
	Migrating bool   // a broker in migration mode does not start with it either
}

// Obstacles judges a broker's file, rendered or not.
func Obstacles(doc *Document, dynamic []Dynamic, q Quorum) []Obstacle {
	var out []Obstacle
	for _, d := range dynamic {
		o, found := Obstacle{Key: d.Key, From: d.From}, true
		switch {
		case d.Secret && !Opens(doc, d.Key):
			o.Why = fmt.Sprintf("is set only in %s, as a secret that cannot be copied, but a KRaft broker opens its listeners with only its file", d.From)
			o.Fix = "Add it to the broker's properties file, together with related configs such as the store's location and type. If the broker is already in migration mode, add it to the node's `settings` in migrations.yaml instead"
		case d.Key == "listener.security.protocol.map" && !namesControllers(d.Value, q):
			o.Why = fmt.Sprintf("is set in %s without the controller listener %s:%s, so the broker fails to start in migration mode", d.From, q.ListenerName, q.ListenerProtocol)
			o.Fix = "Add the value to the broker's properties file, where migrator adds that listener. Restart the broker if the file had a different value, and then delete the dynamic config"
			o.Delete, o.Migrating = true, true
		case d.Below != nil && threads(d.Key) && !reaches(*d.Below, d.Value):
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

// Opens: the file has a value of its own for a secret, or needs none. Stores can
// be those of all listeners; a login is looked for under the listener's name alone.
func Opens(doc *Document, key string) bool {
	base, ofListener := listenerKey(key)
	if filled(doc, key) || storeKey(base) && filled(doc, base) {
		return true
	}
	text, err := mapText(doc)
	if err != nil || !ofListener {
		return false
	}
	m, err := parseMap(text)
	if err != nil {
		return false
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(key, "listener.name."), ".")
	protocol, known := m.protocol(name)
	return known && (storeKey(base) && !strings.HasSuffix(strings.ToUpper(protocol), "SSL") ||
		strings.HasSuffix(base, "sasl.jaas.config") && !strings.HasPrefix(strings.ToUpper(protocol), "SASL_"))
}

func namesControllers(value string, q Quorum) bool {
	m, err := parseMap(value)
	if err != nil {
		return false
	}
	protocol, there := m.protocol(q.ListenerName)
	return there && strings.EqualFold(protocol, q.ListenerProtocol)
}

// threads are the counts that a running broker changes by steps alone.
func threads(key string) bool {
	base, _ := listenerKey(key)
	return slices.Contains([]string{"num.io.threads", "num.network.threads", "num.replica.fetchers", "num.recovery.threads.per.data.dir", "background.threads", "log.cleaner.threads"}, base)
}

// reaches: Kafka allows a step from one thread count to another, in either
// direction. What is no number is not judged here.
func reaches(a, b string) bool {
	from, errA := strconv.Atoi(strings.TrimSpace(a))
	to, errB := strconv.Atoi(strings.TrimSpace(b))
	within := func(x, y int) bool { return y >= x/2 && y <= 2*x }
	return errA != nil || errB != nil || within(from, to) && within(to, from)
}

// Losses says what a broker in KRaft mode that starts with this file would lose
// of its dynamic settings: records, protection, or all of them, where Kafka
// refuses one as a change to the file.
func Losses(file []byte, dynamic []Dynamic) ([]string, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, d := range dynamic {
		has := InEffect(doc.Value, d.Key)
		if d.Secret || strings.Contains(d.Value+has, "${") || fileMatchesDynamic(doc, d) {
			continue
		}
		if why := loss(d, has); why != "" {
			out = append(out, fmt.Sprintf("%s is %s in %s and %s in the file: %s", d.Key, bounded(d.Value), d.From, bounded(Redact(d.Key, has)), why))
		}
	}
	return out, nil
}

func loss(d Dynamic, has string) string {
	const dropped = "Kafka rejects that change at broker startup and discards all other dynamic configs with it"
	base, ofListener := listenerKey(d.Key)
	switch {
	case d.Key == "log.retention.ms" || d.Key == "log.retention.bytes":
		if endless(has) < endless(d.Value) {
			return "records could be deleted too early"
		}
	case d.Key == "log.cleanup.policy" && slices.Contains(list(has), "delete") && !slices.Contains(list(d.Value), "delete"):
		return "records could be deleted too early"
	case d.Key == "min.insync.replicas" && endless(has) < endless(d.Value):
		return "writes would be acknowledged with fewer replicas"
	case threads(d.Key) && !reaches(has, d.Value), d.Key == "advertised.listeners",
		ofListener && !storeKey(base) && !ofEachListener(base):
		return dropped
	}
	return ""
}

// endless reads a limit: below zero there is none.
func endless(text string) float64 {
	n, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || n < 0 {
		return 1e300
	}
	return n
}
