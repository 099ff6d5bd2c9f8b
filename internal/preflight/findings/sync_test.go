package findings

import (
	"fmt"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestLongMigration_DependsOnTheCountsAndTheRoundTrip(t *testing.T) {
	sized := func(users int, roundTrip time.Duration) Survey {
		s := registered()
		s.Snapshot.ZKSize = known(facts.ZKSize{Users: users, Read: roundTrip, Write: roundTrip})
		return s
	}
	uncounted := registered()
	uncounted.Snapshot.ZKSize = facts.Fact[facts.ZKSize]{}
	judgeAll(t, []seen{
		{"few users", sized(200, time.Millisecond), "MIG245", Clear, ""},
		{"many users", sized(20_000, time.Millisecond), "MIG245", Found, "users and clients: 20,000"},
		{"a distant ZooKeeper", sized(200, 30*time.Millisecond), "MIG245", Found, "read: 30.0 ms"},
		{"not counted", uncounted, "MIG245", Unknown, "size of the metadata"},
	})
}

func TestSlowLeaderChanges_DependOnTheTopicsOfOneBroker(t *testing.T) {
	spread := func(brokers int32) Survey {
		s := registered()
		var md facts.Metadata
		for i := range int32(3000) {
			md.Partitions = append(md.Partitions, facts.Partition{Topic: fmt.Sprint(i), Replicas: []int32{i % brokers}})
		}
		s.Snapshot.Metadata = known(md)
		return s
	}
	judgeAll(t, []seen{
		{"many brokers", spread(100), "MIG246", Clear, ""},
		{"two brokers", spread(2), "MIG246", Found, "1500 topics"},
	})
}
