package series

import (
	"testing"
	"time"
)

func TestRecentValuesKeepTheirResolutionInALongMigration(t *testing.T) {
	var r Recorder
	start := time.Unix(0, 0)
	const seconds = 10_000
	for i := range seconds {
		r.See(Sample{At: start.Add(time.Duration(i) * time.Second), Values: Values{Offline: float64(seconds - i)}})
	}
	c := r.Curves(nil)
	if len(c.Recent) != recentPoints || c.Recent[0][Offline] != 300 || c.Recent[recentPoints-1][Offline] != 5 || c.Latest[Offline] != 1 {
		t.Errorf("latest %v, recent %v", c.Latest, c.Recent)
	}
}
