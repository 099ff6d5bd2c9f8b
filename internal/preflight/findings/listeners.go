package findings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/phases/gates"
)

// listener is one entry of listeners or advertised.listeners, NAME://host:port.
type listener struct{ name, host, port string }

func listenersOf(text string) []listener {
	var out []listener
	for _, item := range items(text) {
		name, address, ok := strings.Cut(item, "://")
		if !ok {
			continue // Kafka refuses it
		}
		l := listener{name: name, host: address}
		if at := strings.LastIndexByte(address, ':'); at >= 0 {
			l.host, l.port = strings.Trim(address[:at], "[]"), address[at+1:]
		}
		out = append(out, l)
	}
	return out
}

func listenerNames(text string) []string {
	var out []string
	for _, l := range listenersOf(text) {
		out = append(out, l.name)
	}
	return out
}

// interBroker is the inter-broker listener as KafkaConfig finds it; ok is false
// when the file contradicts itself, which MIG341 says.
func interBroker(f propertiesFile) (name, protocol string, ok bool) {
	ib, err := configgen.FromBroker(f.file.Content)
	return ib.Listener, strings.ToUpper(ib.Protocol), err == nil
}

var contradictoryListeners = row{Row{Code: "MIG341", Severity: Block, Kind: gates.Safety, Title: "A broker's listener configs are inconsistent.", Plan: true,
	Why: "The broker does not start with these configs.", Reference: "Kafka 3.9 KafkaConfig"}, checkContradictoryListeners}

// checkContradictoryListeners: what Kafka refuses at the next start (KafkaConfig).
func checkContradictoryListeners(l *look) {
	const fix = "Correct the properties file. The broker does not start with it."
	for _, f := range l.brokerFiles() {
		if strings.Contains(f.value("listener.security.protocol.map")+f.value("inter.broker.listener.name"), "${") {
			continue
		}
		var open *configgen.PlaceholderError
		if _, err := configgen.FromBroker(f.file.Content); err != nil && !errors.As(err, &open) {
			l.about(f.node).found(f.at("inter.broker.listener.name"), err.Error(), fix)
		}
		protocols := f.protocols()
		for _, e := range listenersOf(f.value("listeners")) {
			if _, ok := protocols[strings.ToUpper(e.name)]; !ok && !strings.Contains(e.name, "${") {
				l.about(f.node).found(f.at("listeners"), "listener "+e.name+" is not in listener.security.protocol.map", fix)
			}
		}
		for _, e := range listenersOf(f.value("advertised.listeners")) {
			if e.host == "0.0.0.0" {
				l.about(f.node).found(f.at("advertised.listeners"), e.name+" is advertised as 0.0.0.0", fix)
			}
		}
		if twice := samePort(listenersOf(f.value("listeners"))); twice != "" {
			l.about(f.node).found(f.at("listeners"), "two listeners use port "+twice, fix)
		}
		l.unadvertised(f, fix)
		same := func(name string) bool { return strings.EqualFold(name, f.value("control.plane.listener.name")) }
		if plane := f.value("control.plane.listener.name"); plane != "" && !slices.ContainsFunc(listenerNames(f.value("listeners")), same) {
			l.about(f.node).found(f.at("control.plane.listener.name"), plane+" is not among the listeners", fix)
		}
	}
}

// samePort names a port that two listeners have, which Kafka allows only where one
// is bound to an IPv4 address and the other to an IPv6 one.
func samePort(list []listener) string {
	for i, a := range list {
		for _, b := range list[i+1:] {
			if a.port == b.port && a.port != "0" && !(isIPv4(a.host) && isIPv6(b.host) || isIPv6(a.host) && isIPv4(b.host)) {
				return a.port
			}
		}
	}
	return ""
}

func isIPv4(host string) bool {
	return strings.Count(host, ".") == 3 && strings.Trim(host, "0123456789.") == ""
}

func isIPv6(host string) bool { return strings.Contains(host, ":") }

// unadvertised: the other brokers call this one on its inter-broker listener.
func (l *look) unadvertised(f propertiesFile, fix string) {
	key := "advertised.listeners"
	if f.value(key) == "" {
		key = "listeners"
	}
	name, _, ok := interBroker(f)
	names := listenerNames(f.value(key))
	if ok && len(names) > 0 && !slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) || strings.Contains(n, "${") }) {
		l.about(f.node).found(f.at(key), "the inter-broker listener "+name+" is not in "+key, fix)
	}
}

// protocols is listener.security.protocol.map, or Kafka's default without it.
func (f propertiesFile) protocols() map[string]string {
	text := f.value("listener.security.protocol.map")
	if text == "" {
		text = "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL"
	}
	out := map[string]string{}
	for _, item := range items(text) {
		if name, protocol, ok := strings.Cut(item, ":"); ok {
			out[strings.ToUpper(strings.TrimSpace(name))] = strings.TrimSpace(protocol)
		}
	}
	return out
}

