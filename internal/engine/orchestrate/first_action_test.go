package orchestrate_test

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// whereToLook has the faults that no command repairs. The operator finds such a fault only if the
// first action points to it.
var whereToLook = map[string]string{
	"broker lags":           `replica fetcher.*--node 3`,
	"no broker catches up":  `replica fetcher`,
	"host unreachable":      `host.* broker 3`,
	"controller crashes":    `quorum status`,
	"quorum lost":           `quorum status`,
	"leaders fail":          `quorum status|exception`,
	"one ZooKeeper down":    `Bring zk3`,
	"ZooKeeper down":        `Restore the ZooKeeper ensemble`,
	"configs hidden":        `permissions|DescribeConfigs`,
	"dies at start":         `[Ff]ix the cause`,
	"all brokers crash":     `[Ff]ix the cause`, // of the one in the step
	"does not stop":         `server log`,
	"loses a config":        `kafka-configs.sh`,
	"drops dynamic configs": `kafka-configs.sh`,
	"writes lost":           `migration compare`,
}

// A fact is missing or stale because of migrator's own access.
const ownAccess = `migrator's (own )?connection|quorum status`

func TestSurfaces_TheFirstActionRestoresHealth(t *testing.T) {
	skipLong(t)
	w := checkpointOf(t, "hybrid", simcluster.Options{Seed: 1})
	faults := []string{"two brokers crash", "file endangered"}
	if isNightly() {
		faults = slices.Sorted(maps.Keys(momentFaults()))
	}
	for _, fault := range faults {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			w.forkUnaudited(t, func(f *fixture) {
				armingModes()["running"](f)
				momentFaults()[fault](f.c, 3)
				for range 40 {
					time.Sleep(30 * time.Second)
					s := f.m.Status()
					if isOffered("dual-write")(s) && len(s.OpenProblems()) == 0 && f.c.BrokersServeIn(cluster.KRaft) {
						return
					}
					if len(s.Actions()) > 0 {
						f.followFirstAction(s, fault)
					}
				}
				f.t.Errorf("not healthy: %s", banner(f.m.Status()))
			})
		})
	}
}

func (f *fixture) followFirstAction(s status.Status, fault string) {
	first := s.Actions()[0]
	place, physical := whereToLook[fault]
	if strings.HasSuffix(fault, " facts") {
		place, physical = ownAccess, true
	}
	if physical && regexp.MustCompile(place).MatchString(first.Action) {
		repairAll(f.c)
		for _, id := range []int32{1, 2, 3} {
			f.c.DropDynamic(id, cluster.KRaft, 0)
		}
		if fault == "loses a config" {
			f.c.SetDynamic("min.insync.replicas", "2")
			return
		}
	}
	if strings.Contains(first.Action, "`migrator retry") {
		f.give(orchestrate.Retry)
	}
	if first.Command == nil {
		return
	}
	argv := strings.Fields(first.Command.CLI)
	id, _ := strconv.ParseInt(argv[len(argv)-1], 10, 32)
	switch first.Command.Verb {
	case "copy":
		if argv[1] == "start" {
			f.c.Repair(int32(id))
		}
	case "file":
		f.c.PutBack(int32(id), path.Base(s.Nodes[slices.IndexFunc(s.Nodes, func(n status.Node) bool { return n.ID == int32(id) })].Restore))
	case "node-restart":
		f.node("restart", int32(id))
	case "node-accept":
		f.nodes("accept", "")
	case "accept":
		f.override(argv[slices.Index(argv, "--gate")+1])
	case "compare": // it prints this remedy
		f.node("restart", activeController(f.c))
	case "advance":
		f.approve("ann", time.Time{})
	}
}

func TestSurfaces_EditedLogDirsAreNoEmptyDisk(t *testing.T) {
	checkpointOf(t, "hybrid", simcluster.Options{Seed: 1}).forkUnaudited(t, func(f *fixture) {
		f.c.EditLine(3, "log.dirs=/other")
		momentFaults()["two brokers crash"](f.c, 3)
		time.Sleep(45 * time.Second)
		s := f.m.Status()
		if !strings.Contains(s.Story.ToDo, "Restore the file of broker 3") || strings.Contains(s.Story.ToDo, "node replace") {
			f.t.Error(banner(s))
		}
		f.t.Log(banner(s))
	})
}
