package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/churn"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/server/client"
)

// runLimit is when a migration that does not end by itself is given up, beside
// its soak. A step without progress is blocked long before.
const runLimit = 15 * time.Minute

// errTooLong ends following a migration that neither finished nor blocked.
var errTooLong = errors.New("the migration neither finished nor blocked within the time limit")

// follower prints the timeline and approves each offered plan by its digest.
type follower struct {
	client   *client.Client
	name     string // of the migration
	out      io.Writer
	timeline *timeline
	openView OpenView // nil for plain lines
	view     View
	course   course
	// patience is how long the migration may stand without a plan running, 0 for
	// ever: a gate that holds it then has held it.
	patience time.Duration
	// began tells a block of an earlier run, which is tried again once.
	began   time.Time
	changes *churn.Churn // nil without --churn

	idle        *time.Timer // ends the patience; nil: none
	retried     bool
	acted       bool   // a plan was approved
	approved    string // the digest; the stream may still hold statuses from before
	refused     string // what was said last of a refusal
	last        status.Status
	restarted   []int32 // nodes, once for each restart that was approved as a remedy
	restartedAt uint64  // the journal position of the status that offered the last one
}

// View shows a rehearsal at a terminal, in place of its timeline. It prints what is written to it.
type View interface {
	io.Writer
	Show(status.Status)
	Close()
}

// OpenView starts a View of the rehearsal's service.
type OpenView func(context.Context, *client.Client) View

// course is where a rehearsal turns and ends, beside the straight way forward.
type course interface {
	// see takes one status in. busy: nothing is to be approved now; done: the
	// rehearsal is at its end.
	see(ctx context.Context, f *follower, now status.Status) (busy, done bool, err error)
}

// errHeld ends following a migration that stood for longer than the patience.
var errHeld = errors.New("held")

// follow goes on until the rehearsal is at its end (nil) or blocked
// (*BlockedError), or limit has passed; 0 is no limit.
func (f *follower) follow(ctx context.Context, limit time.Duration) error {
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if limit > 0 {
		defer time.AfterFunc(limit, func() { cancel(errTooLong) }).Stop()
	}
	if f.patience > 0 {
		f.idle = time.AfterFunc(f.patience, func() { cancel(errHeld) })
		defer f.idle.Stop()
	}
	if f.openView != nil {
		f.view = f.openView(limited, f.client)
		defer f.view.Close()
		f.out = f.view
	}
	var end error
	err := f.client.Watch(limited, f.name, func(now status.Status) bool {
		done, err := f.see(limited, now)
		end = err
		return done || err != nil
	}, func(bool) {}) // the service runs in this process
	switch cause := context.Cause(limited); {
	case errors.Is(cause, errTooLong):
		return fmt.Errorf("%w (%s); last status: %s", errTooLong, limit, f.last.Story.Headline)
	case errors.Is(cause, errHeld):
		return held(f.last, f.patience)
	default:
		return errors.Join(err, end)
	}
}

// see takes one status in; done when the rehearsal is at its end.
func (f *follower) see(ctx context.Context, now status.Status) (done bool, err error) {
	f.wait(now)
	f.last = now
	f.show(now)
	if now.RunStatus != status.NeedsApproval {
		f.approved = ""
	}
	if err := f.approveRepairs(ctx, now); err != nil {
		return false, fmt.Errorf("approve a repair: %w", err)
	}
	if restarting, err := f.restartAsOffered(ctx, now); restarting || err != nil {
		return false, err
	}
	if f.changes != nil && now.Step != nil && now.Step.Kind == plan.Roll && now.Plan != nil && now.Plan.Name == string(cluster.Hybrid) {
		f.changes.RemoveClientQuota()
	}
	if now.RunStatus == status.Blocked {
		return false, f.blocked(ctx, now)
	}
	if busy, done, err := f.course.see(ctx, f, now); busy || done || err != nil {
		return done, err
	}
	switch now.RunStatus {
	case status.Finished:
		return true, nil
	case status.NeedsApproval:
		return false, f.approve(ctx, now)
	default:
		return false, nil
	}
}

func (f *follower) show(now status.Status) {
	if f.view != nil {
		f.view.Show(now)
		return
	}
	for _, line := range f.timeline.next(now, time.Now()) {
		fmt.Fprintln(f.out, line)
	}
}

// announce reports what the rehearsal has done. A view shows that as part of the history.
func (f *follower) announce(now status.Status, text string) {
	if f.view == nil {
		fmt.Fprintln(f.out, f.timeline.say(time.Now(), now, text))
	}
}

