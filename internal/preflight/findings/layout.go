package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/slashpath"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/quorum"
)

var crowdedHost = row{Row{Code: "MIG371", Severity: Warn, Title: "A majority of the controllers run on one host.",
	Why: "Losing that host stops the controller quorum.", Reference: "KIP-595"}, checkCrowdedHost}

// checkCrowdedHost: a host that holds a majority takes the quorum with it.
func checkCrowdedHost(l *look) {
	if !l.oneMachine() {
		l.crowded("host", func(n cluster.Node) string { return strings.ToLower(n.Host) })
	}
}

var crowdedRack = row{Row{Code: "MIG372", Severity: Warn, Title: "A majority of the controllers are in one rack.",
	Why: "Losing that rack stops the controller quorum, and a recovery may lose the latest metadata changes.", Reference: "KIP-595"}, checkCrowdedRack}

// checkCrowdedRack speaks only where the cluster has racks to spread over.
func checkCrowdedRack(l *look) {
	racks := map[string]bool{}
	for _, n := range l.s.Migration.Nodes {
		if n.Rack != "" {
			racks[n.Rack] = true
		}
	}
	if len(racks) > 1 {
		l.crowded("rack", func(n cluster.Node) string { return n.Rack })
	}
}

func (l *look) crowded(what string, place func(cluster.Node) string) {
	controllers := l.s.Migration.Inventory().Controllers
	at := map[string][]string{}
	for _, n := range controllers {
		if p := place(n); p != "" {
			at[p] = append(at[p], fmt.Sprint(n.ID))
		}
	}
	for p, ids := range at {
		if len(controllers) > 1 && quorum.Losing(len(ids), len(controllers)) != quorum.GoesOn {
			l.found(what+" "+p, fmt.Sprintf("controllers %s of %d", strings.Join(ids, ", "), len(controllers)),
				"Spread the controllers so that no "+what+" has a majority. With only two sites, losing one of them requires a quorum recovery. "+cmdline.For(l.s.Migration.Name, "migrator quorum plan").Code()+" shows the effect of each failure and suggests better layouts.")
		}
	}
}

var otherRacks = row{Row{Code: "MIG373", Severity: Warn, Start: true, Title: "A broker's registered rack differs from migrations.yaml.",
	Why: "Kafka spreads replicas by the registered rack, so a batch based on the wrong rack can stop two replicas of a partition at once.", Reference: "KIP-36"}, checkOtherRacks}

// checkOtherRacks compares what brokers registered with the inventory, from which
// batches are made.
func checkOtherRacks(l *look) {
	list, ok := need(l, "/brokers/ids", l.s.Snapshot.Registered, readableZooKeeper)
	for _, r := range list {
		n, known := l.s.Migration.Node(r.ID)
		if ok && known && n.Rack != "" && n.Rack != r.Rack {
			l.found(n.Name(), fmt.Sprintf("the rack is %q in migrations.yaml, but the broker is registered with %q", n.Rack, r.Rack), "Correct migrations.yaml. You do not need to change broker.rack for the migration.")
		}
	}
}

var sharedFolders = row{Row{Code: "MIG354", Severity: Block, Kind: gates.Safety, Title: "A controller's log directory overlaps with a broker's.",
	Why: "Formatting and reverting empty or move the directory, and a broker treats everything in its log directory as partitions.", Reference: "Kafka 3.9 documentation, metadata.log.dir"}, checkSharedFolders}

// checkSharedFolders: format and the ways back empty or move a controller's folder.
func checkSharedFolders(l *look) {
	for _, n := range l.controllerNodes() {
		for _, b := range l.brokerNodes() {
			if b.Host != n.Host {
				continue
			}
			dirs, ok := l.s.Snapshot.Meta[b.ID].Get()
			if !ok {
				l.behind(foldersUnknown)
			}
			for _, d := range dirs {
				if i := slices.IndexFunc(n.LogDirs, func(dir string) bool { return slashpath.Within(dir, d.Dir) || slashpath.Within(d.Dir, dir) }); i >= 0 {
					l.found(n.Name()+" "+n.LogDirs[i], "it is the same as, or inside, the directory "+d.Dir+" of "+b.Name(), "Give the controller its own directory.")
				}
			}
		}
	}
}

var twoWaysToSayFolders = row{Row{Code: "MIG351", Severity: Warn, Title: "A broker sets both log.dir and log.dirs.",
	Why: "Kafka ignores log.dir, which can mislead readers about where the data is stored.", Reference: "Kafka 3.9 documentation, log.dirs"}, checkTwoWaysToSayFolders}

func checkTwoWaysToSayFolders(l *look) {
	for _, f := range l.brokerFiles() {
		if a, b := f.value("log.dirs"), f.value("log.dir"); a != "" && b != "" && a != b {
			l.found(f.at("log.dir"), "log.dir="+b+" is ignored because of log.dirs="+a, "Check that the directory contains nothing that you need, then remove log.dir.")
		}
	}
}

var foldersTwice = row{Row{Code: "MIG352", Severity: Block, Kind: gates.Availability, Title: "A log directory is listed twice.",
	Why: "The broker does not start with this config.", Reference: "Kafka 3.9 LogManager"}, checkFoldersTwice}

func checkFoldersTwice(l *look) {
	for _, f := range l.brokerFiles() {
		seen := map[string]bool{}
		for _, dir := range f.list("log.dirs") {
			dir = strings.TrimRight(dir, "/")
			if seen[dir] {
				l.found(f.at("log.dirs"), dir+" is listed twice", "List it only once. The broker does not start otherwise.")
			}
			seen[dir] = true
		}
	}
}

var severalFolders = row{Row{Code: "MIG353", Severity: Info, Title: "Some brokers have multiple log directories (JBOD).",
	Why: "During a migration, one failed log directory stops the whole broker.", Reference: "KAFKA-16431"}, checkSeveralFolders}

// checkSeveralFolders is for the plan of whoever reads it: nothing is wrong.
func checkSeveralFolders(l *look) {
	for _, f := range l.brokerFiles() {
		if dirs := f.list("log.dirs"); len(dirs) > 1 {
			l.found(f.at("log.dirs"), fmt.Sprintf("%d log directories", len(dirs)), "Check the health of the disks first, because one failed disk stops the whole broker during the migration.")
		}
	}
}

var controlledShutdownOff = row{Row{Code: "MIG359", Severity: Warn, Title: "Controlled shutdown is disabled.",
	Why: "Each restart leaves partitions without a leader until the broker's session expires.", Reference: "Kafka 3.9 documentation, controlled.shutdown.enable"}, checkControlledShutdownOff}

func checkControlledShutdownOff(l *look) {
	for _, f := range l.brokerFiles() {
		if strings.EqualFold(f.value("controlled.shutdown.enable"), "false") {
			l.found(f.at("controlled.shutdown.enable"), "controlled.shutdown.enable=false", "Enable it before the migration, or expect partitions to be offline for several seconds at each restart.")
		}
	}
}
