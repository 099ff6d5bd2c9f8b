package lab_test

import (
	"context"
	"slices"
	"strconv"
	"syscall"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// faultTarget is the kind of process that a fault hits.
type faultTarget string

const (
	brokers          faultTarget = "broker"
	controllers      faultTarget = "controller"
	zooKeeperServers faultTarget = "ZooKeeper server"
	theService       faultTarget = "service"
	openBatch        faultTarget = "batch"
)

func (target faultTarget) nodes(c *lab.Cluster) []string {
	switch target {
	case brokers:
		return nodeNames(c.BrokerIDs())
	case controllers:
		return nodeNames(c.ControllerIDs())
	case zooKeeperServers:
		return c.ZooKeeperNames()
	default:
		return []string{""}
	}
}

type fault struct {
	verb    string
	target  faultTarget
	longest time.Duration // it lasts at least a third of this
	inject  func(k *campaign, node string, s status.Status) (heal func())
}

func (f fault) String() string { return f.verb + " " + string(f.target) }

// fits leaves controllers alone once the revert is about to stop them permanently: an
// operator must not start them again.
func (f fault) fits(s status.Status) bool {
	switch f.target {
	case controllers:
		return !s.Plan.Revert || s.Step.Kind == plan.Roll && s.Step.Mode == cluster.ZKMigrating
	case openBatch:
		return s.Step.Kind == plan.Roll
	default:
		return true
	}
}

func allFaults() []fault {
	const short, long = 6 * time.Second, 24 * time.Second // a long fault can outlast every session
	faults := []fault{
		{"kill", theService, short, (*campaign).killService},
		{"terminate", theService, short, (*campaign).terminateService},
		{"freeze", theService, long, (*campaign).freezeService},
		{"partition", theService, long, (*campaign).isolateService},
		{"manually stop", brokers, long, (*campaign).stopManually},
		{"manually start", openBatch, short, (*campaign).startManually},
	}
	for _, target := range []faultTarget{brokers, controllers, zooKeeperServers} {
		faults = append(faults,
			fault{"kill", target, long, (*campaign).crashNode},
			fault{"freeze", target, long, (*campaign).freezeNode},
			fault{"partition", target, long, (*campaign).isolateNode})
	}
	return faults
}

func (k *campaign) killService(string, status.Status) func() {
	k.kill()
	return k.start
}

func (k *campaign) terminateService(string, status.Status) func() {
	k.signal(syscall.SIGTERM)
	if code := k.awaitExit(2 * time.Minute); code != 0 {
		k.t.Errorf("the service exited %d after SIGTERM, want 0", code)
	}
	return k.start
}

func (k *campaign) freezeService(string, status.Status) func() {
	k.signal(syscall.SIGSTOP)
	return func() { k.signal(syscall.SIGCONT) }
}

// isolateService cuts the service off from ZooKeeper and Kafka. Its node commands still work.
func (k *campaign) isolateService(string, status.Status) func() {
	pid := k.serve.Process.Pid
	return k.network.apply(linkRule{pid: func() int { return pid }})
}

func (k *campaign) crashNode(node string, _ status.Status) func() {
	k.killNode(node)
	return func() { k.restore(node) }
}

func (k *campaign) stopManually(node string, _ status.Status) func() {
	if err := k.c.Stop(k.t.Context(), node); err != nil {
		k.t.Fatal(err)
	}
	return func() { k.restore(node) }
}

// startManually starts the step's broker, which migrator may be restarting at that moment.
func (k *campaign) startManually(_ string, s status.Status) func() {
	k.startsAll(s.Step.Batch)
	return func() {}
}

func (k *campaign) restore(node string) {
	if slices.Contains(brokers.nodes(k.c), node) {
		id, _ := strconv.Atoi(node) // a broker's name is its ID
		k.awaitSessionExpiry(int32(id))
	}
	if err := k.c.Start(k.t.Context(), node); err != nil {
		k.t.Fatal(err)
	}
}

// freezeNode ignores a node that is not running: migrator may be restarting it, and a
// drill may kill it while it is frozen.
func (k *campaign) freezeNode(node string, _ status.Status) func() {
	signal := func(send func(context.Context, string) error) {
		ctx := k.t.Context()
		if send(ctx, node) == nil {
			return
		}
		running, err := k.c.Running(ctx, node)
		if running { // it may have been started since the first attempt
			err = send(ctx, node)
		}
		if err != nil {
			k.t.Error(err)
		}
	}
	signal(k.c.Pause)
	return func() { signal(k.c.Resume) }
}

func (k *campaign) isolateNode(node string, _ status.Status) func() {
	heal := k.network.isolate(node)
	k.history.setIsolated(node)
	return func() {
		k.history.setIsolated("")
		heal()
	}
}

// operatorCommand is given right before a fault, and undone after it.
type operatorCommand struct {
	name string
	give func(k *campaign) (undo func())
}

func operatorCommands() []operatorCommand {
	commands := []operatorCommand{
		{"pause", (*campaign).pausePlan},
		{"pause", (*campaign).pausePlan},
		{"reload", func(k *campaign) func() { k.signal(syscall.SIGHUP); return func() {} }},
		{"lose the next stop command", func(k *campaign) func() { k.stops.loseNext(); return func() {} }},
	}
	for _, verb := range []string{"resume", "migration drill", "migration withdraw", "retry"} { // mostly untimely
		commands = append(commands, operatorCommand{verb, func(k *campaign) func() { k.command(verb); return func() {} }})
	}
	return commands
}

// pausePlan keeps the pause beyond the fault, so that passing gates cannot hide a violation.
func (k *campaign) pausePlan() func() {
	if k.command("pause") != 0 {
		return func() {}
	}
	end := k.history.beginPause()
	if exit := k.command("migration drill"); exit != 3 {
		k.t.Errorf("drill exited %d during a pause, want 3", exit)
	}
	return func() {
		k.until("the pause takes effect", 2*time.Minute, func() bool {
			s := k.observe()
			k.repair(s)
			return s.RunStatus != status.Executing && s.RunStatus != status.Reverting && s.RunStatus != status.Blocked
		})
		k.polls(8)
		end()
		if exit := k.command("resume"); exit != 0 && k.status().RunStatus == status.Paused {
			k.t.Fatalf("resume exited %d", exit)
		}
	}
}
