package zkread

import (
	"context"
	"time"

	"migrator/internal/base/lists"

	"github.com/go-zookeeper/zk"
)

// Counts are the numbers of entities that Kafka reads and rewrites in a full sync.
type Counts struct{ Topics, Users, ACLResources int }

// Counts lists znodes without reading their data.
func (r *Reader) Counts(ctx context.Context) (s Counts, err error) {
	const topics, users, clients, ips = "/brokers/topics", "/config/users", "/config/clients", "/config/ips"
	names, err := r.childrenOf(ctx, append(aclTypes(), topics, users, clients, ips))
	if err != nil {
		return s, err
	}
	pairs, err := r.clientsOfUsers(ctx, below(users, names[users]))
	if err != nil {
		return s, err
	}
	s.Topics, s.Users = len(names[topics]), len(names[users])+len(pairs)+len(names[clients])+len(names[ips])
	for _, path := range aclTypes() {
		s.ACLResources += len(names[path])
	}
	return s, nil
}

// RoundTrips are the median times of single requests.
type RoundTrips struct{ Read, Write time.Duration }

// RoundTrips measures them.
func (r *Reader) RoundTrips(ctx context.Context) (s RoundTrips, err error) {
	const epoch = "/controller_epoch"
	s.Read, err = medianTime(func() error {
		_, err := r.ask(ctx, epoch, func() (node, error) {
			_, _, err := r.conn.Exists(r.full(epoch))
			return node{}, err
		})
		return err
	})
	if err != nil {
		return s, err
	}
	// A rejected write changes nothing, but passes through the leader and the transaction log.
	s.Write, err = medianTime(func() error {
		_, err := r.probeWrite(ctx, epoch, &zk.SetDataRequest{Path: r.full(epoch), Version: noVersion})
		return err
	})
	return s, err
}

func medianTime(request func() error) (time.Duration, error) {
	var took [7]time.Duration
	for i := range took {
		begun := time.Now()
		if err := request(); err != nil {
			return 0, err
		}
		took[i] = time.Since(begun)
	}
	return lists.Median(took[:]), nil
}
