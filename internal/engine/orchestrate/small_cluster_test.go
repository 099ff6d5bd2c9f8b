package orchestrate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// smallCluster restarts slowly enough for every condition to outlast its delay.
func smallCluster(brokers int) simcluster.Options {
	o := simcluster.Options{Seed: 1, Brokers: brokers, Restart: 35 * time.Second, Topics: []simcluster.Topic{{Name: "single", Partitions: 2, Replicas: 1, MinISR: 1}}}
	if brokers == 2 {
		o.Topics = append(o.Topics, simcluster.Topic{Name: "loose", Partitions: 2, Replicas: 2, MinISR: 1}, simcluster.Topic{Name: "strict", Partitions: 2, Replicas: 2, MinISR: 2})
	}
	return o
}

func brokerStopped(s status.Status) bool {
	return s.Step != nil && s.Step.Kind == plan.Roll && s.Step.StoppedNode()
}

func TestSmallCluster_AnnouncedDowntimeIsPlanned(t *testing.T) {
	upgraded := smallCluster(1)
	upgraded.From = "3.7.2" // its plans create the canary's topic themselves
	for name, o := range map[string]simcluster.Options{"one broker": smallCluster(1), "two brokers": smallCluster(2), "one broker with upgrades": upgraded} {
		t.Run(name, func(t *testing.T) {
			simulate(t, o, func(h *fixture) {
				announced := false
				reach := func(goal func(status.Status) bool) {
					h.reachQuietly(func(s status.Status) bool {
						if s.Story.Problem != "" && s.Story.Problem != status.MetadataSync {
							t.Fatalf("a problem is shown: %+v", s.Story)
						}
						announced = announced || strings.Contains(s.Story.Why, "planned downtime")
						return goal(s)
					})
				}
				reach(isOffered("dual-write"))
				h.revert(cluster.Initial)
				reach(hasRunStatus(status.Finished))
				pack := packOf(t, h.c, h.store)
				if !announced || len(pack.Incidents) > 0 {
					t.Errorf("shown as planned: %t; incidents: %+v", announced, pack.Incidents)
				}
				if now := h.m.Status(); o.Brokers == 1 {
					pack.Observe(h.m.Series(), now.Partitions, now.Canary, time.Now())
					pack.Canary.OffsetCommits = 1 // the simulated canary has no probes
					reportSays(t, pack, "good", "during the planned restart of the only broker")
				}
			})
		})
	}
}

func TestSmallCluster_FailedStartIsAnOutageThatARevertEnds(t *testing.T) {
	for _, brokers := range []int{1, 2} {
		for _, name := range []string{"load", "hybrid"} {
			t.Run(fmt.Sprint(brokers, " in ", name), func(t *testing.T) {
				simulate(t, smallCluster(brokers), func(h *fixture) {
					steps := h.reach(isOffered(name)).Plan.Steps
					first := steps[slices.IndexFunc(steps, func(s status.StepView) bool { return len(s.Batch) > 0 })].Batch[0]
					h.c.DieAfterStart(first, 1, time.Second, "invalid config")
					h.approve("ann", time.Time{})
					s := h.expect("an outage", status.Status.Critical)
					if text := fmt.Sprintf("%+v", s.Problems); strings.Contains(text, "ACL") || brokers == 1 && strings.Contains(text, "other broker") {
						t.Errorf("the advice does not fit: %s", text)
					}
					h.revert(cluster.Initial)
					h.expect("a healthy cluster on ZooKeeper", func(s status.Status) bool { return isOffered("initial")(s) && !s.Critical() })
				}, withConfig(blocksOnExit))
			})
		}
	}
}

func TestSmallCluster_SecondBrokerFailsDuringPlannedDowntime(t *testing.T) {
	o := smallCluster(2)
	o.Restart, o.Topics = time.Minute, o.Topics[2:]
	simulate(t, o, func(h *fixture) {
		h.reach(isOffered("hybrid"))
		restarting := h.reach(brokerStopped).Step.Batch[0]
		h.c.Crash(3-restarting, true)
		h.expect("an outage that includes the announced partitions", func(s status.Status) bool {
			return s.Blocked == nil && slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool {
				return c.ID == status.PartitionsOffline && strings.Contains(c.Cause, "strict-0")
			})
		})
	})
}

func TestSmallCluster_ServiceRestartsDuringPlannedDowntime(t *testing.T) {
	simulate(t, smallCluster(1), func(h *fixture) {
		h.reach(brokerStopped)
		time.Sleep(5 * time.Second)
		h.restart()
		h.reachQuietly(isOffered("hybrid"))
	})
}

func TestFinalize_OfferStatesWhatBecomesPermanent(t *testing.T) {
	simulate(t, smallCluster(1), func(h *fixture) {
		warnings := strings.Join(h.reach(isOffered("finalize")).Plan.Steps[0].Warnings, "\n")
		if !strings.Contains(warnings, "kafka-storage.sh format") || !strings.Contains(warnings, "10,000 partitions") {
			t.Errorf("the warnings are %q", warnings)
		}
	})
}
