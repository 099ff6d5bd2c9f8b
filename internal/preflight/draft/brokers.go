package draft

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/release"
)

var brokerKeys = []asked{
	{"access", "how migrator accesses the brokers' hosts", config.Local},
	{"properties", "the properties file that each broker starts with", "/etc/kafka/broker-{id}.properties"},
	{"user", "", ""},
	{"log_dirs", "", ""},
	{"logs", "its server logs, or one command that follows the log, or none", `["/var/log/kafka/broker-{id}/server.log", "/var/log/kafka/broker-{id}/controller.log"]`},
	{commands + "start", "may return early; must be harmless if the broker is running", `[systemctl, start, "kafka@{id}"]`},
	{commands + "stop", "a clean shutdown, which may take five minutes", `[systemctl, stop, "kafka@{id}"]`},
	{commands + "running", "exit code 0 while the process exists, 1 to 4 otherwise", `[systemctl, is-active, --quiet, "kafka@{id}"]`},
}

// common are the entries that stand in broker_defaults. A machine of which nobody
// knows how to reach it keeps the way there open.
func (c Cluster) common() []entry {
	all := typical(c.Brokers).entries()
	if !slices.ContainsFunc(c.Brokers, func(b Broker) bool { return b.Node != nil }) {
		return nil
	}
	return slices.DeleteFunc(all, func(e entry) bool {
		return e.key == "access" && slices.ContainsFunc(c.Brokers, func(b Broker) bool { return b.Node == nil }) && !c.reached()
	})
}

// reached says that somebody told how to get to other machines.
func (c Cluster) reached() bool {
	return slices.ContainsFunc(c.Brokers, func(b Broker) bool { return b.Node != nil && !b.Node.Access.IsLocal() })
}

func brokerDefaults(line func(string, ...any), common []entry) {
	line("    broker_defaults:             # each broker can override any key")
	write(line, "      ", brokerKeys, common)
}

func brokers(line func(string, ...any), list []Broker, common []entry) {
	line("    brokers:")
	for _, b := range list {
		for _, l := range b.Listeners {
			line("      # %s %s at %s", sanitize.Line(l.Name), sanitize.Line(l.Protocol), sanitize.Line(l.Address))
		}
		line("      - id: %d", b.ID)
		if config.ValidHost(b.Host) {
			line("        host: %s", quote(b.Host))
		} else {
			line("        host: %s it is registered as %s, which is not a valid hostname; such as b%d", Mark, quote(b.Host), b.ID)
		}
		if b.Rack != "" {
			line("        rack: %s", quote(b.Rack))
		}
		switch {
		case b.Node != nil:
			write(line, "        ", its(), b.differing(common))
		case len(common) > 0:
			line("        # %s this broker could not be inspected (%s), so the other brokers' values are assumed", Check, sanitize.Line(b.Unseen))
		}
	}
}

// its are the keys that a single broker may have, none of which must be there.
func its() []asked {
	var out []asked
	for _, k := range brokerKeys {
		out = append(out, asked{key: k.key})
	}
	return out
}

// differing are a broker's entries that the common ones do not give it.
func (b Broker) differing(common []entry) []entry {
	return slices.DeleteFunc(b.Node.entries(), func(e entry) bool {
		i := slices.IndexFunc(common, func(c entry) bool { return c.key == e.key })
		return i >= 0 && join(fill(common[i].words, b.ID, b.Host)) == join(e.words)
	})
}

var threeNumbers = regexp.MustCompile(`^\d+\.\d+\.\d+(-ccs|-ce)?$`)

// release is kafka.version, as far as the brokers show it.
func (c Cluster) release(line func(string, ...any)) {
	seen := versions(c.Brokers)
	switch {
	case len(seen) == 1 && threeNumbers.MatchString(seen[0]) && (c.Release == "" || cluster.Series(seen[0]) == cluster.Series(c.Release)):
		line("      version: %s  # from the name of the brokers' JAR", seen[0])
	case len(seen) > 0:
		line("      version: %s the brokers run %s; write the corresponding Apache Kafka version; such as %s", Mark, sanitize.Line(strings.Join(seen, ", ")), patch(c.Release))
	case c.Release == "":
		line("      version: %s the version that every broker runs, as major.minor.patch; such as 3.9.2", Mark)
	default:
		line("      version: %s major.minor.patch; the brokers report %s; such as %s", Mark, sanitize.Line(c.Release), patch(c.Release))
	}
}

// patch is the newest known patch of a minor release.
func patch(minor string) string { return cmp.Or(release.LatestPatch(minor), release.Bridge) }
