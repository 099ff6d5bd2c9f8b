package findings

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

var overridden = row{Row{Code: "MIG362", Severity: Block, Kind: gates.Availability, Title: "Settings on the command line win over the properties file.",
	Why: "What migrator writes has no effect, and the node comes back in another mode than planned.", Reference: "kafka-server-start.sh --override"}, checkOverridden}

// checkOverridden: a setting on the command line wins over every file we write.
func checkOverridden(l *look) {
	for _, n := range l.s.Migration.Nodes {
		p, _ := l.s.Machines[n.ID].Process.Get()
		for _, key := range p.Overrides {
			l.found(n.Name(), "started with --override "+key, "Move the setting from the unit or start script into "+n.Properties+", and restart the node.")
		}
	}
}

var fromEnvironment = row{Row{Code: "MIG363", Severity: Block, Kind: gates.Availability, Title: "A node's properties file is made from its environment.",
	Why: "The edited file is overwritten at the next start, and the node comes back unchanged.", Reference: "the Kafka images of Bitnami, Confluent and Apache"}, checkFromEnvironment}

// checkFromEnvironment: images make the file anew from variables at each start.
func checkFromEnvironment(l *look) {
	const fix = "Migrate by changing the variables: an edit of this file is gone at the next start. Name such nodes with access: manual, or start Kafka with a file of your own."
	for _, n := range l.s.Migration.Nodes {
		p, _ := l.s.Machines[n.ID].Process.Get()
		if i := slices.IndexFunc(p.Environment, makesSettings); i >= 0 {
			l.found(n.Name(), "its process has the variable "+p.Environment[i], fix)
		}
	}
}

var madeBySomethingElse = row{Row{Code: "MIG366", Severity: Warn, Title: "A properties file is made by something else.",
	Why: "Its next run undoes what was written, and a node that restarts then comes back in the wrong mode.", Reference: "the marks of images, operators and configuration management"}, checkMadeBySomethingElse}

// checkMadeBySomethingElse knows files by their marks; where the process shows it,
// MIG363 says so already.
func checkMadeBySomethingElse(l *look) {
	for _, f := range l.brokerFiles() {
		p, _ := l.s.Machines[f.node.ID].Process.Get()
		g, made := configgen.GeneratedBy(f.node.Properties, f.file.Content)
		if made && !slices.ContainsFunc(p.Environment, makesSettings) {
			l.found(f.at(""), "made by "+g.By+" ("+g.Sign+")", "Keep it from writing the file while the migration runs, or change the settings where they are: "+g.From+".")
		}
	}
}

// makesSettings knows the variables of the Bitnami, Confluent and Apache images.
func makesSettings(name string) bool {
	if strings.HasPrefix(name, "KAFKA_CFG_") {
		return true
	}
	return slices.Contains([]string{"KAFKA_ZOOKEEPER_CONNECT", "KAFKA_BROKER_ID", "KAFKA_NODE_ID", "KAFKA_LISTENERS", "KAFKA_ADVERTISED_LISTENERS", "KAFKA_PROCESS_ROLES"}, name)
}

const fiveMinutes = 5 * 60 * 1000

var shortStops = row{Row{Code: "MIG361", Severity: Warn, Title: "The service manager kills a node that stops slowly.",
	Why: "A killed broker recovers its logs for a long time, and its stop counts as unclean.", Reference: "Kafka 3.9 manual, controlled shutdown"}, checkShortStops}

