package quorum

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/kraftlog"
)

// Folder is a node's metadata folder as it lies on disk.
type Folder struct {
	Dir string
	// Of meta.properties; empty where there is none.
	ClusterID, NodeID, DirectoryID string
	// Heard is the leaderEpoch of quorum-state: what the node has heard of, not what it holds.
	Heard int32
	// Listed are the static voters that quorum-state was written under.
	Listed []int32
	// Log is nil where there is none, or where Damage says why Kafka could not go on with it.
	Log    *kraftlog.Stored
	Damage string
}

// HasLog says that the folder holds at least one record.
func (f Folder) HasLog() bool { return f.Log != nil && f.Log.End > 0 }

// Position is that of its log, zero without one.
func (f Folder) Position() kraftlog.Position {
	if f.Log == nil {
		return kraftlog.Position{}
	}
	return f.Log.Position
}

// Inspected is one folder beside the newest.
type Inspected struct {
	Dir    string `json:"dir"`
	NodeID string `json:"node_id"`
	kraftlog.Position
	Heard    int32             `json:"quorum_state_epoch"`
	Cut      *kraftlog.Cut     `json:"truncate_at"`
	Voters   []int32           `json:"voters"` // null in a static quorum
	Topics   *int              `json:"topics"`
	Relation kraftlog.Relation `json:"relation"` // to the newest; empty where Problem says why not
	Shared   int64             `json:"agrees_before_offset"`
	Lacks    []string          `json:"lacks"`
	Only     []string          `json:"only_here"`
	Problem  string            `json:"problem,omitempty"`
}

// Inspect ranks folders by epoch and then offset, the newest first and wiped ones last, and compares each with that one.
func Inspect(folders []Folder) ([]Inspected, error) {
	folders = slices.SortedStableFunc(slices.Values(folders), func(a, b Folder) int { return b.Position().Compare(a.Position()) })
	wiped, newest := Wiped(folders), 0
	for i := range slices.Backward(folders) {
		if _, is := wiped[i]; !is {
			newest = i
		}
	}
	var out, last []Inspected
	for i, f := range folders {
		for _, other := range folders[:i] {
			if f.ClusterID != "" && other.ClusterID != "" && f.ClusterID != other.ClusterID {
				return nil, fmt.Errorf("%s belongs to cluster %s, and %s to cluster %s: specify directories of one cluster", f.Dir, f.ClusterID, other.Dir, other.ClusterID)
			}
		}
		in := inspected(f, folders[newest])
		if kept, is := wiped[i]; is {
			in.Relation, in.Shared, in.Problem = kraftlog.Forked, 0, "WIPED: empty controllers started a new metadata log, without the topics of "+folders[kept].Dir
			last = append(last, in)
		} else {
			out = append(out, in)
		}
	}
	return append(out, last...), nil
}

func inspected(f, newest Folder) Inspected {
	in := Inspected{Dir: f.Dir, NodeID: f.NodeID, Position: f.Position(), Heard: f.Heard}
	if f.Log == nil || newest.Log == nil {
		in.Problem = cmp.Or(f.Damage, "it contains no metadata log")
		return in
	}
	in.Cut = f.Log.Cut
	for _, v := range f.Log.Voters() {
		in.Voters = append(in.Voters, v.ID)
	}
	in.Relation, in.Shared = f.Log.CompareLogs(newest.Log)
	image, err := f.Log.ImageWithoutACLs()
	if err == nil {
		in.Topics = new(len(image.Topics))
		in.Lacks, _, err = newest.Log.Beyond(f.Log)
	}
	if err == nil && in.Relation != kraftlog.Apart {
		in.Only, _, err = f.Log.Beyond(newest.Log)
	}
	if err != nil {
		in.Problem = "its metadata records cannot be decoded: " + sanitize.Cause(err.Error())
	}
	return in
}
