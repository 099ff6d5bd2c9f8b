package findings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/gates"
)

var unqueriedBrokers = row{Row{Code: "MIG210", Severity: Block, Kind: gates.Safety, Root: true, Title: "migrator cannot query the brokers.",
	Why: "Most checks and gates need the brokers' metadata.", Reference: "migrations.yaml, kafka"}, checkUnqueriedBrokers}

func checkUnqueriedBrokers(l *look) {
	if l.s.Snapshot.Metadata.Known() {
		return
	}
	if l.lacksSCRAMUser() {
		l.found("kafka.sasl in migrations.yaml", "the SCRAM user "+l.s.Migration.Kafka.SASL.User+" does not exist", l.grantCommand())
		return
	}
	need(l, "the brokers' metadata", l.s.Snapshot.Metadata, l.brokersRemedy())
}

// brokersRemedy is for brokers that cannot be queried, although no user is known to be missing.
func (l *look) brokersRemedy() string {
	remedy := Remedy("MIG210")
	if login := l.s.Migration.Kafka.SASL; hasSCRAMPassword(login) {
		remedy += " If the brokers reject the login, the user " + sanitize.Line(login.User) + " has another password, which migrator never replaces: " +
			"use that password, or choose a new kafka.sasl.user and run " + cmdline.For(l.s.Migration.Name, "migrator grant").Code() + "."
	}
	return cmp.Or(l.protocolMismatch(), remedy)
}

// protocolMismatch is the remedy if the brokers cannot be queried because their listener
// uses another security protocol; otherwise it is empty.
func (l *look) protocolMismatch() string {
	if l.s.Snapshot.Metadata.Known() {
		return ""
	}
	address, protocol := l.registeredProtocol()
	if protocol == "" || protocol == l.s.Migration.Kafka.Protocol() {
		return ""
	}
	return fmt.Sprintf("The listener at %s uses %s, but migrator connects with %s. In migrations.yaml, set kafka.client_properties to the file that you use with Kafka's tools, or set kafka.tls and kafka.sasl to match the listener.",
		sanitize.Line(address), sanitize.Line(protocol), l.s.Migration.Kafka.Protocol())
}

// registeredProtocol finds a bootstrap address among the registered endpoints, and returns
// its security protocol. It compares ports, because a host has many names.
func (l *look) registeredProtocol() (address, protocol string) {
	tree, _ := l.s.Tree.Get()
	for _, n := range l.s.Migration.Nodes {
		var registration struct {
			Endpoints []string          `json:"endpoints"`
			Protocols map[string]string `json:"listener_security_protocol_map"`
		}
		z, ok := tree.Get(fmt.Sprintf("/brokers/ids/%d", n.ID))
		if !ok || json.Unmarshal(z.Data, &registration) != nil {
			continue
		}
		for _, endpoint := range registration.Endpoints {
			name, _, _ := strings.Cut(endpoint, "://")
			for _, bootstrap := range l.s.Migration.Kafka.Bootstrap {
				if colon := strings.LastIndex(bootstrap, ":"); colon >= 0 && strings.HasSuffix(endpoint, bootstrap[colon:]) {
					return bootstrap, registration.Protocols[name]
				}
			}
		}
	}
	return "", ""
}

// RootCause is the code of the first root finding that blocks, if any.
func RootCause(list []Finding) string {
	if i := slices.IndexFunc(list, func(f Finding) bool { return f.Root && f.Blocks() }); i >= 0 {
		return list[i].Code
	}
	return ""
}

// behindRoot attributes unknown findings to the root cause. They stay unknown, so they
// still block, but they are not reported one by one.
func behindRoot(list []Finding) []Finding {
	root := RootCause(list)
	for i, f := range list {
		if f.Verdict == Unknown && !f.Root {
			list[i].Behind = root
		}
	}
	return list
}
