package configgen

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

const advertisedKey = "advertised.listeners"

// WithAdvertised returns a controller's file with n as the advertised address of its
// controller listener. Without controller.quorum.voters, Kafka advertises the bind address
// or the host's own name, which other nodes may be unable to reach. Kafka accepts the
// entry from 3.9 on, as it does dynamic quorums.
func WithAdvertised(file []byte, n cluster.Node) ([]byte, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	value, err := advertisedListeners(doc, n)
	if err == nil && value != "" {
		err = doc.put(advertisedKey, value)
	}
	return doc.Bytes(), err
}

// Advertised returns the host:port that a controller's file explicitly advertises, or "".
func Advertised(file []byte) string {
	doc, err := Parse(file)
	if err != nil {
		return ""
	}
	_, address := controllerEntry(doc, advertisedKey)
	if address == "" {
		_, address = controllerEntry(doc, "listeners")
	}
	if isWildcard(address) || strings.Contains(address, "${") {
		return ""
	}
	return address
}

// advertisedListeners returns the new value of advertised.listeners, or "" if the file
// needs no change. An address that the operator chose is kept, unless it cannot work.
func advertisedListeners(doc *Document, n cluster.Node) (string, error) {
	name := cmp.Or(doc.List("controller.listener.names")...)
	entries := doc.List(advertisedKey)
	at, address := controllerEntry(doc, advertisedKey)
	_, bound := controllerEntry(doc, "listeners")
	switch {
	case name == "":
		return "", nil
	case at >= 0 && !isWildcard(address) && (!Loopback(hostOf(address)) || Loopback(n.Host)):
		return "", nil
	case at < 0 && strings.EqualFold(bound, HostPort(n)):
		return "", nil
	case len(entries) == 0 && slices.Contains(doc.List("process.roles"), "broker"):
		// Setting the key turns off its default, which the broker listeners relied on.
		entries = slices.DeleteFunc(doc.List("listeners"), func(entry string) bool {
			return slices.ContainsFunc(doc.List("controller.listener.names"), func(name string) bool { return hasName(entry, name) })
		})
	}
	if strings.Contains(name, "${") || slices.ContainsFunc(entries, func(entry string) bool { return strings.HasPrefix(entry, "${") }) {
		return "", errors.New("a placeholder hides the listener names; add the controller listener to advertised.listeners as NAME://host:port")
	}
	entry := name + "://" + HostPort(n)
	if at >= 0 {
		entries[at] = entry
	} else {
		entries = append(entries, entry)
	}
	return strings.Join(entries, ","), nil
}

// controllerEntry finds the first controller listener in a list of listeners. The index is -1 if it is absent.
func controllerEntry(doc *Document, key string) (index int, address string) {
	name := cmp.Or(doc.List("controller.listener.names")...)
	for i, entry := range doc.List(key) {
		if hasName(entry, name) {
			_, address, _ = strings.Cut(entry, "://")
			return i, address
		}
	}
	return -1, ""
}

func hasName(entry, name string) bool {
	listener, _, _ := strings.Cut(entry, "://")
	return strings.EqualFold(listener, name)
}

func hostOf(address string) string { return address[:max(0, strings.LastIndex(address, ":"))] }

func isWildcard(address string) bool {
	return !strings.Contains(address, "${") && slices.Contains([]string{"", "0.0.0.0", "::", "[::]"}, hostOf(address))
}

// advertisedRow is WithAdvertised for the plans of the service.
func advertisedRow() row {
	value := func(in input) (string, error) { return advertisedListeners(in.doc, in.node) }
	return row{op: opSet, key: advertisedKey, value: value, source: "KIP-853",
		reason: "a dynamic quorum stores this address for the other nodes; Kafka's default is the local hostname",
		when: func(in input) bool {
			text, err := value(in)
			return in.node.Role == cluster.Controller && (text != "" || err != nil)
		}}
}

// BootstrapAddresses returns the host:port entries at which a node looks for the leader of
// a dynamic quorum. As in Kafka, the static voters apply if there are no bootstrap servers.
func BootstrapAddresses(value func(key string) (string, bool)) []string {
	servers, _ := value(bootstrapKey)
	static, _ := value(votersKey)
	entries := list(cmp.Or(strings.TrimSpace(servers), static))
	for i, entry := range entries {
		entries[i] = entry[strings.Index(entry, "@")+1:]
	}
	return entries
}

// IsRelisted reports whether after is before with only the changes that `migrator quorum`
// makes: the list of controllers and, on a controller, its advertised address.
func IsRelisted(before, after []byte, n cluster.Node, controllers []cluster.Node, dynamic bool) bool {
	bases := [][]byte{before}
	if advertised, err := WithAdvertised(before, n); err == nil && n.Role == cluster.Controller {
		bases = append(bases, advertised)
	}
	return slices.ContainsFunc(bases, func(base []byte) bool {
		want, err := WithVoters(base, controllers, dynamic)
		return err == nil && slices.Equal(want, after)
	})
}
