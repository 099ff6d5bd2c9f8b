package gates

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// ZnodeHistory is the journal's record of /controller and /migration.
type ZnodeHistory struct {
	// Foreign: /migration had an offset before this quorum had migrated anything.
	Foreign bool
	// Released: the brokers have had a controller of their own since the quorum last served them.
	Released bool
	// DeletionPending: the running plan has yet to complete the step that deletes both znodes.
	DeletionPending bool
}

// kraftOwnsMetadata reports whether the metadata log may have changes that ZooKeeper lacks.
// A revert must then compare the two. Kafka can complete the metadata migration at any time
// until the controllers have stopped, so this is not decided when the revert is planned.
// The image is nil if the log cannot be read.
func kraftOwnsMetadata(h facts.Holder, m facts.MigrationZnode, image *kraftlog.Image, known ZnodeHistory) bool {
	migrated := image != nil && image.HasState && image.State == cluster.StateMigration
	switch {
	case !h.KRaft():
		return false
	case copied(m):
		return migrated || !known.Foreign
	default: // Kafka accepts changes before it has written the first offset
		return migrated && !known.Released
	}
}

// ForeignOffset reports that /migration has an offset that this quorum cannot have written.
func ForeignOffset(s facts.Snapshot) bool {
	m, okMigration := s.Migration.Fresh(s.Begun).Get()
	lg, okLog := s.Log.Fresh(s.Begun).Get()
	return okMigration && okLog && copied(m) && lg.Image.HasState && lg.Image.State == cluster.StatePreMigration
}

// NothingToDrain explains why a revert need not wait for dual write; it is empty if it must, or if
// that is unknown. stopped lists the controllers that an earlier revert has stopped.
func NothingToDrain(s facts.Snapshot, controllers []cluster.Node, stopped []int32, known ZnodeHistory) string {
	h, okHolder := s.Holder.Get()
	m, okMigration := s.Migration.Get()
	var image *kraftlog.Image
	if lg, ok := s.Log.Get(); ok {
		image = &lg.Image
	}
	running := slices.DeleteFunc(slices.Clone(controllers), func(n cluster.Node) bool { return slices.Contains(stopped, n.ID) && !s.API[n.ID].Known() })
	switch {
	case !okHolder || !okMigration:
		return ""
	case !kraftOwnsMetadata(h, m, image, known):
		return "the controllers have accepted no metadata changes that ZooKeeper would need"
	case len(running) < len(controllers) && 2*len(running) <= len(controllers):
		return "an earlier revert has stopped the quorum; the step compare verifies that ZooKeeper has every change"
	}
	return ""
}
