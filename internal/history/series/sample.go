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

// Input is what a sample is taken of: what the loop knew as it published.
type Input struct {
	Snapshot    *facts.Snapshot
	Controllers []cluster.Node
	State       record.State
	Clock       phases.Clock
	Judgement   gates.Judgement
	Memory      gates.Memory
	Client      bool      // our own client runs
	Before      time.Time // when its figures of the last sample were read
	Now         time.Time
}

// Limits are the values above which the migration holds or a drill has failed.
func Limits(maxUnavailable time.Duration) Values {
	return Values{Write: ms(gates.WriteLimit(maxUnavailable)), MetadataWrite: ms(maxUnavailable), Behind: gates.DualWriteLagLimit}
}

// Take reads the figures of one look. Marks are those from since on.
func Take(l Input, since time.Time) Sample {
	out := Sample{At: l.Now, Plan: PlanOf(l.State), Values: Values{}, Marks: Marks(l.State, since)}
	if c, ok := l.Snapshot.CanaryStats.Get(); ok && l.Client {
		out.Values[Write] = ms(facts.LongestWait(c.Waits, c.Stall, l.Before))
		out.Values[MetadataWrite] = ms(facts.LongestWait(c.MetadataWaits, c.MetadataStall, l.Before))
	}
	if behind, ok := zooKeeperBehind(l); ok {
		out.Values[Behind] = float64(behind)
	}
	if partitions, ok := l.Snapshot.Partitions().Get(); ok {
		short, offline := 0, 0
		for i := range partitions {
			if len(partitions[i].ISR) < len(partitions[i].Replicas) {
				short++
			}
			if !partitions[i].HasLeader {
				offline++
			}
		}
		out.Values[OutOfSync], out.Values[Offline] = float64(short), float64(offline)
	}
	if stands, known := l.Clock.Stands(l.State, l.Now); known {
		out.Values[SoakStopped] = 0
		if stands {
			out.Values[SoakStopped] = 1
		}
	}
	switch parity, _ := l.Judgement.Verdict(gates.Parity); parity.Result {
	case gates.Pass:
		out.Values[Differences] = 0
	case gates.Fail:
		out.Values[Differences] = float64(l.Memory.Differing())
	case gates.Unknown: // one that was seen once may be on its way to the other store
	}
	return out
}

// zooKeeperBehind is known only while Kafka writes to both: afterwards /migration
// stays as it is for ever.
func zooKeeperBehind(l Input) (int64, bool) {
	log, okLog := l.Snapshot.Log.Get()
	z, okZ := l.Snapshot.Migration.Get()
	leader, ok := l.Snapshot.Leader(l.Controllers).Get()
	if !okLog || !okZ || !ok || log.Image.State != cluster.StateMigration {
		return 0, false
	}
	return z.Behind(leader.HighWatermark)
}

// Marks are the restarts and drills that were journalled at a moment or later.
func Marks(s record.State, since time.Time) []Mark {
	var out []Mark
	for id, at := range s.Restarts {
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

// ms has one decimal: more is noise.
func ms(d time.Duration) float64 { return math.Round(float64(d.Microseconds())/100) / 10 }

// PlanOf names the running plan; it is empty between plans.
func PlanOf(s record.State) string {
	if s.Run == nil {
		return ""
	}
	return s.Run.Plan.Called()
}
