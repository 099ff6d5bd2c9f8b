package observe

import (
	"context"
	"testing"
	"time"

	"migrator/internal/zkread"
)

func TestSizeMeter_IgnoresASpikeAndFollowsALastingChange(t *testing.T) {
	counts, write := 0, time.Millisecond
	m := sizeMeter{count: func(context.Context) (zkread.Counts, error) { counts++; return zkread.Counts{Users: 7}, nil },
		roundTrips: func(context.Context) (zkread.RoundTrips, error) { return zkread.RoundTrips{Write: write}, nil }}
	for i := range roundTripsKept + 1 {
		size, err := m.measure(t.Context())
		if err != nil || size.Users != 7 || counts != 1 || (size.Write == time.Second) != (i == roundTripsKept) {
			t.Fatalf("measurement %d, after %d counts: %+v, %v", i, counts, size, err)
		}
		write = time.Second
	}
}
