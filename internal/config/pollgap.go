package config

import "time"

// A Metadata response costs its broker up to 2 µs for each partition. Taking turns among
// the brokers would allow more polls, but a gate would then pass on whichever has the oldest cache.
const pollGapPerPartition = 80 * time.Microsecond

// PollGap is the shortest time between two polls of a cluster. Facts stay young enough for the gates.
func (g Gates) PollGap(partitions int) time.Duration {
	return min(time.Duration(partitions)*pollGapPerPartition, g.MaxFactAge*3/5)
}
