package series

import (
	"cmp"
	"math"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Input is the source of a sample: the state of the control loop when it published its status.
type Input struct {
	Snapshot    *facts.Snapshot
	Controllers []cluster.Node
	State       record.State
	Clock       phases.Clock
	Judgement   gates.Judgement
	Memory      gates.Memory
	Client      bool      // the canary is running
	Before      time.Time // when the canary statistics for the previous sample were read
	Now         time.Time
}

// Limits returns the thresholds above which the migration is blocked or a drill fails.
func Limits(maxUnavailable time.Duration) Values {
	return Values{Write: toMillis(gates.WriteLimit(maxUnavailable)), MetadataWrite: toMillis(maxUnavailable), Behind: gates.DualWriteLagLimit}
}

// Take computes the sample for one poll. It includes the marks at or after since.
func Take(in Input, since time.Time) Sample {
	out := Sample{At: in.Now, Plan: PlanOf(in.State), Values: Values{}, Marks: Marks(in.State, since)}
	if c, ok := in.Snapshot.CanaryStats.Get(); ok && in.Client {
		out.Values[Write] = toMillis(facts.LongestWait(c.Waits, c.Stall, in.Before))
		out.Values[MetadataWrite] = toMillis(facts.LongestWait(c.MetadataWaits, c.MetadataStall, in.Before))
	}
	if behind, ok := in.Snapshot.DualWriteLag(in.Controllers); ok {
		out.Values[Behind] = float64(behind)
	}
	if partitions, ok := in.Snapshot.Partitions().Get(); ok {
		underReplicated, offline := 0, 0
		for i := range partitions {
			if len(partitions[i].ISR) < len(partitions[i].Replicas) {
				underReplicated++
			}
			if !partitions[i].HasLeader {
				offline++
			}
		}
		out.Values[OutOfSync], out.Values[Offline] = float64(underReplicated), float64(offline)
	}
	if paused, known := in.Clock.Stands(in.State, in.Now); known {
		out.Values[SoakStopped] = 0
		if paused {
			out.Values[SoakStopped] = 1
		}
	}
	switch parity, _ := in.Judgement.Verdict(gates.Parity); parity.Result {
	case gates.Pass:
		out.Values[Differences] = 0
	case gates.Fail:
		out.Values[Differences] = float64(in.Memory.Differing())
	case gates.Unknown: // a difference seen only once may be a write that is still propagating
	}
	return out
}

// Marks returns the restarts and drills that were journaled at or after since.
func Marks(s record.State, since time.Time) []Mark {
	var out []Mark
	for id, at := range s.Nodes.Restarts() {
		if !at.Before(since) {
			out = append(out, Mark{At: at, Kind: Restart, Node: &id})
		}
	}
	slices.SortFunc(out, func(a, b Mark) int { return cmp.Compare(*a.Node, *b.Node) })
	for _, d := range s.Drills {
		if !d.At.Before(since) {
			out = append(out, Mark{At: d.At, Kind: Drill, Node: &d.Node})
		}
	}
	return out
}

// toMillis converts d to milliseconds with one decimal place. More precision would be noise.
func toMillis(d time.Duration) float64 { return math.Round(float64(d.Microseconds())/100) / 10 }

// PlanOf names the running plan; it is empty between plans.
func PlanOf(s record.State) string {
	if s.Run == nil {
		return ""
	}
	return s.Run.Plan.Called()
}