// wait lets the patience run while no plan does, and while a soak waits for its
// gates, which has no time limit of its own. Other steps have.
func (f *follower) wait(now status.Status) {
	stood, stands := standing(f.last), standing(now)
	switch {
	case f.idle == nil:
	case !stands:
		f.idle.Stop()
	case !stood:
		f.idle.Reset(f.patience)
	}
}

func standing(s status.Status) bool {
	switch {
	case s.RunStatus != status.Executing && s.RunStatus != status.Reverting:
		return true
	case s.Step == nil:
		return false
	default:
		paused := s.Soak != nil && s.Soak.PausedBecause != nil
		return s.Step.Kind == plan.SoakBegin || s.Step.Kind == plan.SoakEnd && paused
	}
}

// blocked ends the rehearsal, or tries a block of an earlier run again: whoever
// gave the same command once more has removed its cause.
func (f *follower) blocked(ctx context.Context, now status.Status) error {
	if now.Blocked == nil || !now.Blocked.At.Before(f.began) {
		return blocked(now)
	}
	if f.retried {
		return nil // the stream may still hold statuses from before
	}
	f.retried = true
	f.announce(now, "retrying the step that blocked an earlier run: "+now.Blocked.What)
	if err := f.client.Retry(ctx, f.name, client.Command{Actor: actor}); err != nil {
		return fmt.Errorf("retry: %w", err)
	}
	return nil
}

// approve starts the offered plan unless it is the one approved already. A
// refusal is no failure: what the plan was made from has moved on, and the
// next status shows it.
func (f *follower) approve(ctx context.Context, now status.Status) error {
	if now.Plan == nil || now.Plan.Running || now.Plan.Digest == f.approved {
		return nil
	}
	order := client.Command{Actor: actor, Digest: now.Plan.Digest}
	if now.Plan.Final() {
		order.Confirm = f.name
	}
	err := f.client.Advance(ctx, f.name, order)
	var refusal *client.Refusal
	switch {
	case errors.As(err, &refusal):
		f.sayRefusal(now, "not approved yet: ", refusal)
		return nil
	case err != nil:
		return fmt.Errorf("approve the plan %s: %w", now.Plan.Goal(), err)
	}
	f.acted, f.approved, f.refused = true, now.Plan.Digest, ""
	f.announce(now, fmt.Sprintf("approved the plan %s: %d steps, digest %.12s", now.Plan.Goal(), len(now.Plan.Steps), now.Plan.Digest))
	return nil
}

// goBack asks for a plan back and starts it by its digest,
// as a person would. A refusal is said, and the next status shows what it is about.
func (f *follower) goBack(ctx context.Context, now status.Status, to cluster.Phase) (started bool, err error) {
	order := client.Command{Actor: actor, To: string(to)}
	err = f.client.Revert(ctx, f.name, order)
	var refusal *client.Refusal
	if errors.As(err, &refusal) && refusal.Plan != nil {
		order.Digest, order.Confirm = refusal.Plan.Digest, f.name
		err = f.client.Revert(ctx, f.name, order)
	}
	if errors.As(err, &refusal) {
		f.sayRefusal(now, "the revert cannot start yet: ", refusal)
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("revert to %s: %w", to, err)
	}
	f.refused = ""
	f.announce(now, fmt.Sprintf("reverting to %s, digest %.12s", inWords(to), order.Digest))
	return true, nil
}

// sayRefusal prints a refusal unless it repeats the last one.
func (f *follower) sayRefusal(now status.Status, prefix string, refusal *client.Refusal) {
	if refusal.Message != f.refused {
		f.refused = refusal.Message
		fmt.Fprintln(f.out, f.timeline.say(time.Now(), now, prefix+refusal.Message))
	}
}

func inWords(to cluster.Phase) string {
	if to == plan.FormerSoftware {
		return "the previous Kafka version"
	}
	return "ZooKeeper mode"
}

// blocked is the block with every gate that holds something up.
func blocked(now status.Status) *BlockedError {
	e := &BlockedError{What: now.Detail}
	if now.Blocked != nil {
		e.What, e.ToDo = now.Blocked.What, now.Blocked.ToDo
	}
	for _, g := range now.Gates {
		if g.Verdict != "pass" && len(g.Blocks) > 0 {
			e.Gates = append(e.Gates, fmt.Sprintf("gate %s: %s: %s (source: %s)", g.Name, g.Verdict, g.Evidence, cmp.Or(g.Source, "nobody")))
		}
	}
	return e
}

// held is a migration that stood for longer than the patience.
func held(now status.Status, patience time.Duration) error {
	e := blocked(now)
	e.What = fmt.Sprintf("waited for %s: %s", patience, now.Detail)
	return e
}
