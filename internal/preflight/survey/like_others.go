package survey

import (
	"fmt"
	"regexp"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

var endpoint = regexp.MustCompile(`://([A-Za-z0-9.-]*):([1-9]\d{0,4})\b`)

// comparableFile is a file without what tells a node from the others and decides
// nothing for Kafka: names of hosts, numbers of ports, paths, the id. One reading then
// speaks for all nodes with the same. What Kafka compares stays: whether two ports are
// the same, how many folders there are, whether a host is 0.0.0.0 or none.
func comparableFile(n config.Node, file []byte) string {
	ports := map[string]int{}
	text := endpoint.ReplaceAllStringFunc(string(file), func(at string) string {
		m := endpoint.FindStringSubmatch(at)
		host, port := m[1], m[2]
		if host != "" && host != "0.0.0.0" {
			host = "host"
		}
		if _, seen := ports[port]; !seen {
			ports[port] = len(ports)
		}
		return fmt.Sprintf("://%s:port%d", host, ports[port])
	})
	// A broker's id has an upper limit, which only a few reach (reserved.broker.max.id).
	plainID := n.Role == cluster.Controller || n.ID <= 1000 && !strings.Contains(text, "reserved.broker.max.id")
	var out strings.Builder
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		switch {
		case value == "":
		case key == "broker.rack", strings.HasSuffix(key, ".location"):
			value = "text"
		case key == "log.dir", key == "log.dirs", key == "metadata.log.dir":
			value = fmt.Sprint(strings.Count(value, ","), " more folders")
		case (key == "broker.id" || key == "node.id") && value == fmt.Sprint(n.ID) && plainID:
			value = "its id"
		}
		out.WriteString(key + "=" + value + "\n")
	}
	return out.String()
}
