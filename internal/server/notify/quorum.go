package notify

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/engine/status"
)

// Kinds of messages that `migrator quorum` sends about a plan.
const (
	QuorumPlanStarted  Kind = "quorum-plan-started"
	QuorumPlanFailed   Kind = "quorum-plan-failed"
	QuorumPlanFinished Kind = "quorum-plan-finished"
)

// PlanEvent is the start, failure or end of a quorum plan.
type PlanEvent struct {
	Kind                Kind
	Headline, Why, ToDo string
}

// Announce sends an event to every receiver, and returns the failed deliveries.
// An incident tracker gets an incident for a failure, which the end of a plan resolves.
func Announce(ctx context.Context, m config.Migration, e PlanEvent) []error {
	now := time.Now().UTC()
	state := map[Kind]status.StoryState{QuorumPlanStarted: status.StoryWorking, QuorumPlanFailed: status.StoryStopped, QuorumPlanFinished: status.StoryDone}[e.Kind]
	message := Message{ID: fmt.Sprintf("%s/%s/%d", m.Name, e.Kind, now.UnixNano()), Time: now, Migration: m.Name, Kind: e.Kind, Headline: e.Headline, Why: e.Why, ToDo: e.ToDo,
		Story:    status.Story{State: state, Headline: e.Headline, Why: e.Why, ToDo: e.ToDo},
		Severity: status.SeverityNone, Conditions: []status.Condition{}}
	failures := make([]error, len(m.Notify.Receivers))
	var group errgroup.Group
	for i, r := range m.Notify.Receivers {
		message := message
		if r.TracksIncidents() && e.Kind == QuorumPlanStarted {
			continue
		}
		if r.TracksIncidents() && e.Kind == QuorumPlanFinished {
			message.Kind, message.Resolves = Resolved, new(QuorumPlanFailed)
		}
		group.Go(func() error {
			defer panics.Contain(ctx)
			direct := directSender{receiver: r}
			if _, _, err := direct.send(ctx, recipients(r), message, false); err != nil {
				failures[i] = fmt.Errorf("receiver %s was not notified: %w", r.Name, err)
			}
			return nil
		})
	}
	_ = group.Wait() // see failures
	return slices.DeleteFunc(failures, func(err error) bool { return err == nil })
}
