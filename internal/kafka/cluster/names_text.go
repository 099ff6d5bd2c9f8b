package cluster

import "fmt"

// Name is the mode as it appears in a sentence.
func (m Mode) Name() string {
	switch m {
	case ZK:
		return "ZooKeeper mode"
	case KRaft:
		return "KRaft mode"
	default:
		return "migration mode"
	}
}

// NameNodes names one node of the role, and counts several.
func (r Role) NameNodes(ids []int32) string {
	if len(ids) == 1 {
		return fmt.Sprintf("%s %d", r, ids[0])
	}
	return fmt.Sprintf("%d %ss", len(ids), r)
}
