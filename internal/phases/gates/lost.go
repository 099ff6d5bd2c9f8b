package gates

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Gone says that a broker is down as far as anybody can see, so that a person
// may accept it as lost: no registry holds it for alive, and its process is
// known not to run or its machine gives no answer. why is what was seen, or why
// it cannot be said.
func Gone(s facts.Snapshot, n cluster.Node) (gone bool, why string) {
	if why := aliveBy(s, n); why != "" {
		return false, why
	}
	running := s.Running[n.ID]
	up, known := running.Get()
	switch {
	case known && up:
		return false, fmt.Sprintf("%s is not registered as live, but its process is running: stop it first", n.Name())
	case known:
		return true, fmt.Sprintf("%s is not running and not registered as live", n.Name())
	default:
		return true, fmt.Sprintf("%s is not registered as live, and its process state is unknown: %s", n.Name(), sanitize.Cause(running.Cause()))
	}
}

// Down needs two signals: the broker is not registered as live, and it has no process or does not respond.
// A broker in a crash loop has a process most of the time.
func Down(s facts.Snapshot, id int32) bool {
	running, known := s.Running[id].Get()
	return known && (!running || !s.API[id].Known()) && aliveBy(s, cluster.Node{ID: id}) == ""
}

// aliveBy says what holds a broker for alive, or what cannot be told; empty when
// nothing does. It asks the registries and not the brokers: those in ZooKeeper
// mode go on naming a dead one in their Metadata answers while a KRaft
// controller leads (seen for minutes on 3.9.2). Where no metadata log is known
// the brokers' word is asked for as well.
func aliveBy(s facts.Snapshot, n cluster.Node) (why string) {
	regs, ok := s.Registered.Get()
	switch {
	case !ok:
		return "whether " + n.Name() + " is in /brokers/ids is unknown: " + sanitize.Cause(s.Registered.Cause())
	case slices.ContainsFunc(regs, func(r facts.Registration) bool { return r.ID == n.ID }):
		return n.Name() + " is in /brokers/ids, so its session is alive"
	}
	if lg, ok := s.Log.Get(); ok {
		if reg, there := lg.Image.Brokers[n.ID]; there && !reg.Fenced {
			return n.Name() + " is registered in the metadata log and not fenced"
		}
		return ""
	}
	md, ok := s.Metadata.Get()
	switch {
	case !ok:
		return "whether the cluster counts " + n.Name() + " as live is unknown: " + sanitize.Cause(s.Metadata.Cause())
	case slices.ContainsFunc(md.Brokers, func(b facts.MetadataBroker) bool { return b.ID == n.ID }):
		return n.Name() + " is a live broker"
	}
	return ""
}

// OnBroker lists the partitions with a replica on a broker, sorted.
func OnBroker(md facts.Metadata, id int32) []string {
	var out []string
	for _, p := range md.Partitions {
		if slices.Contains(p.Replicas, id) {
			out = append(out, partitionName(p.Topic, p.Partition))
		}
	}
	slices.Sort(out)
	return out
}

// stillAssigned fails for a lost broker that partitions still name. Kafka copies
// nothing until every broker that an assignment names has registered.
func (l *look) stillAssigned() {
	if len(l.v.Settings.Inventory.Lost) == 0 {
		return
	}
	md, ok := use(l, "assignments", l.v.Snapshot.Metadata)
	if !ok {
		return
	}
	for _, n := range l.v.Settings.Inventory.Lost {
		if on := OnBroker(md, n.ID); len(on) > 0 {
			l.bad("", "%s is lost, but %s still assigned to it (%s), so the metadata migration would wait for it indefinitely; reassign them to live brokers first", n.Name(), humanize.Count(len(on), "partition is", "partitions are"), listed(on, ", "))
		}
	}
}

// LostUnregistered holds finalize back while a lost broker is registered as ZooKeeper broker.
const LostUnregistered = "lost-unregistered"

var lostUnregisteredGate = safety(LostUnregistered, "MIG177", "No lost broker is registered as a ZooKeeper broker.",
	"A lost broker is still registered.", judgeLostUnregistered)

func judgeLostUnregistered(l *look) {
	l.todo = advice{finalizedTooEarly,
		"Unregister it (bin/kafka-cluster.sh unregister --id N), or bring it back and restart it in KRaft mode."}
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !ok {
		return
	}
	for _, n := range l.v.Settings.Inventory.Lost {
		if reg, there := lg.Image.Brokers[n.ID]; there && reg.MigratingZK {
			l.bad("", "the lost %s is still registered as a ZooKeeper broker", n.Name())
		}
	}
	l.pass("no lost broker is registered as a ZooKeeper broker; %s accepted as lost", humanize.Count(len(l.v.Settings.Inventory.Lost), "is", "are"))
}
