package findings

import (
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// NeedsTrialContainer reports whether a node's Compose service is tried now. That is before the
// migration, once the brokers have the image with which they will be migrated.
func (s *Survey) NeedsTrialContainer(n config.Node) bool {
	return n.Composed() && !s.getsNewImage(n) && s.awaitsMigration()
}

func (s *Survey) awaitsMigration() bool {
	return !s.Migration.QuorumOnly && !slices.ContainsFunc(s.Migration.Nodes, func(n config.Node) bool {
		file, _ := s.Snapshot.Files[n.ID].Get()
		return n.Role == cluster.Broker && file.Exists && file.Mode != cluster.ZK
	})
}

func (s *Survey) getsNewImage(n config.Node) bool {
	release, _ := s.Releases[n.ID].Get()
	return s.Migration.Journey() && release != "" && release != cluster.Bridge
}

var failingEntrypoints = row{Row{Code: "MIG379", Severity: Block, Kind: gates.Availability, Start: true, Title: "A node's entrypoint would not start Kafka with the planned configs.",
	Why:       "The node would be stopped, and would then fail to start, start in the wrong mode, or format its volume with another cluster ID.",
	Reference: "kubernetes.md and containers.md in the manual, trial pods and trial containers"}, checkFailingEntrypoints}

func checkFailingEntrypoints(l *look) {
	l.eachSet(func(s Set, seen facts.StatefulSet) {
		switch {
		case s.Nodes[0].Role != cluster.Broker:
		case seen.Unsupported != "":
			l.behind(unsuitableCode)
		default:
			faults, _ := need(l, "the entrypoint of the "+s.where(), l.s.Entrypoints[s.Nodes[0].ID], "Make sure that its first pod is running, and that migrator may create pods, as in deploy/kubernetes/migrator.yaml.")
			for _, fault := range faults {
				l.found(s.where(), fault, l.remedy("MIG379"))
			}
		}
	})
	nodes := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		switch {
		case n.Composed() && l.s.getsNewImage(n) && l.s.Migration.Route == config.Express && l.s.awaitsMigration():
			// This would never become known, and an operator can override only a known fault.
			fault := untriedImage + cmdline.For(l.s.Migration.Name, "migrator gate override --gate preflight-availability --reason TEXT").Code()
			nodes[fault] = append(nodes[fault], n)
		case !l.s.NeedsTrialContainer(n):
		case !l.s.StorageLosses[n.ID].Known():
			l.behind(lostStorageCode)
		default:
			faults, _ := need(l.about(n), "the entrypoint of "+n.Name(), l.s.Entrypoints[n.ID], usableCompose)
			for _, fault := range faults {
				nodes[fault] = append(nodes[fault], n)
			}
		}
	}
	l.foundOnNodes(nodes, l.remedy("MIG379"))
}

const (
	lostStorageCode = "MIG380"
	untriedImage    = "its entrypoint was not tried, because the express route changes the image and the mode in one restart: set route: documented, or rehearse the service and use "
	usableCompose   = "Make sure that `docker compose` works on the node's host for the user in `access`, and that its properties file can be read."
)

var lostStorage = row{Row{Code: lostStorageCode, Severity: Block, Kind: gates.Safety, Title: "A log directory would not survive a new container.",
	Why: "Compose replaces the container when its variables change, and the node would start without its data.", Reference: "Docker documentation, volumes"}, checkLostStorage}

func checkLostStorage(l *look) {
	for _, n := range l.s.Migration.Nodes {
		if !n.Composed() {
			continue
		}
		losses, _ := need(l.about(n), "the volumes of "+n.Name(), l.s.StorageLosses[n.ID], usableCompose)
		for _, loss := range losses {
			l.found(n.Name(), loss, Remedy(lostStorageCode))
		}
	}
}
