package record

import (
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// AnyOffset stands for a comparison by an earlier release, which did not record its offset.
const AnyOffset int64 = -1

// ZnodeHistory also covers a lost journal: in phase initial, no broker follows the quorum.
func (s State) ZnodeHistory() gates.ZnodeHistory {
	return gates.ZnodeHistory{Foreign: s.Znodes.Foreign, Released: s.Znodes.Released || s.Phase == cluster.Initial}
}
