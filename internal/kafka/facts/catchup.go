package facts

// CatchUp is how far the out-of-sync replicas on live brokers are behind their leaders. It
// compares log sizes, so retention and compaction make it an estimate.
type CatchUp struct {
	Replicas  int   `json:"replicas"`
	BytesLeft int64 `json:"bytes_left"`
	// BytesPerSecond is how fast BytesLeft shrinks. It is negative while the replicas fall
	// further behind, and nil until the second measurement.
	BytesPerSecond *float64 `json:"bytes_per_second"`
	// ByBroker splits Replicas and BytesLeft by the broker that is behind.
	ByBroker map[int32]Backlog `json:"-"`
}

// Backlog is the amount of data that a set of out-of-sync replicas must still copy.
type Backlog struct {
	Replicas  int
	BytesLeft int64
}

// Of returns the backlog of the brokers, or of all if none is given.
func (c CatchUp) Of(brokers []int32) (sum Backlog) {
	if len(brokers) == 0 {
		return Backlog{c.Replicas, c.BytesLeft}
	}
	for _, id := range brokers {
		sum = Backlog{sum.Replicas + c.ByBroker[id].Replicas, sum.BytesLeft + c.ByBroker[id].BytesLeft}
	}
	return sum
}
