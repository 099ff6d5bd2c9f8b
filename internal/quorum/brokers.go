package quorum

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// BrokerState describes how a broker relates to the leader.
type BrokerState string

// Broker states. A broker that is stopped, or that runs in ZooKeeper mode, has none.
const (
	Follows     BrokerState = "follows"
	NotFetching BrokerState = "not-fetching"
	NotApplying BrokerState = "not-applying"
	Fenced      BrokerState = "fenced"
)

// Broker is a running KRaft broker.
type Broker struct {
	ID    int32       `json:"id"`
	State BrokerState `json:"state"`
}

// BrokerSample is the result of one poll of the brokers.
type BrokerSample struct {
	ClusterID string
	// Applied is the metadata end offset of each KRaft broker that answered.
	Applied map[int32]int64
	// Offline are fenced brokers whose absence leaves a partition without a leader.
	Offline []int32
	// Silent are KRaft brokers whose process exists, and that did not answer.
	Silent []int32
	// Leader is the leader's answer, taken after those of the brokers.
	Leader facts.Quorum
}

// Fetches reports whether the leader has recently served a node, as an observer or as a voter.
func Fetches(leader facts.Quorum, id int32) bool {
	return slices.ContainsFunc(slices.Concat(leader.Voters, leader.Observers), func(r facts.Replica) bool {
		// Lag is left out: a broker that catches up does follow.
		r.LogEndOffset = max(r.LogEndOffset, leader.HighWatermark)
		return r.ID == id && gates.HealthyVoter(facts.LeaderView{ID: leader.Leader, Quorum: leader}, r)
	})
}

// Brokers classifies the running brokers. committed is a high watermark from before the
// sample, and first is the earliest sample, against which a slow broker shows its progress.
func (s BrokerSample) Brokers(committed int64, first BrokerSample) []Broker {
	states := map[int32]BrokerState{}
	for _, id := range s.Silent {
		if states[id] = Follows; !Fetches(s.Leader, id) {
			states[id] = NotFetching
		}
	}
	for id, applied := range s.Applied {
		switch was, asked := first.Applied[id]; {
		case !Fetches(s.Leader, id):
			states[id] = NotFetching
		case applied < committed && (!asked || applied <= was):
			states[id] = NotApplying
		default:
			states[id] = Follows
		}
	}
	for _, id := range s.Offline {
		if Fetches(s.Leader, id) { // otherwise it is simply stopped
			states[id] = Fenced
		}
	}
	out := []Broker{}
	for id, state := range states {
		out = append(out, Broker{id, state})
	}
	slices.SortFunc(out, func(a, b Broker) int { return int(a.ID) - int(b.ID) })
	return out
}

// Ahead is a broker that has applied more than the leader has committed.
func (s BrokerSample) Ahead() (id int32, found bool) {
	for other, applied := range s.Applied {
		if s.Leader.HasHighWatermark && applied > s.Leader.HighWatermark && (!found || other < id) {
			id, found = other, true
		}
	}
	return id, found
}

// Straying are the brokers that do not follow the leader.
func Straying(brokers []Broker) []Broker {
	return slices.DeleteFunc(slices.Clone(brokers), func(b Broker) bool { return b.State == Follows })
}

// describeBrokers names the brokers in each bad state, such as "brokers 1, 2 are running but fenced".
func describeBrokers(brokers []Broker) string {
	const most = 10
	var parts []string
	for _, state := range []struct {
		state BrokerState
		text  string
	}{{NotFetching, "not fetching from the leader"}, {NotApplying, "not applying new metadata records"}, {Fenced, "running but fenced"}} {
		var ids []string
		for _, b := range brokers {
			if b.State == state.state {
				ids = append(ids, fmt.Sprint(b.ID))
			}
		}
		switch n := len(ids); {
		case n == 1:
			parts = append(parts, "broker "+ids[0]+" is "+state.text)
		case n > most:
			parts = append(parts, fmt.Sprintf("brokers %s and %d more are %s", strings.Join(ids[:most], ", "), n-most, state.text))
		case n > 1:
			parts = append(parts, "brokers "+strings.Join(ids, ", ")+" are "+state.text)
		}
	}
	return strings.Join(parts, ", and ")
}

// HostProblem explains why other nodes cannot use a host that a voter advertises. It checks only
// the host string.
func HostProblem(host string, multiHost bool) string {
	switch {
	case host == "":
		return "has no host"
	case strings.Trim(host, "[]0.:") == "":
		return "is a wildcard address"
	case multiHost && (configgen.Loopback(host) || host == "0:0:0:0:0:0:0:1"):
		return "is a loopback address"
	}
	return ""
}
