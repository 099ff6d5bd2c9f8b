package findings

import (
	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// eachStart records one finding for each distinct cause that see returns for the start checks.
func (l *look) eachStart(fix string, see func(n config.Node, version string, f facts.Fact[facts.StartCheck]) []string) {
	nodes := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		for version, f := range l.s.Starts[n.ID] {
			for _, seen := range see(n, version, f) {
				seen = "Kafka " + version + ": " + seen
				nodes[seen] = append(nodes[seen], n)
			}
		}
	}
	l.foundOnNodes(nodes, fix)
}

// javaMustWait reports whether the cluster started from a Kafka version that does not support Java
// 17. Its Java version can change only after the `software` plan.
func (l *look) javaMustWait() bool {
	v, _ := cluster.ParseVersion(l.s.Migration.Kafka.Version)
	return !v.AtLeast(3, 1) && !l.s.Snapshot.Ended()
}

var failingStarts = row{Row{Code: "MIG448", Severity: Block, Kind: gates.Availability, Title: "A node would not start with a Kafka version from `software`.",
	Why: "The node would be stopped, and would then fail to start or keep its present version.", Reference: "Kafka 4.0 upgrade notes"}, checkFailingStarts}

func checkFailingStarts(l *look) {
	l.eachStart(Remedy("MIG448"), func(n config.Node, version string, f facts.Fact[facts.StartCheck]) []string {
		const how = "Allow migrator to see the node's process and to run commands as its user, or set verify: false in the `software` entry."
		what := "whether " + n.Name() + " would start with Kafka " + version
		found, _ := need(l.about(n), what, f, how)
		switch {
		case l.s.Snapshot.StartCheckDeferred(n.ID, n.Role):
		case found.NotRun != "":
			l.about(n).unsure(what+": "+found.NotRun, how)
		case found.InImage:
			// This would never become known, and an operator can override only a known fault.
			return append(found.Problems(), "its Java and JARs are in an image, which migrator cannot check: try the image on a staging cluster, and override this finding with "+cmdline.For(l.s.Migration.Name, "migrator gate override --gate preflight-availability --reason TEXT").Code())
		}
		if l.javaMustWait() {
			return found.Faults
		}
		return found.Problems()
	})
}

var laterJava = row{Row{Code: "MIG449", Severity: Warn, Title: "A node needs a newer Java before the plan upgrade.",
	Why: "Kafka 4.x needs Java 17, which Kafka supports only from 3.1 on. Plugins and configs cannot be checked for 4.x until then.", Reference: "KIP-1013"}, checkLaterJava}

func checkLaterJava(l *look) {
	l.eachStart(Remedy("MIG449"), func(_ config.Node, _ string, f facts.Fact[facts.StartCheck]) []string {
		if found, _ := f.Get(); found.OldJava != "" && l.javaMustWait() {
			return []string{found.OldJava}
		}
		return nil
	})
}

var uncheckedStarts = row{Row{Code: "MIG450", Severity: Info, Title: "migrator cannot fully check that a node would start with a new Kafka version.",
	Why: "A wrong Java version or a missing plugin would show only after the node has been stopped.", Reference: "migrations.yaml, software"}, checkUncheckedStarts}

func checkUncheckedStarts(l *look) {
	l.eachStart(Remedy("MIG450"), func(n config.Node, _ string, f facts.Fact[facts.StartCheck]) []string {
		found, _ := f.Get()
		if found.Skipped == "" || l.s.Snapshot.StartCheckDeferred(n.ID, n.Role) {
			return nil
		}
		return []string{found.Skipped}
	})
}
