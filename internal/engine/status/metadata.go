package status

import (
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// MetadataState tells which side holds the cluster's metadata, and whether it is copied to the other.
type MetadataState string

// The states, in the order of a migration, followed by the exceptions.
const (
	InZooKeeper      MetadataState = "zookeeper"
	BeingMigrated    MetadataState = "migrating"
	DualWriting      MetadataState = "dual-write"
	InKRaft          MetadataState = "kraft"
	DualWriteHalted  MetadataState = "dual-write-stopped"
	DualWriteDiffers MetadataState = "dual-write-differs"
	DualWriteUnknown MetadataState = "dual-write-unknown"
	HolderUnknown    MetadataState = "unknown"
)

// Metadata is where the cluster's metadata is.
type Metadata struct {
	State  MetadataState `json:"state"`
	Behind *int64        `json:"records_behind,omitempty"` // of ZooKeeper, during dual write
}

func metadataOf(in *Input, detected []Problem) Metadata {
	log, _ := in.Snapshot.Log.Get()
	holder, _ := in.Snapshot.Holder.Get()
	behind, measured := in.Snapshot.DualWriteLag(in.Inventory.Controllers)
	halted := slices.ContainsFunc(detected, current(DualWriteStopped, QuorumUnavailable))
	switch {
	case in.State.Phase == cluster.Finalize || log.Image.State == cluster.StatePostMigration:
		return Metadata{State: InKRaft}
	case quorumUnused(in):
		return Metadata{State: InZooKeeper}
	case holder.KRaft() && log.Image.State == cluster.StatePreMigration:
		return Metadata{State: BeingMigrated}
	case !holder.KRaft() && log.Image.State != cluster.StateMigration:
		return Metadata{State: HolderUnknown}
	case halted:
		return Metadata{State: DualWriteHalted}
	case slices.ContainsFunc(detected, current(MetadataDiverged)), diverged(in):
		return Metadata{State: DualWriteDiffers}
	case measured:
		return Metadata{DualWriting, &behind}
	default:
		return Metadata{State: DualWriteUnknown}
	}
}

// recentWaits outlasts the time between two polls, so that no wait falls between two statuses.
const recentWaits = 5 * time.Second

func produceWaitOf(in *Input) *float64 {
	c, ok := in.Snapshot.CanaryStats.Get()
	return pointerIf(facts.LongestWait(c.Waits, c.Stall, in.Now.Add(-recentWaits)).Seconds(), ok && in.CanaryRunning)
}
