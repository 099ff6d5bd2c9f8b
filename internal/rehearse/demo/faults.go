package demo

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"migrator/internal/engine/status"
	kafka "migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
	"migrator/web"
)

// fault is a button of the panel. inject reports what it did, or why it cannot.
type fault struct {
	id, label string
	inject    injector
}

const (
	faultBadStart = "fail-start"
	faultRejected = "reject-change"
	faultQuorum   = "lose-quorum"
	repair        = "repair"

	untilRepaired = 365 * 24 * time.Hour
)

func faults() []fault {
	return []fault{
		{"crash-broker", "Crash a broker", onBroker("Broker %d has crashed.", func(sim *simcluster.Cluster, id int32) { sim.Crash(id, true) })},
		{"lag-broker", "Make a broker lag", onBroker("Broker %d cannot keep up with its leaders.", func(sim *simcluster.Cluster, id int32) { sim.Lag(id, true) })},
		{"isolate-broker", "Cut off a host", onBroker("migrator cannot reach the host of broker %d.", func(sim *simcluster.Cluster, id int32) {
			sim.Hide(simcluster.Unreachable, id, false, untilRepaired)
		})},
		{"tune-file", "Make a harmless edit", onBroker("num.io.threads was added to the properties file of broker %d.", func(sim *simcluster.Cluster, id int32) {
			sim.EditLine(id, "num.io.threads=16")
		})},
		{"edit-file", "Make a dangerous edit", onBroker("zookeeper.set.acl was added to the properties file of broker %d.", func(sim *simcluster.Cluster, id int32) {
			sim.EditLine(id, "zookeeper.set.acl=false")
		})},
		{"stop-application", "Stop an application", stopApplication},
		{faultBadStart, "Fail the next start", onNextRestart("The next broker that restarts finds its disk full.", func(sim *simcluster.Cluster, id int32) {
			sim.DieAfterStart(id, math.MaxInt, time.Second, "java.io.IOException: No space left on device")
		})},
		{faultRejected, "Reject the next change", onNextRestart("The next broker that restarts exits with its new configuration.", (*simcluster.Cluster).RejectChanges)},
		{"hang-stop", "Hang the next shutdown", onNextRestart("The next broker that stops hangs in its shutdown.", func(sim *simcluster.Cluster, id int32) {
			sim.SlowStop(id, untilRepaired)
		})},
		{"crash-controller", "Crash the active controller", crashControllers(1)},
		{faultQuorum, "Lose the quorum", crashControllers(2)},
		{"stop-zookeeper", "Stop ZooKeeper", func(sim *simcluster.Cluster, _ status.Status) (string, error) {
			sim.ZooKeeper(1)
			return "Two of three ZooKeeper servers have stopped.", nil
		}},
		{"diverge", "Lose a dual write", diverge},
	}
}

type injector = func(*simcluster.Cluster, status.Status) (string, error)

// onBroker picks a healthy broker that no step is restarting, so that each click adds one.
func onBroker(report string, do func(*simcluster.Cluster, int32)) injector {
	return func(sim *simcluster.Cluster, s status.Status) (string, error) {
		for _, n := range slices.Backward(s.Nodes) {
			healthy := n.Mode != nil && sim.Serves(n.ID) && (n.ISRFull == nil || *n.ISRFull)
			if n.Role == kafka.Broker && healthy && !n.Idle && n.Restore == "" {
				do(sim, n.ID)
				return fmt.Sprintf(report, n.ID), nil
			}
		}
		return "", errors.New("no healthy broker is left")
	}
}

func onNextRestart(report string, do func(*simcluster.Cluster, int32)) injector {
	return func(sim *simcluster.Cluster, _ status.Status) (string, error) {
		brokers, _ := sim.NodeIDs()
		for _, id := range brokers {
			do(sim, id)
		}
		return report, nil
	}
}

// crashControllers begins with the active one.
func crashControllers(count int) injector {
	return func(sim *simcluster.Cluster, _ status.Status) (string, error) {
		_, running := sim.NodeIDs()
		running = slices.DeleteFunc(running, func(id int32) bool { return !sim.Serves(id) })
		if len(running) == 0 {
			return "", errors.New("no controller is running; the plan initial starts them")
		}
		log, _ := sim.Quorum().Log.Get()
		if i := slices.Index(running, log.Leader); i > 0 {
			running[0], running[i] = running[i], running[0]
		}
		running = running[:min(count, len(running))]
		for _, id := range running {
			sim.Crash(id, true)
		}
		if len(running) == 1 {
			return fmt.Sprintf("Controller %d has crashed.", running[0]), nil
		}
		return fmt.Sprintf("Controllers %d and %d have crashed.", running[0], running[1]), nil
	}
}

func stopApplication(sim *simcluster.Cluster, s status.Status) (string, error) {
	if s.Applications == nil || s.Applications.Groups == 0 || len(s.BrokersIn(kafka.ZK)) > 0 {
		return "", errors.New("this fault needs a completed plan load, and a minute in which migrator learns which applications are steady")
	}
	sim.HangApplication(1)
	return "The group billing has stopped. migrator reports that after a minute without commits.", nil
}

func diverge(sim *simcluster.Cluster, _ status.Status) (string, error) {
	if sim.End().State != kafka.StateMigration {
		return "", errors.New("dual write runs only from the end of load until finalize")
	}
	sim.LoseWrites()
	sim.CreateTopic(simcluster.Topic{Name: "refunds", Partitions: 1, Replicas: 3, MinISR: 2}, nil)
	return "Metadata changes, such as the new topic refunds, do not reach ZooKeeper.", nil
}

// Panel lists the faults that can be injected into a cluster, and those that were.
func (d *Demo) Panel(name string) web.FaultPanel {
	c := d.cluster(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	out := web.FaultPanel{Injected: slices.Clone(c.injected), Repair: repair}
	for _, f := range faults() {
		out.Faults = append(out.Faults, web.Fault{ID: f.id, Label: f.label})
	}
	return out
}

// Inject injects a fault of the panel, or repairs all.
func (d *Demo) Inject(name, id string) error { return d.cluster(name).inject(id) }

func (c *cluster) inject(id string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if id == repair {
		c.sim.Heal()
		c.sim.StartApplication()
		c.setFindings(nil)
		c.injected = nil
		return nil
	}
	all := faults()
	i := slices.IndexFunc(all, func(f fault) bool { return f.id == id })
	if i < 0 {
		return fmt.Errorf("there is no fault %.40q", id)
	}
	report, err := all[i].inject(c.sim, c.machine.Status())
	if err == nil && !slices.Contains(c.injected, report) {
		c.injected = append(c.injected, report)
	}
	return err
}
