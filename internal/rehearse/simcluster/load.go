package simcluster

import "time"

// LimitHeadroom makes produce requests slow while more than this many brokers are down. 0 ends that.
func (c *Cluster) LimitHeadroom(brokers int) {
	defer c.hold()()
	c.client.headroom = brokers
}

func (c *Cluster) latency() map[int32]time.Duration {
	if !c.client.running {
		return nil
	}
	out := make(map[int32]time.Duration, len(c.brokers()))
	for _, n := range c.brokers() {
		if n.serves() {
			out[n.ID] = 5 * time.Millisecond
		}
	}
	if down := len(c.brokers()) - len(out); c.client.headroom > 0 && down > c.client.headroom {
		for id := range out {
			out[id] *= 40
		}
	}
	return out
}

// LeaderShare is the highest ratio of a broker's leaders to the partitions that prefer it.
func (c *Cluster) LeaderShare() (most float64) {
	defer c.still()()
	leads, preferred := map[int32]float64{}, map[int32]float64{}
	for _, t := range c.topics {
		for _, p := range t.partitions {
			leads[p.leader]++
			preferred[p.replicas[0]]++
		}
	}
	for id, n := range preferred {
		most = max(most, leads[id]/n)
	}
	return most
}
