package planner

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/zksync"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
)

// estimate sets a step's expected time, and warns of what that time means or rests on.
func (b *Builder) estimate(s *plan.Step) {
	switch s.Expected = expected(*s, b.In.Took); {
	case s.Kind == plan.Copy:
		b.estimateMigration(s)
	case s.Kind == plan.DrillStep:
		b.estimateDrill(s)
	case b.restartsBrokers(*s):
		b.estimateRestart(s)
	}
}

func warn(s *plan.Step, format string, args ...any) {
	s.Warnings = append(slices.Clip(s.Warnings), fmt.Sprintf(format, args...))
}

func (b *Builder) estimateMigration(s *plan.Step) {
	cost, known := zksync.CostOf(b.In.Snapshot)
	if gap := cost.WithoutController().Round(time.Second); !known {
		warn(s, "The time without a controller is unknown, because the metadata could not be counted. It can be minutes on a large cluster.")
	} else if gap >= zksync.Noticeable {
		s.Expected, s.StallSeconds = new(gap.Seconds()), gap.Seconds()
		warn(s, "The brokers have no controller for about %s (%s). Running clients continue, and metadata changes time out. "+
			"If a broker fails in that time, all clients of the partitions with a replica on it wait until the end.", humanize.Span(gap), cost.Basis())
	}
}

func (b *Builder) estimateDrill(s *plan.Step) {
	cost, _ := zksync.CostOf(b.In.Snapshot)
	pause := cost.Sync().Round(time.Second)
	if b.In.Plan.To == cluster.Load {
		pause = cost.FailoverInLoad()
		s.StallSeconds = pause.Seconds()
		warn(s, "%s", DescribeLoadDrill(b.In.Migration, b.In.Snapshot))
	} else if pause >= zksync.Noticeable {
		warn(s, "Dual write pauses for about %s, while the new active controller syncs all metadata to ZooKeeper.", humanize.Span(pause))
	}
	if pause >= zksync.Noticeable && len(b.In.Took[s.Kind]) == 0 {
		s.Expected = new(*s.Expected + pause.Seconds())
	}
}

// DescribeLoadDrill states the cost of a failover while the brokers are in migration mode.
func DescribeLoadDrill(m config.Migration, snap facts.Snapshot) string {
	cost, known := zksync.CostOf(snap)
	if !known {
		return "The brokers have no controller until the next one has synced all metadata to ZooKeeper. That time is unknown, because the metadata could not be counted."
	}
	gap := cost.FailoverInLoad().Round(time.Second)
	text := fmt.Sprintf("The brokers have no controller for about %s, until the next one has synced all metadata to ZooKeeper. Running clients continue unless a broker fails in that time.", humanize.Span(gap))
	if gap >= m.Drill.MaxUnavailable {
		text += fmt.Sprintf(" The drill is likely to fail, because drill.max_unavailable is %s: raise it first.", m.Drill.MaxUnavailable)
	}
	return text
}

func (b *Builder) estimateRestart(s *plan.Step) {
	first := !slices.ContainsFunc(b.Steps, b.restartsBrokers)
	if len(b.In.Took[s.Kind]) == 0 {
		s.Expected = nil
		if restart := b.In.RestartTime(); restart > 0 {
			s.Expected = new((restart + b.warmUp() + b.pollDelay()).Seconds())
		}
	}
	if b.describeAcksOne(s); !first {
		return
	}
	if delay := restartorder.StopDelay(*s, b.In.Snapshot); delay > 0 {
		s.StallSeconds = delay.Seconds()
		warn(s, "At each stop in this rolling restart, every partition with a replica on the broker can be unavailable for about %s, or longer in a batch. "+
			"Kafka writes each topic to ZooKeeper before it tells the ZooKeeper-mode brokers of the new leaders.", humanize.Span(delay))
	}
}

// pollDelay returns the extra time that a batch takes in a large cluster, where polls are further
// apart than poll_interval. A batch needs one poll to begin and good_polls polls to end.
func (b *Builder) pollDelay() time.Duration {
	g := b.In.Migration.Gates
	partitions, _ := b.In.Snapshot.Partitions().Get()
	return time.Duration(g.GoodPolls+1) * max(g.PollGap(len(partitions))-g.PollInterval, 0)
}

func (b *Builder) restartsBrokers(s plan.Step) bool {
	if s.Kind != plan.Roll || len(s.Batch) == 0 {
		return false
	}
	n, _ := b.In.Migration.Node(s.Batch[0])
	return n.Role == cluster.Broker
}
