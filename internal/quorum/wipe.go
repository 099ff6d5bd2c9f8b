package quorum

// Wiped finds the directories whose log has replaced the cluster's metadata history. It maps the
// index of each to the index of a directory that still has the original history. A wiped log never
// counts as the newest, regardless of its epoch.
func Wiped(dirs []Folder) map[int]int {
	var logs []int
	for i, f := range dirs {
		if f.HasLog() {
			logs = append(logs, i)
		}
	}
	wiped := map[int]int{}
	for _, fresh := range logs {
		for _, original := range logs {
			freshDir, originalDir := dirs[fresh], dirs[original]
			if freshDir.ClusterID != originalDir.ClusterID || !freshDir.Log.Replaces(originalDir.Log) || freshDir.Log.Overlaps(originalDir.Log) {
				continue
			}
			// A survivor that has followed the empty controllers may retain its first records,
			// because Kafka compares only epochs and offsets.
			for _, i := range logs {
				if dirs[i].Log.Overlaps(freshDir.Log) {
					wiped[i] = original
				}
			}
		}
	}
	return wiped
}
