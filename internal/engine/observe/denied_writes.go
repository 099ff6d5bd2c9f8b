package observe

import (
	"context"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
)

// trialWriteTimeout bounds the trial writes.
const trialWriteTimeout = 10 * time.Second

// maxStateZnodes limits how many partition znodes are tested. Topics created at different times can
// have different ACLs, but each test costs the ensemble a write.
const maxStateZnodes = 3

// DeniedWrites returns the writes of a revert that ZooKeeper would deny. It changes nothing.
func DeniedWrites(ctx context.Context, zk *zkread.Reader, snap facts.Snapshot) ([]string, error) {
	limited, cancel := context.WithTimeout(ctx, trialWriteTimeout)
	defer cancel()
	return zk.Refused(limited, sampleStateZnodes(snap))
}

// sampleStateZnodes returns an evenly spaced sample of partition state znodes.
func sampleStateZnodes(snap facts.Snapshot) []string {
	md, _ := snap.Metadata.Get()
	var out []string
	for i := range min(maxStateZnodes, len(md.Partitions)) {
		p := md.Partitions[i*len(md.Partitions)/min(maxStateZnodes, len(md.Partitions))]
		out = append(out, zkread.StatePath(p.Topic, p.Partition))
	}
	return out
}
