package gates

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

const (
	// lackGrace is how long a change may take to reach a broker.
	lackGrace   = 10 * time.Second
	probeMaxAge = 30 * time.Second
)

// Impairment is an outcome that a responding broker does not have, whatever the cause.
type Impairment struct {
	Broker int32
	Kind   facts.LackKind
	Text   string
	// Brief is set while the broker may only be waiting for a change.
	Brief bool
	Lacks []facts.Lack
}

// Impairments checks the brokers that respond. The others are down, which is another problem.
func Impairments(snap *facts.Snapshot, inv cluster.Inventory) (out []Impairment) {
	leader, hasLeader := snap.Leader(inv.Controllers).Get()
	observers := byID(leader.Observers)
	registered, listed := snap.Registered.Get()
	inZooKeeper := map[int32]bool{}
	for _, r := range registered {
		inZooKeeper[r.ID] = true
	}
	log, _ := snap.Log.Get()
	holder, _ := snap.Holder.Get()
	brokerControls := listed && holder.Present && !holder.KRaft() && !snap.Ended()
	for _, n := range inv.Brokers {
		responds := snap.API[n.ID].Known()
		observer, fetches := observers[n.ID]
		registration, known := log.Image.Brokers[n.ID]
		var cutOff string
		switch {
		case !responds:
			continue
		case brokerControls && !inZooKeeper[n.ID]:
			cutOff = "is not registered in ZooKeeper"
		case brokerControls || !log.Rules():
		case !known:
			cutOff = "is not registered with the active controller"
		case registration.Fenced:
			cutOff = "is fenced, because the active controller gets no heartbeat from it"
		case hasLeader && (!fetches || silent(leader, observer) > fetchSilence): // a new controller fences nobody before its first heartbeat
			cutOff = "does not fetch the metadata log from the active controller"
		}
		if cutOff != "" { // this explains any lack
			out = append(out, Impairment{Broker: n.ID, Kind: facts.LacksController, Text: n.Name() + " " + cutOff})
		} else {
			out = append(out, impairmentsOfProbe(n, snap.Probes[n.ID])...)
		}
	}
	return out
}

func impairmentsOfProbe(n cluster.Node, f facts.Fact[facts.Probe]) (out []Impairment) {
	probe, _ := f.Get()
	if len(probe.Lacks) == 0 {
		return nil
	}
	for _, check := range []struct {
		kind facts.LackKind
		text string
	}{
		{facts.LacksController, "%s does not know that the controller is %s"},
		{facts.LacksLogin, "%s has no SCRAM credential for %s"},
		{facts.LacksMetadata, "%s does not have the current state of topic %s"},
		{facts.LacksACL, "%s has missed the creation or deletion of the ACL of %s"},
	} {
		all := slices.DeleteFunc(slices.Clone(probe.Lacks), func(lack facts.Lack) bool { return lack.Kind != check.kind })
		lasting := slices.DeleteFunc(slices.Clone(all), func(lack facts.Lack) bool { return f.Begun().Sub(lack.Since) < lackGrace })
		i := Impairment{Broker: n.ID, Kind: check.kind, Lacks: lasting, Brief: len(lasting) == 0}
		if i.Brief {
			i.Lacks = all
		}
		var names []string
		for _, lack := range i.Lacks {
			names = append(names, sanitize.Line(lack.Name))
		}
		if len(names) > 0 {
			i.Text = fmt.Sprintf(check.text, n.Name(), listed(slices.Compact(names), ", "))
			out = append(out, i)
		}
	}
	return out
}

// KeepLeaders adds to the partitions that an election leaves alone those whose preferred leader is
// impaired, or lacks their remote log metadata. A missing login counts at once, because a broker that has just
// started shows it for the first time. A partition that would lose records with acks=1 moves at its leader's protected stop.
func KeepLeaders(except []string, snap *facts.Snapshot, inv cluster.Inventory) []string {
	unfit := map[int32]bool{}
	for _, i := range Impairments(snap, inv) {
		if !i.Brief || i.Kind == facts.LacksLogin {
			unfit[i.Broker] = true
		}
	}
	except = slices.Clone(except)
	partitions, _ := snap.Partitions().Get()
	for _, p := range partitions {
		if !hasNonPreferredLeader(p) {
			continue
		}
		if preferred := p.Replicas[0]; unfit[preferred] || snap.LacksRemoteLog(p, preferred) || snap.LosesOnMove(p, preferred) {
			except = append(except, partitionName(p.Topic, p.Partition))
		}
	}
	return except
}

// LoginsRemedy is the advice for a broker that lacks credentials. restart is set if nothing must precede its restart.
func LoginsRemedy(snap *facts.Snapshot, i Impairment) (action string, restart bool) {
	action = fmt.Sprintf("Restart broker %d. If it still lacks the credentials, stop it, delete its directory __cluster_metadata-0, and start it.", i.Broker)
	if len(ScramAtRisk(*snap)) == 0 {
		return action, true
	}
	return "Unless the users migrator-guard-* appear, first create each deleted credential again with a random password. " + action, false
}
