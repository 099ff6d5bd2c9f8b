package quorum

// Wiped finds the folders whose log has replaced the cluster's history: by the index of
// each, that of a folder which still has the history. Such a log is never the newest, whatever its epoch.
func Wiped(folders []Folder) map[int]int {
	var logs []int
	for i, f := range folders {
		if f.HasLog() {
			logs = append(logs, i)
		}
	}
	wiped := map[int]int{}
	for _, anew := range logs {
		for _, kept := range logs {
			a, k := folders[anew], folders[kept]
			if a.ClusterID != k.ClusterID || !a.Log.Replaces(k.Log) || a.Log.Overlaps(k.Log) {
				continue
			}
			// A survivor that has followed them may keep its first records: Kafka compares only epochs and offsets.
			for _, i := range logs {
				if folders[i].Log.Overlaps(a.Log) {
					wiped[i] = kept
				}
			}
		}
	}
	return wiped
}
