package web

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/engine/status"
)

// ClusterListPage is every migration of the service in a line each.
type ClusterListPage struct {
	Frame
	Waiting  int // that need a person
	Clusters []Cluster
}

// Cluster is one of them.
type Cluster struct {
	Name, State, Word, Story string
	Lasts                    *Age // since the story is so
	Stale                    bool
}

// urgency: who must do something comes first, and who could next.
var urgency = []status.StoryState{status.StoryStopped, status.StoryYourTurn, status.StoryPaused, status.StoryWaiting, status.StoryLooking, status.StoryWorking, status.StoryDone}

// NewClusterListPage puts first those that need a person. The title counts them, so that a tab
// in the background tells.
func NewClusterListPage(all []status.Status, now time.Time) ClusterListPage {
	out := ClusterListPage{Frame: Frame{Title: "migrator"}}
	sorted := slices.Clone(all)
	slices.SortStableFunc(sorted, func(a, b status.Status) int {
		return cmp.Or(cmp.Compare(criticalFirst(a), criticalFirst(b)), cmp.Compare(slices.Index(urgency, a.Story.State), slices.Index(urgency, b.Story.State)))
	})
	for _, s := range sorted {
		if s.Critical() || s.Story.State == status.StoryStopped || s.Story.State == status.StoryYourTurn {
			out.Waiting++
		}
		out.Clusters = append(out.Clusters, Cluster{Name: s.Name, State: stateClass(s), Word: stateWord(s), Story: cmp.Or(s.Story.Headline, s.Headline), Lasts: stateAge(s, now),
			Stale: stale(s, now) && s.Story.State != status.StoryDone})
	}
	if out.Waiting > 0 {
		out.Title = fmt.Sprintf("(%d) migrator", out.Waiting)
	}
	return out
}

func criticalFirst(s status.Status) int {
	if s.Critical() {
		return 0
	}
	return 1
}
