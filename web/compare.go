package web

import (
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// ComparePage is one comparison of ZooKeeper with the KRaft metadata log.
type ComparePage struct {
	Still
	Audit gates.Audit
}

// NewComparePage does not update itself, because each update would read both in full.
func NewComparePage(s status.Status, audit gates.Audit, notice *Notice, now time.Time) ComparePage {
	out := ComparePage{newSubpage(s, "/compare", notice, now), audit}
	out.Again = ""
	return out
}

// canCompare reports that Kafka writes the metadata to both stores.
func canCompare(s status.Status) bool {
	return s.Phase != nil && (*s.Phase == cluster.Load && s.PhaseComplete || *s.Phase == cluster.Hybrid || *s.Phase == cluster.DualWrite)
}