var interBrokerDisagrees = row{Row{Code: "MIG342", Severity: Block, Kind: gates.Safety, Title: "The brokers use different inter-broker listeners.",
	Why: "The controllers use only one. A broker without that listener is rejected, or it gets no metadata in hybrid mode.", Reference: "KAFKA-15670, KAFKA-16468"}, checkInterBrokerDisagrees}

// checkInterBrokerDisagrees: the controllers know one name and one protocol.
func checkInterBrokerDisagrees(l *look) {
	files := l.brokerFiles()
	if len(files) == 0 {
		return
	}
	name, protocol, ok := interBroker(files[0])
	for _, f := range files[1:] {
		n, p, okHere := interBroker(f)
		if ok && okHere && (!strings.EqualFold(n, name) || p != protocol) {
			l.found(f.at("inter.broker.listener.name"), fmt.Sprintf("%s with %s here, but %s with %s on %s", n, p, name, protocol, files[0].node.Name()), "Use the same inter-broker listener on all brokers.")
		}
	}
}

var takenListenerNames = row{Row{Code: "MIG343", Severity: Block, Kind: gates.Safety, Plan: true, Title: "A broker already uses the name of the controller listener.",
	Why: "Kafka rejects this in KRaft mode, and some 3.9 builds stop advertising the broker's listener even earlier.", Reference: "KAFKA-17788"}, checkTakenListenerNames}

// checkTakenListenerNames: a name that is in a broker's listeners cannot be the controllers'.
func checkTakenListenerNames(l *look) {
	name := l.s.Migration.Quorum.Listener.Name
	for _, f := range l.brokerFiles() {
		for _, key := range []string{"listeners", "advertised.listeners", "control.plane.listener.name"} {
			names := append(listenerNames(f.value(key)), f.value(key))
			if slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) }) {
				l.about(f.node).found(f.at(key), name+" is both a broker listener and the controller listener", "Choose a different name for quorum.listener in migrations.yaml.")
				break
			}
		}
	}
}

var takenPorts = row{Row{Code: "MIG344", Severity: Block, Kind: gates.Safety, Start: true, Title: "A controller's port is already in use on its host.",
	Why: "The controller cannot bind the port, so the quorum does not form.", Reference: "Kafka 3.9 documentation, listeners"}, checkTakenPorts}

// checkTakenPorts compares the controllers' addresses with the listeners of brokers
// on the same host, and with the ZooKeeper servers there.
func checkTakenPorts(l *look) {
	const fix = "Choose a different port for the controller in migrations.yaml."
	servers, _ := splitConnect(l.s.Migration.ZooKeeper.Connect)
	for _, c := range l.s.Migration.Inventory().Controllers {
		if slices.Contains(servers, strings.ToLower(fmt.Sprintf("%s:%d", c.Host, c.Port))) {
			l.found(c.Name(), fmt.Sprintf("%s:%d is a ZooKeeper server", c.Host, c.Port), fix)
		}
		for _, f := range l.brokerFiles() {
			if !strings.EqualFold(f.node.Host, c.Host) {
				continue
			}
			for _, e := range listenersOf(f.value("listeners")) {
				if e.port == fmt.Sprint(c.Port) {
					l.found(f.at("listeners"), fmt.Sprintf("%s listens on port %s of %s, which is configured for %s", e.name, e.port, c.Host, c.Name()), fix)
				}
			}
		}
	}
}

var advertisedLocalhost = row{Row{Code: "MIG345", Severity: Warn, Title: "A broker advertises localhost to other hosts.",
	Why: "Controllers on other hosts connect to themselves instead of the broker.", Reference: "Kafka 3.9 documentation, advertised.listeners"}, checkAdvertisedLocalhost}

// checkAdvertisedLocalhost: right where everything is on one machine, wrong elsewhere.
func checkAdvertisedLocalhost(l *look) {
	if l.oneMachine() {
		return
	}
	for _, f := range l.brokerFiles() {
		key := "advertised.listeners"
		if f.value(key) == "" {
			key = "listeners"
		}
		for _, e := range listenersOf(f.value(key)) {
			if configgen.Loopback(e.host) {
				l.found(f.at(key), e.name+" is advertised as "+e.host, "Advertise a hostname that the other nodes can reach. In hybrid mode, the controllers connect to the brokers at that address.")
			}
		}
	}
}

// oneMachine: a cluster for trying things, where spreading means nothing.
func (l *look) oneMachine() bool {
	for _, n := range l.s.Migration.Nodes {
		if n.Host != l.s.Migration.Nodes[0].Host {
			return false
		}
	}
	return true
}

var controlPlanes = row{Row{Code: "MIG346", Severity: Info, Title: "A broker has a control plane listener.",
	Why: "KRaft mode does not support one and rejects the config.", Reference: "KAFKA-17790"}, checkControlPlanes}

func checkControlPlanes(l *look) {
	for _, f := range l.zooKeeperBrokers() {
		if v := f.value("control.plane.listener.name"); v != "" {
			l.found(f.at("control.plane.listener.name"), v, "No action is needed. The config is removed when the broker enters KRaft mode, and a revert restores it. The listener remains but is unused.")
		}
	}
}
