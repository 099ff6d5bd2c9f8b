package draft

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/configgen"
)

// ControllerUnit is a systemd unit for the controllers, made after the brokers' own;
// ok is false where none is needed, or nobody saw the brokers'.
func ControllerUnit(c Cluster) (file, text string, ok bool) {
	seats := c.placements()
	i := slices.IndexFunc(c.Brokers, func(b Broker) bool { return b.Node != nil && b.Node.Unit.Text != "" })
	if _, stands := c.standing(seats); stands || i < 0 {
		return "", "", false
	}
	like, _ := c.controllerLike(seats)
	broker := *c.Brokers[i].Node
	file = strings.ReplaceAll(like.Unit.Name, "@{id}", "@") + ".service"
	perNode := func(text string) string { return strings.ReplaceAll(text, "{id}", "%i") }
	theirs, its := perNode(typical(c.Brokers).Typed), perNode(like.Properties)
	var names []string
	for _, pair := range [][2]string{{theirs, its}, {broker.Typed, its}, {path.Base(theirs), path.Base(its)}} {
		if len(pair[0]) > 1 { // an empty text is everywhere
			names = append(names, pair[:]...)
		}
	}
	u := unitMaker{
		file: strings.NewReplacer(names...),
		logs: perNode(dirOf(like.Logs)), brokerLogs: dirOf(broker.Logs),
		beside: slices.ContainsFunc(c.Brokers, func(b Broker) bool {
			return slices.ContainsFunc(seats, func(s placement) bool { return s.host == b.Host })
		}),
	}
	head := "# /etc/systemd/system/" + file + ": the controllers' unit, made by migrator init after the brokers'\n" +
		"# " + broker.Unit.Name + ". Put it on each controller's machine, with Kafka's software and its user there, then:\n" +
		"# systemctl daemon-reload. migrator starts it, and enables it so that it comes back after a reboot.\n"
	return file, head + u.make(broker.Unit.Text), true
}

// unitMaker turns a broker's unit into a controller's.
type unitMaker struct {
	file             *strings.Replacer // the broker's properties file by the controller's
	logs, brokerLogs string
	beside           bool // a broker runs on the same machine
}

// monitored is what opens a port that a broker on the machine has already, of which a
// JVM dies at its start.
var monitored = regexp.MustCompile(`"?\bJMX_PORT=\d+"?|-javaagent:[^ "']+|-Dcom\.sun\.management\.jmxremote\.port=\d+`)

// logFolderIn is where Kafka's scripts, or its command line, are told the folder of the logs.
var logFolderIn = regexp.MustCompile(`(\bLOG_DIR=|-Dkafka\.logs\.dir=)(/[^ "'\n]+)`)

func (u unitMaker) make(text string) string {
	var out []string
	has := func(key string) bool {
		return slices.ContainsFunc(out, func(l string) bool { return strings.HasPrefix(l, key) })
	}
	for _, line := range logicalLines(text) {
		if kept, ok := u.line(line); ok {
			out = append(out, kept)
		}
	}
	var own []string
	if !has("TimeoutStopSec=") {
		own = append(own, "TimeoutStopSec=5min")
	}
	if u.logs != "" && !logFolderIn.MatchString(strings.Join(out, "\n")) {
		own = append(own, "Environment=LOG_DIR="+u.logs)
	}
	if name, ok := strings.CutPrefix(u.logs, "/var/log/"); ok && !has("LogsDirectory=") {
		own = append(own, "LogsDirectory="+name) // made for the unit's user at its start
	}
	own = append(own, "# No ExecStop: systemd ends the unit's own process, Kafka's script every Kafka of the machine.")
	if i := slices.Index(out, "[Service]"); i >= 0 {
		out = slices.Insert(out, i+1, own...)
	}
	return strings.TrimSpace(strings.Join(out, "\n")) + "\n"
}

// logicalLines keeps a command that goes on over several lines in one piece, and drops
// the names of files that systemctl cat puts between them.
func logicalLines(text string) []string {
	var out []string
	open := false
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n \t")
		switch {
		case open:
			out[len(out)-1] += "\n" + line
		case strings.HasPrefix(line, "#"), strings.HasPrefix(line, ";"), line == "" && len(out) > 0 && out[len(out)-1] == "":
			continue
		default:
			out = append(out, line)
		}
		open = strings.HasSuffix(line, `\`)
	}
	return out
}

// heap is what a JVM is given; a controller needs 1 GiB at most clusters.
var heap = regexp.MustCompile(`-Xm([sx])(?:\d{2,}[gG]|[2-9][gG]|\d{5,}[mM]|[2-9]\d{3}[mM]|1[1-9]\d{2}[mM])\b`)

// line is what becomes of one; ok is false where a controller must not have it.
func (u unitMaker) line(line string) (kept string, ok bool) {
	key, value, assigns := strings.Cut(line, "=")
	switch key {
	case "Description":
		return "Description=Apache Kafka controller", true
	case "ExecStop", "ExecStopPost", "Alias", "PIDFile", "LogsDirectory":
		return "", false
	case "After", "Wants", "Requires", "BindsTo", "PartOf", "Requisite":
		// A controller outlives ZooKeeper.
		words := slices.DeleteFunc(strings.Fields(value), func(w string) bool { return strings.Contains(strings.ToLower(w), "zookeeper") })
		if len(words) == 0 {
			return "", false
		}
		return key + "=" + strings.Join(words, " "), true
	}
	if !assigns {
		return line, true
	}
	if u.beside && monitored.MatchString(line) {
		line = strings.TrimSpace(monitored.ReplaceAllString(line, ""))
		if line == "Environment=" || line == `Environment=""` {
			return "", false // an empty one would take back all others
		}
	}
	if key == "EnvironmentFile" {
		return "# " + Check + " what this file says of LOG_DIR, KAFKA_HEAP_OPTS or JMX_PORT is the broker's, and wins over this unit.\n" + line, true
	}
	line = heap.ReplaceAllString(u.file.Replace(line), "-Xm${1}1g")
	if u.logs != "" {
		if u.brokerLogs != "" { // such as that of garbage collections
			line = strings.ReplaceAll(line, u.brokerLogs+"/", u.logs+"/")
		}
		line = logFolderIn.ReplaceAllString(line, "${1}"+u.logs)
	}
	if covered := configgen.RedactText(line); covered != line {
		return "# " + Mark[2:] + " a secret of the brokers' unit was left out\n" + covered, true
	}
	return line, true
}
