package findings

import "slices"

// electing are the findings whose remedy restarts a broker or deletes /controller.
var electing = []string{"MIG205", "MIG206", "MIG207", "MIG211", lostTopicID, "MIG214", "MIG215", "MIG225", "MIG271", "MIG272", "MIG273", "MIG274", "MIG276", "MIG277", "MIG281", "MIG282", "MIG304", "MIG305", "MIG306", "MIG307",
	"MIG321", "MIG323", "MIG324", "MIG327", "MIG328", "MIG342", "MIG355", "MIG358", "MIG362", "MIG380", "MIG385", "MIG448", "MIG455"}

// breakRestarts are the findings whose znodes a starting broker or the next ZooKeeper-mode controller
// would fail on, overwrite, or load in place of cached values.
var breakRestarts = []string{"MIG207", "MIG211", "MIG213", "MIG214", "MIG215", "MIG233", "MIG241", "MIG242", "MIG244", "MIG251", "MIG252", "MIG254", "MIG261", "MIG262", "MIG461"}

func breaksRestart(f Finding) bool {
	return f.BreaksRestart || len(f.Items) > 0 && slices.Contains(breakRestarts, f.Code)
}

// znodesFirst keeps one finding's remedy from causing a restart or an election while another's znode is still broken.
func znodesFirst(list []Finding) []Finding {
	for _, f := range list {
		var first []string
		for _, other := range list {
			if other.Code != f.Code && breaksRestart(other) {
				first = append(first, other.Code)
			}
		}
		if len(first) == 0 || !slices.Contains(electing, f.Code) {
			continue
		}
		for i := range f.Items {
			f.Items[i].Fix = "Correct the znodes of " + some(first) + " before you restart any broker or delete /controller. " + f.Items[i].Fix
		}
	}
	return list
}
