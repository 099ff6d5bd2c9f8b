package observe

import (
	"context"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
)

// refusedTimeout bounds the trial writes.
const refusedTimeout = 10 * time.Second

// mostStates bounds the partitions whose znodes are tried: a try is a write for the
// ensemble, and topics made at different times can have different ACLs.
const mostStates = 3

// Refused answers which writes of a way back ZooKeeper would refuse. Nothing is changed.
func Refused(ctx context.Context, zk *zkread.Reader, snap facts.Snapshot) ([]string, error) {
	limited, cancel := context.WithTimeout(ctx, refusedTimeout)
	defer cancel()
	return zk.Refused(limited, someStates(snap))
}

// someStates are znodes of partitions, spread over all.
func someStates(snap facts.Snapshot) []string {
	md, _ := snap.Metadata.Get()
	var out []string
	for i := range min(mostStates, len(md.Partitions)) {
		p := md.Partitions[i*len(md.Partitions)/mostStates]
		out = append(out, zkread.StatePath(p.Topic, p.Partition))
	}
	return out
}
