package quorumread

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

// replica is one partition directory of a stopped broker.
type replica struct {
	dir, topic string
	number     int32
	state      kraftlog.Partition // in the surviving history
}

// ForkedReplicas lists the partitions of a stopped broker that contain records that their current
// leader lacks. own is the broker's metadata log, or nil. Partitions that the broker no longer
// replicates are left to Kafka, which renames them to -stray.
func ForkedReplicas(ctx context.Context, brokers *kafkaread.Brokers, disk remote.Disk, broker int32, dirs []string, own, history *kraftlog.Stored) ([]recovery.ForkedReplica, error) {
	image, err := history.ImageWithoutACLs()
	if err != nil {
		return nil, err
	}
	electable, err := history.Electable(broker)
	if err != nil {
		return nil, err
	}
	replicas, err := listReplicas(ctx, disk, broker, dirs, image)
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	metadata, _ := brokers.Metadata(limited) // without it every comparison is pending
	atFork := imageAtFork(own, history)
	found, errs := make([]recovery.ForkedReplica, len(replicas)), make([]error, len(replicas))
	forEachParallel(replicas, func(i int, r replica) {
		last, err := lastBatch(ctx, disk, r.dir)
		if errs[i] = err; err != nil || last.End == 0 {
			return
		}
		epochAtFork := int32(-1)
		if p, known := atFork.Topics[r.topic].Partitions[r.number]; known {
			epochAtFork = p.LeaderEpoch
		}
		found[i] = compareReplica(ctx, brokers, metadata.Brokers, r, last, epochAtFork)
		if electable(r.topic, r.number) {
			found[i].Pending, found[i].Keep = false, "it is the last in-sync replica, or Kafka may elect it"
		}
	})
	return slices.DeleteFunc(found, func(r recovery.ForkedReplica) bool { return r.Why == "" }), errors.Join(errs...)
}

// compareReplica sets a replica aside only on the word of a live leader, which proves
// that another in-sync replica exists.
func compareReplica(ctx context.Context, brokers *kafkaread.Brokers, live []facts.MetadataBroker, r replica, last kraftlog.Position, epochAtFork int32) recovery.ForkedReplica {
	out := recovery.ForkedReplica{Dir: r.dir}
	i := slices.IndexFunc(live, func(b facts.MetadataBroker) bool { return b.ID == r.state.Leader })
	switch {
	case !r.state.HasLeader:
		out.Why, out.Keep = "it cannot be compared", "the partition has no leader"
		return out
	case i < 0:
		out.Why, out.Pending = fmt.Sprintf("its leader, broker %d, is unreachable", r.state.Leader), true
		return out
	}
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	switch epoch, end, err := brokers.EpochEnd(ctx, live[i].Host, live[i].Port, r.topic, r.number, last.Epoch); {
	case err != nil:
		out.Why, out.Pending = sanitize.Cause(err.Error()), true
	case epoch != last.Epoch, recovery.EpochReused(last.Epoch, epochAtFork, r.state.LeaderEpoch):
		out.Why = fmt.Sprintf("its records of leader epoch %d, up to offset %d, were written at the lost site", last.Epoch, last.End-1)
	case end < last.End:
		out.Why = fmt.Sprintf("the leader lacks its records from offset %d to %d", end, last.End-1)
	}
	return out
}

// imageAtFork is the last state that both histories share; empty if snapshots hide it.
func imageAtFork(own, history *kraftlog.Stored) kraftlog.Image {
	if own == nil {
		return kraftlog.Image{}
	}
	relation, shared := own.CompareLogs(history)
	for _, log := range []*kraftlog.Stored{history, own} {
		if image, ok := log.ImageAt(shared); ok && relation == kraftlog.Forked {
			return image
		}
	}
	return kraftlog.Image{}
}

func listReplicas(ctx context.Context, disk remote.Disk, broker int32, dirs []string, image kraftlog.Image) ([]replica, error) {
	var out []replica
	for _, dir := range dirs {
		names, err := disk.List(ctx, dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		slices.Sort(names)
		for _, name := range names {
			dash := strings.LastIndex(name, "-")
			number, err := strconv.ParseInt(name[dash+1:], 10, 32)
			if dash < 0 || err != nil {
				continue
			}
			if p := image.Topics[name[:dash]].Partitions[int32(number)]; slices.Contains(p.Replicas, broker) {
				out = append(out, replica{path.Join(dir, name), name[:dash], int32(number), p})
			}
		}
	}
	return out, nil
}

// lastBatch is the leader epoch and end offset of a partition's log; zero if it is empty.
func lastBatch(ctx context.Context, disk remote.Disk, dir string) (kraftlog.Position, error) {
	names, err := disk.List(ctx, dir)
	if err != nil {
		return kraftlog.Position{}, err
	}
	for _, name := range slices.Backward(kraftlog.Segments(names)) {
		segment := path.Join(dir, name)
		info, err := disk.Stat(ctx, segment)
		if err != nil {
			return kraftlog.Position{}, err
		}
		// Windows overlap by half, so that no batch of up to 4 MiB falls between two.
		// More than one is needed only behind a large batch or preallocated zeros.
		for end, window := info.Size, int64(tailBytes); end > 0; window = 8 << 20 {
			from := max(0, end-window)
			data, err := disk.ReadAt(ctx, segment, from, end-from)
			if at, found := kraftlog.LastBatch(data); err != nil || found {
				return at, err
			}
			switch {
			case from == 0:
				end = 0
			case window > tailBytes:
				end -= window / 2
			}
		}
	}
	return kraftlog.Position{}, nil
}
