package observe

import (
	"hash/fnv"
	"time"
)

// isDue reports whether a name's turn has come since its last one. Its hash spreads the turns of many names over the period.
func isDue(name string, period time.Duration, last, now time.Time) bool {
	hash := fnv.New32a()
	hash.Write([]byte(name))
	offset := time.Duration(hash.Sum32()) * time.Millisecond
	return !last.Add(offset).Truncate(period).Equal(now.Add(offset).Truncate(period))
}
