package facts

import (
	"encoding/json"
	"time"
)

// MarshalJSON writes each counter under both of the names that the facts route has released.
func (c Canary) MarshalJSON() ([]byte, error) {
	type fields Canary
	return json.Marshal(struct {
		fields
		Sent, Acked, Failed, Lost, Unchecked uint64
		LongestStall, LongestMetadataStall   time.Duration
	}{fields(c), c.Sent, c.Acked, c.Failed, c.Lost, c.Unchecked, c.LongestStall, c.LongestMetadataStall})
}