// checkShortStops: systemd kills what has not stopped in time, 90 s by default, docker
// after 10 s, and a controlled shutdown of a broker may take five minutes.
func checkShortStops(l *look) {
	unseen := map[string][]string{} // nodes by cause: often one for all
	for _, n := range l.s.Migration.Nodes {
		f := l.s.Machines[n.ID].StopLimit
		limit, ok := f.Get()
		switch {
		case !ok && l.unreachable(n):
		case !ok:
			unseen[f.Cause()] = append(unseen[f.Cause()], n.Name())
		case limit != nil && *limit < fiveMinutes:
			l.found(n.Name(), fmt.Sprintf("killed after %g s", float64(*limit)/1000), longerStop(n))
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(unseen)) {
		l.unsure("the stop limit of "+strings.Join(unseen[cause], ", ")+": "+cause, "See for yourself that whatever stops the node waits five minutes before it kills it.")
	}
}

func longerStop(n config.Node) string {
	if m, ok := ManagerOf(n); ok && m.Kind == "docker" {
		return "Give the container its time in commands.stop of migrations.yaml: [" + strings.Join(m.Command("stop", "-t", `"300"`, m.Unit), ", ") + "]"
	}
	return "Set TimeoutStopSec=5min or more in the unit (systemctl edit), then systemctl daemon-reload."
}

// clockTolerance is what a synchronised clock never reaches, in milliseconds;
// reading one through a slow connection costs a second or two.
const clockTolerance = 10_000

var otherClocks = row{Row{Code: "MIG367", Severity: Warn, Title: "A machine's clock is not this one's.",
	Why: "A certificate made here is not valid there yet, or no longer; and nobody can put the log lines of a bad night in order.", Reference: "RFC 5280, validity; Kafka 3.9 log4j.properties"}, checkOtherClocks}

func checkOtherClocks(l *look) {
	unseen := map[string][]string{}
	for _, n := range l.s.Migration.Nodes {
		if n.Access.IsLocal() {
			continue // it is this clock
		}
		f := l.s.Machines[n.ID].ClockAheadMs
		ahead, ok := f.Get()
		switch {
		case !ok && l.unreachable(n):
		case !ok:
			unseen[f.Cause()] = append(unseen[f.Cause()], n.Name())
		case ahead > clockTolerance:
			l.found(n.Name(), fmt.Sprintf("its clock is %s ahead", time.Duration(ahead)*time.Millisecond), setClocks)
		case ahead < -clockTolerance:
			l.found(n.Name(), fmt.Sprintf("its clock is %s behind", -time.Duration(ahead)*time.Millisecond), setClocks)
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(unseen)) {
		l.unsure("the clocks of "+strings.Join(unseen[cause], ", ")+": "+cause, "Compare `date -u` there with `date -u` here.")
	}
}

const setClocks = "Let a time service (chrony, systemd-timesyncd) set the clock, on that machine and on this one."

// What a controller's heap must hold: the metadata image and its successor. The
// figures are rough and on the safe side of Kafka's advice.
const (
	heapBase       = 512 << 20
	heapPerReplica = 8 << 10
	// smallCluster is how many replicas fit into Kafka's default heap of 1 GiB
	// without looking.
	smallCluster = 20000
)

var smallHeaps = row{Row{Code: "MIG365", Severity: Warn, Title: "A controller's heap is small for the number of partitions.",
	Why: "A controller that runs out of memory in the copy takes the migration with it, and so does its successor.", Reference: "Kafka 3.9 manual, KRaft deployment"}, checkSmallHeaps}

func checkSmallHeaps(l *look) {
	md, ok := need(l, "the partitions", l.s.Snapshot.Metadata, "Make a broker answer.")
	replicas := 0
	for _, p := range md.Partitions {
		replicas += len(p.Replicas)
	}
	if !ok || replicas == 0 {
		return
	}
	for _, n := range l.s.Migration.Nodes {
		if n.Role != cluster.Controller {
			continue
		}
		f := l.s.Machines[n.ID].HeapBytes
		heap, known := f.Get()
		wanted := int64(heapBase + replicas*heapPerReplica)
		switch {
		case known && replicas > smallCluster && heap < wanted:
			l.found(n.Name(), fmt.Sprintf("a heap of %d MiB for %d replicas", heap>>20, replicas), fmt.Sprintf("Give the controller at least %d MiB (KAFKA_HEAP_OPTS).", wanted>>20))
		case !known && replicas > smallCluster && !l.unreachable(n):
			l.unsure("the heap of "+n.Name()+": "+f.Cause(), fmt.Sprintf("See that it gets at least %d MiB for %d replicas.", wanted>>20, replicas))
		}
	}
}

// NeededFile is a file that must be on a node.
type NeededFile struct {
	Path string
	For  string
}

// folderOfFile marks the folder of a controller's file, which no write makes.
const folderOfFile = "properties"

// FilesNeeded are the files that must be on a node: the log files that
// migrations.yaml names, and what a controller's settings will name.
func FilesNeeded(s Survey, n config.Node) []NeededFile {
	if n.Role == cluster.Broker {
		return logFiles(n)
	}
	var out []NeededFile
	add := func(key, value string) {
		if strings.HasSuffix(key, ".location") && strings.HasPrefix(value, "/") && !slices.ContainsFunc(out, func(f NeededFile) bool { return f.Path == value }) {
			out = append(out, NeededFile{value, key})
		}
	}
	if !n.Access.IsManual() && n.Properties != "" {
		out = append(out, NeededFile{path.Dir(n.Properties), folderOfFile})
	}
	for _, e := range n.Settings {
		add(e.Key, e.Value)
	}
	l := look{s: &s}
	if first := l.firstBroker(); first.doc != nil {
		ib, _ := configgen.FromBroker(first.file.Content)
		for _, e := range ib.Carried {
			if _, own := setting(n, e.Key); !own {
				add(e.Key, strings.TrimSpace(e.Value))
			}
		}
	}
	return out
}

func logFiles(n config.Node) []NeededFile {
	var out []NeededFile
	for _, path := range n.Logs.Files {
		out = append(out, NeededFile{path, "logs"})
	}
	return out
}

var missingControllerFiles = row{Row{Code: "MIG334", Severity: Block, Kind: gates.Availability, Title: "A file that the controllers' settings name is not on a controller.",
	Why: "The controller does not start.", Reference: "Kafka 3.9 manual, encryption with SSL"}, checkMissingControllerFiles}

func checkMissingControllerFiles(l *look) {
	l.missingFiles(cluster.Controller, "Put it there, readable for the controller.")
}

var missingLogs = row{Row{Code: "MIG364", Severity: Warn, Title: "A log file that migrations.yaml names does not exist, or its log command does not follow.",
	Why: "Steps wait for lines that are written elsewhere, or that nobody reads.", Reference: "Kafka 3.9 log4j.properties"}, checkMissingLogs}

func checkMissingLogs(l *look) {
	l.missingFiles(cluster.Broker, "Name the files that Kafka's log4j.properties really writes (server.log and controller.log), or a command that follows the log.")
	for _, n := range l.s.Migration.Nodes {
		if how, ok := l.s.Machines[n.ID].LogEnds.Get(); ok && how != "" && n.Role == cluster.Broker {
			l.found(n.Name()+" logs", how, "It must run without a password, begin at the end of the log and never end by itself: journalctl needs -f -n 0, and its user the group systemd-journal.")
		}
	}
}

func (l *look) missingFiles(role cluster.Role, fix string) {
	for _, n := range l.s.Migration.Nodes {
		if n.Role != role {
			continue
		}
		for _, f := range FilesNeeded(*l.s, n) {
			there, ok := l.s.Machines[n.ID].Files[f.Path].Get()
			switch {
			case !ok || there:
			case f.For == folderOfFile:
				l.found(n.Name()+" "+f.Path, "the folder is not there, and properties is a file in it", "Make it, for the user that Kafka runs as, such as: install -d -o kafka -g kafka "+f.Path)
			default:
				l.found(n.Name()+" "+f.Path, "is not there, and "+f.For+" names it", fix)
			}
		}
	}
}
