package facts

import "slices"

// ISRWithout returns the in-sync replicas that remain while the brokers for which
// down reports true are stopped.
func (p Partition) ISRWithout(down func(broker int32) bool) []int32 {
	return slices.DeleteFunc(slices.Clone(p.ISR), down)
}

// SurvivesRestart reports whether the partition, with a full ISR, still accepts
// acks=all writes while one of its replicas is stopped.
func (p Partition) SurvivesRestart(minISR int) bool { return len(p.Replicas) > max(minISR, 1) }
