package observe

import (
	"context"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
)

// refusedTimeout bounds the trial writes.
const refusedTimeout = 10 * time.Second

// maxStateZnodes bounds the partitions whose znodes are tried: a try is a write for the
// ensemble, and topics made at different times can have different ACLs.
const maxStateZnodes = 3

// DeniedWrites answers which writes of a way back ZooKeeper would refuse. Nothing is changed.
func DeniedWrites(ctx context.Context, zk *zkread.Reader, snap facts.Snapshot) ([]string, error) {
	limited, cancel := context.WithTimeout(ctx, refusedTimeout)
	defer cancel()
	return zk.Refused(limited, sampleStateZnodes(snap))
}

// sampleStateZnodes are znodes of partitions, spread over all.
func sampleStateZnodes(snap facts.Snapshot) []string {
	md, _ := snap.Metadata.Get()
	var out []string
	for i := range min(maxStateZnodes, len(md.Partitions)) {
		p := md.Partitions[i*len(md.Partitions)/maxStateZnodes]
		out = append(out, zkread.StatePath(p.Topic, p.Partition))
	}
	return out
}
