package config

import "time"

const (
	// A Metadata response costs its broker up to 2 µs for each partition. Taking turns among
	// the brokers would allow more polls, but a gate would then pass on whichever has the oldest cache.
	pollGapPerPartition = 75 * time.Microsecond
	// maxDerivedFactAge keeps alerts timely on a cluster that is larger than ZooKeeper supports.
	maxDerivedFactAge = time.Minute
	// A broker stays fenced while it applies the topic configs in KRaft mode. Each has taken up to 45 ms.
	startPerTopicConfig = 100 * time.Millisecond
)

// Size is what the defaults of Gates depend on.
type Size struct {
	Partitions   int
	TopicConfigs int // topics with their own configs
}

// For returns the limits for a cluster's size. A configured limit stays as it is.
func (g Gates) For(size Size) Gates {
	if g.DerivesFactAge {
		forPolls := (time.Duration(size.Partitions) * pollGapPerPartition * 5 / 3).Round(time.Second)
		g.MaxFactAge = max(g.MaxFactAge, min(forPolls, maxDerivedFactAge))
	}
	if g.DerivesStepTimeout {
		g.StepTimeout += (time.Duration(size.TopicConfigs) * startPerTopicConfig).Round(time.Minute)
	}
	return g
}

// PollGap is the shortest time between two polls of a cluster. Facts stay young enough for the gates.
func (g Gates) PollGap(partitions int) time.Duration {
	return min(time.Duration(partitions)*pollGapPerPartition, g.For(Size{Partitions: partitions}).MaxFactAge*3/5)
}
