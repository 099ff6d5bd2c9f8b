package draft

// roll proposes adaptive batches where they at least halve a rolling restart. A StatefulSet may
// allow only one stopped pod, so it keeps the default.
func (c Cluster) roll(line func(string, ...any)) {
	if c.Pods != nil || c.AdaptiveBatches == 0 || 2*c.AdaptiveBatches > len(c.Brokers) {
		line("    roll: {batch: node, leaders: after-batch}")
		return
	}
	line("    roll: {batch: adaptive}  # %s about %d batches instead of %d; use node to restart one broker at a time", Check, c.AdaptiveBatches, len(c.Brokers))
}
