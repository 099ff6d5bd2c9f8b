package survey

import (
	"fmt"
	"regexp"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

var endpointPattern = regexp.MustCompile(`://([A-Za-z0-9.-]*):([1-9]\d{0,4})\b`)

// normalizeProperties masks the node-specific values that do not affect Kafka's validation:
// hostnames, port numbers, paths and the ID. One validation then covers all equivalent files. It
// preserves whether two ports are equal, the number of directories, and whether a host is 0.0.0.0
// or empty.
func normalizeProperties(n config.Node, file []byte) string {
	ports := map[string]int{}
	text := endpointPattern.ReplaceAllStringFunc(string(file), func(match string) string {
		m := endpointPattern.FindStringSubmatch(match)
		host, port := m[1], m[2]
		if host != "" && host != "0.0.0.0" {
			host = "host"
		}
		if _, seen := ports[port]; !seen {
			ports[port] = len(ports)
		}
		return fmt.Sprintf("://%s:port%d", host, ports[port])
	})
	// Keep a broker ID that may exceed reserved.broker.max.id.
	maskID := n.Role == cluster.Controller || n.ID <= 1000 && !strings.Contains(text, "reserved.broker.max.id")
	var out strings.Builder
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		switch {
		case value == "":
		case key == "broker.rack", strings.HasSuffix(key, ".location"):
			value = "text"
		case key == "log.dir", key == "log.dirs", key == "metadata.log.dir":
			value = fmt.Sprint(strings.Count(value, ","), " more folders")
		case (key == "broker.id" || key == "node.id") && value == fmt.Sprint(n.ID) && maskID:
			value = "its id"
		}
		out.WriteString(key + "=" + value + "\n")
	}
	return out.String()
}
