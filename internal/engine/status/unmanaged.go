package status

import (
	"fmt"
	"time"

	"migrator/internal/phases/gates"
)

const (
	unmanagedHeadline = "No service is managing this cluster."
	// unmanagedAfter outlasts a restart of the service that has the current journal.
	unmanagedAfter = 20 * time.Second
)

func findUnmanaged(in *Input) reading {
	d, known := in.Snapshot.Driver.Get()
	return reading{affected: clusterIf(d.Stale != "" && d.Owner == ""), unknown: !known}.while(!in.State.Finished)
}

func describeUnmanaged(*Input, []subject) Problem {
	return Problem{Headline: unmanagedHeadline, Gates: gates.LostLock.Gates(), Action: gates.StaleJournalAction,
		Cause: "this service's journal is out of date, and no other service holds the lock. A node that the last one stopped remains stopped"}
}

// Unmanaged is why no service runs a migration. The zero value means that one does.
type Unmanaged struct {
	Cause, Action string
	// Urgent: a restart or a controller handover was interrupted, or that is not known.
	Urgent  bool
	Stopped []int32
}

// Status returns the status that a process can report without facts about the cluster.
func (u Unmanaged) Status(name string, since time.Time) Status {
	s := Status{Name: name, ObservedAt: &since, Revert: Revert{Availability: RevertUnknown, Unknown: true},
		Story: Story{State: StoryLooking, Headline: "A service is managing this cluster again.", ToDo: nothing}}
	if u.Cause != "" {
		p := Problem{ID: ServiceDown, Raised: true, Manual: standbySection, Headline: unmanagedHeadline,
			Cause: u.Cause, Action: u.Action, Nodes: sampleIDs(u.Stopped), Since: since}
		if u.Urgent {
			p.ID = ClusterUnmanaged
		}
		if p.Severity = p.ID.Severity(); len(u.Stopped) > 0 {
			p.Cause += fmt.Sprintf(". These nodes may remain stopped: %v", u.Stopped)
		}
		s.Problems = []Problem{p}
		s.Story = Story{State: StoryWaiting, Problem: p.ID, Headline: p.Headline, Why: p.Cause, ToDo: p.Action, Since: &since}
	}
	s.withProblems(s.Problems)
	return s
}
