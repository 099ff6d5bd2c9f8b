package quorum

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/kraftlog"
)

// Folder is the content of a node's metadata directory.
type Folder struct {
	Dir string
	// These IDs come from meta.properties, and are empty if that file is missing.
	ClusterID, NodeID, DirectoryID string
	// Heard is the leaderEpoch in quorum-state: the latest epoch that the node has seen, which may
	// be ahead of its log.
	Heard int32
	// Listed contains the static voters recorded in quorum-state.
	Listed []int32
	// Log is nil if the log is missing or Kafka could not load it. In the latter case, Damage gives
	// the reason.
	Log    *kraftlog.Stored
	Damage string
}

// HasLog reports whether the directory contains at least one metadata record.
func (f Folder) HasLog() bool { return f.Log != nil && f.Log.End > 0 }

// Position returns the end of the log, or the zero value if there is no log.
func (f Folder) Position() kraftlog.Position {
	if f.Log == nil {
		return kraftlog.Position{}
	}
	return f.Log.Position
}

// Inspected is the result of comparing one metadata directory with the newest.
type Inspected struct {
	Dir    string `json:"dir"`
	NodeID string `json:"node_id"`
	kraftlog.Position
	Heard    int32             `json:"quorum_state_epoch"`
	Cut      *kraftlog.Cut     `json:"truncate_at"`
	Voters   []int32           `json:"voters"` // null in a static quorum
	Topics   *int              `json:"topics"`
	Relation kraftlog.Relation `json:"relation"` // to the newest log; if empty, see Problem
	Shared   int64             `json:"agrees_before_offset"`
	Lacks    []string          `json:"lacks"`
	Only     []string          `json:"only_here"`
	Problem  string            `json:"problem,omitempty"`
}

// Inspect ranks directories by epoch and then offset, newest first and wiped ones last. It compares
// each with the newest.
func Inspect(dirs []Folder) ([]Inspected, error) {
	dirs = slices.SortedStableFunc(slices.Values(dirs), func(a, b Folder) int { return b.Position().Compare(a.Position()) })
	wiped, newest := Wiped(dirs), 0
	for i := range slices.Backward(dirs) {
		if _, isWiped := wiped[i]; !isWiped {
			newest = i
		}
	}
	var out, last []Inspected
	for i, f := range dirs {
		for _, other := range dirs[:i] {
			if f.ClusterID != "" && other.ClusterID != "" && f.ClusterID != other.ClusterID {
				return nil, fmt.Errorf("%s belongs to cluster %s, and %s to cluster %s: specify directories of one cluster", f.Dir, f.ClusterID, other.Dir, other.ClusterID)
			}
		}
		in := compareWithNewest(f, dirs[newest])
		if original, isWiped := wiped[i]; isWiped {
			in.Relation, in.Shared, in.Problem = kraftlog.Forked, 0, "WIPED: empty controllers started a new metadata log, without the topics of "+dirs[original].Dir
			last = append(last, in)
		} else {
			out = append(out, in)
		}
	}
	return append(out, last...), nil
}

func compareWithNewest(f, newest Folder) Inspected {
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
