package observe

import (
	"context"
	"errors"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
)

const (
	sizeSource = "count of topics, users and ACL resources in ZooKeeper"
	sizeEvery  = 30 * time.Second // for the round trips
	countEvery = 10 * time.Minute
	// A restart or a scan makes round trips ten times longer for a while, so the best of this many counts.
	roundTripsKept = 60
)

// sizeMeter is used by one read at a time.
type sizeMeter struct {
	count      func(context.Context) (zkread.Counts, error)
	roundTrips func(context.Context) (zkread.RoundTrips, error)

	counts   zkread.Counts
	countErr error
	counted  time.Time
	recent   []zkread.RoundTrips
}

func (m *sizeMeter) measure(ctx context.Context) (facts.ZKSize, error) {
	if time.Since(m.counted) >= countEvery {
		m.counts, m.countErr = m.count(ctx)
		// A denied znode stays denied, and each attempt lists all users.
		if m.countErr == nil || errors.As(m.countErr, new(*zkread.PartialError)) {
			m.counted = time.Now()
		}
	}
	if m.countErr != nil {
		return facts.ZKSize{}, m.countErr
	}
	best, err := m.roundTrips(ctx)
	if err != nil {
		return facts.ZKSize{}, err
	}
	m.recent = append(m.recent[max(len(m.recent)+1-roundTripsKept, 0):], best)
	for _, r := range m.recent {
		best.Read, best.Write = min(best.Read, r.Read), min(best.Write, r.Write)
	}
	return facts.ZKSize{Topics: m.counts.Topics, Users: m.counts.Users, ACLResources: m.counts.ACLResources, Read: best.Read, Write: best.Write}, nil
}
