package simcluster

import (
	"math"
	"time"
)

// LifelikeCanary gives the canary varying produce waits, transactions and offset commits. Without
// it, every wait lasts one tick, which is simpler to assert on.
func (c *Cluster) LifelikeCanary() {
	defer c.hold()()
	c.client.lifelike = true
}

// lifelikeAck returns when the wait for this tick's acknowledgment began.
func (c *Cluster) lifelikeAck(t *topic, lastAck time.Time) time.Time {
	s := &c.client.stats
	s.Transactions++
	s.OffsetCommits++
	var epochs int32
	for _, p := range t.partitions {
		epochs += p.epoch
	}
	wait := time.Duration(float64(12*time.Millisecond) * math.Exp(c.rng.NormFloat64()/3))
	if leaderMoved := epochs > c.client.epochs; leaderMoved {
		wait = c.between(120*time.Millisecond, 900*time.Millisecond)
	}
	if stall := c.now.Sub(lastAck); stall > tick {
		wait = stall
	}
	c.client.epochs, s.LongestStall = epochs, max(s.LongestStall, wait)
	return c.now.Add(-wait)
}
