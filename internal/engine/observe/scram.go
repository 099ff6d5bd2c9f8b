package observe

import (
	"context"
	"fmt"
	"slices"

	"migrator/internal/kafka/facts"
)

// ScramQuery names the brokers that are asked for the SCRAM credentials of some users.
type ScramQuery struct {
	Brokers []int32
	Users   []string
}

func (o *Observer) scramReads(r *round, q ScramQuery) []read {
	scram := func(s *facts.Snapshot) *map[int32]facts.Fact[facts.ScramUsers] { return &s.Scram }
	var reads []read
	for _, n := range o.m.Inventory().Brokers {
		if len(q.Users) == 0 || !slices.Contains(q.Brokers, n.ID) {
			continue
		}
		name := fmt.Sprintf("DescribeUserScramCredentials of broker %d", n.ID)
		reads = append(reads, o.atBroker(r, n, question(o, name, byID(scram, n.ID), func(ctx context.Context) (facts.ScramUsers, error) {
			address, err := o.brokerAddress(n)
			if err != nil {
				return nil, err
			}
			return o.sources.brokers.scram(ctx, address, q.Users)
		})))
	}
	return reads
}
