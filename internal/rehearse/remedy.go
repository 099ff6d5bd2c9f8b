package rehearse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/server/client"
)

// maxRestarts lets a rehearsal fail if the restarts do not help.
const maxRestarts = 5

// restartAsOffered approves a restart that the status offers as a remedy, and reports whether it has begun.
func (f *follower) restartAsOffered(ctx context.Context, now status.Status) (bool, error) {
	id, offered := now.OfferedRestart()
	switch {
	case !offered:
		return false, nil
	case now.Seq == f.restartedAt: // the stream may still hold statuses from before
		return true, nil
	case len(f.restarted) == maxRestarts:
		return false, nil
	}
	order := client.Command{Actor: actor, Kind: "restart", Node: &id}
	err := f.client.Node(ctx, f.name, order)
	var refusal *client.Refusal
	if errors.As(err, &refusal) && refusal.Plan != nil {
		order.Digest = refusal.Plan.Digest
		err = f.client.Node(ctx, f.name, order)
	}
	if errors.As(err, &refusal) {
		f.sayRefusal(now, "the restart cannot start yet: ", refusal)
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("restart node %d: %w", id, err)
	}
	f.restarted, f.restartedAt = append(f.restarted, id), now.Seq
	f.announce(now, fmt.Sprintf("approved the restart of node %d: %s", id, now.Story.Headline))
	return true, nil
}

// approveRepairs stands in for the operator whom the procedure documented asks. A refusal means
// that the offer has changed, so the next status decides.
func (f *follower) approveRepairs(ctx context.Context, now status.Status) error {
	if !slices.ContainsFunc(now.Commands(), func(a status.Act) bool { return a.Verb == "repair" }) {
		return nil
	}
	order := client.Command{Actor: actor}
	err := f.client.Repair(ctx, f.name, order)
	var refusal *client.Refusal
	if errors.As(err, &refusal) && refusal.Plan != nil && len(refusal.Plan.BeyondGuide) > 0 {
		order.Digest = refusal.Plan.Digest
		if err = f.client.Repair(ctx, f.name, order); err == nil {
			f.announce(now, "approved "+strings.Join(refusal.Plan.BeyondGuide, " and "))
		}
	}
	if errors.As(err, &refusal) {
		return nil
	}
	return err
}
