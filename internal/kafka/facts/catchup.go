package facts

// CatchUp is how far the out-of-sync replicas on live brokers are behind their leaders. It
// compares log sizes, so retention and compaction make it an estimate.
type CatchUp struct {
	Replicas  int   `json:"replicas"`
	BytesLeft int64 `json:"bytes_left"`
	// BytesPerSecond is how fast BytesLeft shrinks. It is negative while the replicas fall
	// further behind, and nil until the second measurement.
	BytesPerSecond *float64 `json:"bytes_per_second"`
}
