package startcheck

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"migrator/internal/kafka/facts"
)

// binding is a port that the JVM opens before Kafka starts.
type binding struct {
	host, port, setting string
	kind                string // of facts.MetricsEndpoint; empty if collectors do not connect to it first
}

var (
	// agentAddress is the argument of the Prometheus JMX exporter, or the address of the debugger.
	agentAddress = regexp.MustCompile(`^(?:-javaagent:[^=]+=|-(?:agentlib:|Xrun)jdwp.*\baddress=)(?:([\w.*-]+|\[.+\]):)??(\d+)(?:[:,]|$)`)
	// jolokiaOption is specific to one agent, because port= is a remote port for others.
	jolokiaOption = regexp.MustCompile(`[=,](port|host)=([^,]+)`)
)

// bindings lists the ports in JVM options. jmxPort is the value of JMX_PORT for Kafka's start script.
func bindings(options []string, jmxPort string) []binding {
	const jmx = "-Dcom.sun.management.jmxremote."
	var out []binding
	values := map[string]string{}
	for _, option := range options {
		name, value, _ := strings.Cut(option, "=")
		values[name] = value
		connects := strings.Contains(name, "jdwp") && !strings.Contains(option, "server=y")
		if m := agentAddress.FindStringSubmatch(option); m != nil && !connects {
			b := binding{host: m[1], port: m[2], setting: name}
			if strings.HasPrefix(name, "-javaagent:") {
				b.kind = facts.JMXExporter
			}
			out = append(out, b)
		} else if strings.HasPrefix(name, "-javaagent:") && strings.Contains(name, "jolokia") {
			agent := map[string]string{"host": "127.0.0.1"}
			for _, m := range jolokiaOption.FindAllStringSubmatch(option, -1) {
				agent[m[1]] = m[2]
			}
			out = append(out, binding{agent["host"], agent["port"], name, facts.Jolokia})
		}
	}
	host := values[jmx+"host"]
	if port := values[jmx+"port"]; port != "" {
		setting := jmx + "port"
		if port == jmxPort {
			setting = "JMX_PORT"
		}
		out = append(out, binding{host, port, setting, facts.RemoteJMX}, binding{host, values[jmx+"rmi.port"], jmx + "rmi.port", ""})
	}
	return out
}

// MetricsEndpoints lists the ports on which JVM options offer metrics.
func MetricsEndpoints(options []string) []facts.MetricsEndpoint {
	var out []facts.MetricsEndpoint
	for _, b := range bindings(options, "") {
		if port, err := strconv.ParseUint(b.port, 10, 16); err == nil && port > 0 && b.kind != "" {
			out = append(out, facts.MetricsEndpoint{Kind: b.kind, Port: int(port)})
		}
	}
	return out
}

// ParseListener reads a local address of /proc/net/tcp or tcp6 on a little-endian host.
func ParseListener(text string) (netip.AddrPort, bool) {
	host, portText, _ := strings.Cut(text, ":")
	raw, errHost := hex.DecodeString(host)
	port, errPort := strconv.ParseUint(portText, 16, 16)
	for i := 0; i+4 <= len(raw); i += 4 {
		binary.BigEndian.PutUint32(raw[i:], binary.LittleEndian.Uint32(raw[i:]))
	}
	address, ok := netip.AddrFromSlice(raw)
	return netip.AddrPortFrom(address.Unmap(), uint16(port)), ok && errHost == nil && errPort == nil
}

func (t *unitTrial) evaluateBinding(b binding) {
	const inUse = "port %s (for %s) is already in use on its host"
	address, err := netip.ParseAddr(cmp.Or(strings.Trim(b.host, "[]*"), "::"))
	for _, l := range t.listeners {
		switch {
		case strconv.Itoa(int(l.Port())) != b.port:
		case l.Addr().IsUnspecified() || address.IsUnspecified() || address == l.Addr():
			t.faultUnless(t.unlessOverridden(), inUse, b.port, b.setting)
		case err != nil:
			t.faultUnless(b.host+" differs from "+l.Addr().String(), inUse, b.port, b.setting)
		}
	}
}
