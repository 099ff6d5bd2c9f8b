package findings

import "slices"

// electing are the findings whose remedy restarts a broker or deletes /controller.
var electing = []string{"MIG205", "MIG206", "MIG207", "MIG211", lostTopicID, "MIG214", "MIG215", "MIG225", "MIG271", "MIG272", "MIG273", "MIG274", "MIG276", "MIG277", "MIG281", "MIG282", "MIG304", "MIG305", "MIG306", "MIG307",
	"MIG321", "MIG323", "MIG324", "MIG327", "MIG328", "MIG342", "MIG355", "MIG358", "MIG362", "MIG380", "MIG385", "MIG448", "MIG455"}

// znodesFirst keeps one finding's remedy from causing a restart or an election while another's znode is still broken.
func znodesFirst(list []Finding) []Finding {
	for _, f := range list {
		var first []string
		for _, other := range list {
			if other.Code != f.Code && other.BreaksRestart && len(other.Items) > 0 {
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
