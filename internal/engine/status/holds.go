package status

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
)

// Scheduled is an approved plan that has not started.
type Scheduled struct {
	Plan      string     `json:"plan"`
	Digest    string     `json:"digest"`
	By        string     `json:"by"`
	At        time.Time  `json:"at"`         // of the approval
	NotBefore *time.Time `json:"not_before"` // the chosen time, if any
	// Start is the chosen time or the next change window. It is nil once that has come.
	Start *time.Time `json:"start,omitempty"`
}

// Pause is an accepted pause.
type Pause struct {
	By    string    `json:"by"`
	At    time.Time `json:"at"`
	Fleet bool      `json:"fleet"` // it ends when the wave or the fleet is resumed
	// RevertTo is the target of the revert that was requested with this pause, if any.
	RevertTo cluster.Phase `json:"revert_to,omitempty"`
}

// Canceled is a scheduled approval that the service has canceled.
type Canceled struct {
	Plan string    `json:"plan"`
	Why  string    `json:"why"`
	At   time.Time `json:"at"`
	// Action is the action that the operator must do or repeat.
	Action string `json:"action"`
}

// Text describes the cancellation.
func (c Canceled) Text() string {
	return "the approval of the plan " + c.Plan + " was canceled: " + c.Why
}

// describeSchedule adds what holds an approved plan. It follows the story, which it may reword.
func (s *Status) describeSchedule(in Input) {
	s.Hold, s.Windows = in.Hold, in.Config.Windows
	if in.State.Paused && !in.State.Finished {
		s.Pause = &Pause{in.State.PausedBy, in.State.PausedAt, in.State.FleetPause, in.State.RequestedRevert()}
	}
	if in.Offer != nil && s.Plan != nil && !s.Plan.Running {
		s.Plan.Timing, s.Plan.Hold = schedule.Describe(in.Config.Windows, *in.Offer, in.Now), in.OfferHold
	}
	if c := in.State.Canceled; c != nil {
		s.Canceled = &Canceled{c.Plan, c.Why, c.At, afterCancellation(in.Name, c.Unscheduled)}
		if s.RunStatus == NeedsApproval && !s.Approvals.Pending() && s.Story.Problem == "" {
			s.Story.State, s.Story.Why, s.Story.ToDo = StoryYourTurn, s.Canceled.Text(), s.Canceled.Action
		} else if s.Story.DiscouragesApproval() {
			s.Story.Why += "; " + s.Canceled.Text()
		}
	}
	if a := in.State.Scheduled; a != nil {
		s.Scheduled = &Scheduled{a.Plan, a.Digest, a.By, a.At, stamp(a.NotBefore), nil}
		// While a gate fails, no plan is offered and none is held, but the approval stays in effect.
		if h := cmp.Or(in.Hold, schedule.OfPlan(in.Config.Windows, *cmp.Or(in.Offer, new(plan.Plan)), a.NotBefore, in.Now)); h != nil {
			s.Scheduled.Start = h.Until
		}
	}
	if in.Hold != nil {
		s.ETASeconds, s.Story.SecondsLeft, s.Overdue = nil, nil, false
	}
}

func afterCancellation(name string, u record.Unscheduled) string {
	switch {
	case !u.Unhealthy:
		return "Review the plan, then approve it again."
	case u.Plan == string(cluster.Finalize):
		return "Find the cause of the fault, and run " + cmdline.For(name, "migrator migration compare").Code() + ". Then approve the plan again; the soak and the drills remain valid."
	default:
		return "Find the cause of the fault. Then review the plan, and approve it again."
	}
}

// held is the story while the time or another cluster keeps a plan or a step from starting.
func held(in Input) Story {
	out := Story{State: StoryWaiting, Why: in.Hold.Why, ToDo: nothing}
	what := map[schedule.Reason]string{schedule.Time: "its start time", schedule.Configuration: "a change in migrations.yaml to be applied", schedule.Window: "a change window", schedule.Wave: "an earlier cluster",
		schedule.Limit: "other clusters to finish their restarts", schedule.Host: "another cluster's restart on a shared host",
		schedule.Ensemble: "other clusters to leave the ZooKeeper ensemble"}[in.Hold.Reason]
	switch {
	case in.State.Run != nil:
		out.Headline = "The next step is waiting for " + what + "."
	case in.State.Scheduled != nil:
		out.Headline, out.Since = "The plan "+in.State.Scheduled.Plan+" is approved and waiting for "+what+".", stamp(in.State.Scheduled.At)
	default:
		out.Headline = "The next plan is waiting for " + what + "."
	}
	if in.Hold.Reason == schedule.Window && in.Hold.Until == nil {
		out.State, out.ToDo = StoryYourTurn, "Correct `windows` in migrations.yaml, and reload the service."
	}
	if in.Hold.Reason == schedule.Configuration {
		out.State, out.ToDo = StoryYourTurn, "Restart the service, or correct migrations.yaml and reload it."
	}
	return out
}

// Waves returns the wave of each migration, or nil if none follows another.
func Waves(all []Status) map[string]int {
	if !slices.ContainsFunc(all, func(s Status) bool { return len(s.After) > 0 }) {
		return nil
	}
	after := map[string][]string{}
	for _, s := range all {
		after[s.Name] = s.After
	}
	return config.Waves(after)
}

// Starts is when a scheduled plan or a held step starts, or what it waits for. It is empty without one.
func (s Status) Starts() string {
	switch {
	case s.Scheduled != nil && s.Pause != nil:
		return "after resume"
	case s.Scheduled != nil && s.Scheduled.Start != nil:
		return schedule.Clock(*s.Scheduled.Start)
	case s.Scheduled != nil && s.Hold == nil:
		return "when gates pass"
	case s.Hold == nil:
		return ""
	case s.Hold.Until != nil:
		return schedule.Clock(*s.Hold.Until)
	}
	return map[schedule.Reason]string{schedule.Configuration: "after restart or reload", schedule.Window: "no window", schedule.Wave: "after earlier wave", schedule.Limit: "after other rolls",
		schedule.Host: "after shared host", schedule.Ensemble: "after shared ensemble"}[s.Hold.Reason]
}
