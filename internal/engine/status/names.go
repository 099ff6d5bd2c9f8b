package status

import (
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
)

// The states that are shown to users. JSON has two older sets of values, RunStatus and StoryState,
// which are not shown.
const (
	StateObserving      = "Observing"
	StateNeedsApproval  = "Needs approval"
	StateActionRequired = "Action required"
	StateRunning        = "Running"
	StateWaiting        = "Waiting"
	StatePaused         = "Paused"
	StateBlocked        = "Blocked"
	StateFinished       = "Finished"
	// LabelCritical is a severity. It replaces the state in a label.
	LabelCritical = "Critical"
	// LabelRecovering replaces it while the problem is clearing.
	LabelRecovering = "Recovering"
)

// Labels lists every result of Label, the most urgent first.
func Labels() []string {
	return []string{LabelCritical, StateBlocked, StateActionRequired, StateNeedsApproval, LabelRecovering, StatePaused, StateWaiting, StateObserving, StateRunning, StateFinished}
}

// Name is the displayed state.
func (t Story) Name() string {
	if t.State == StoryYourTurn && t.Act.is("advance", "revert") {
		return StateNeedsApproval
	}
	return map[StoryState]string{
		StoryLooking: StateObserving, StoryYourTurn: StateActionRequired, StoryWorking: StateRunning, StoryWaiting: StateWaiting,
		StoryPaused: StatePaused, StoryStopped: StateBlocked, StoryDone: StateFinished,
	}[t.State]
}

// DiscouragesApproval reports whether a plan can be approved although a problem should be fixed first.
func (t Story) DiscouragesApproval() bool {
	return t.Problem != "" && t.Act.is("advance")
}

// State is the displayed state.
func (s Status) State() string { return s.Story.Name() }

// Label is the displayed state, and since when it has applied. A critical severity takes
// the place of the state: an outage must not read as "Waiting". Nor must a problem that asks for an action.
func (s Status) Label() (label string, since *time.Time) {
	lead, troubled := s.Lead()
	conditions := s.Conditions()
	worst, _ := lists.Find(s.Problems, func(p Problem) bool { return p.Severity == SeverityCritical })
	switch {
	case lead.Recovering:
		return LabelRecovering, nil
	case s.Critical() && len(conditions) > 0 && !worst.Recovering:
		return LabelCritical, stamp(conditions[0].Since)
	case s.Approvals.Pending():
		return StateNeedsApproval, stamp(s.Approvals.Given[0].At)
	case lead.ID == notConfirmed:
		return StateObserving, s.Story.Since
	case s.Story.DiscouragesApproval() && lead.Transient:
		return StateWaiting, s.Story.Since
	case s.Story.DiscouragesApproval(), troubled && !lead.Transient && slices.Contains([]StoryState{StoryLooking, StoryWorking, StoryWaiting, StoryPaused}, s.Story.State):
		return StateActionRequired, s.Story.Since
	default:
		return s.State(), s.Story.Since
	}
}

// Position is how far the cluster has come. The plans after the migration have no phase
// of their own, and "phase finalize" would suggest that they are irreversible.
func (s Status) Position() string {
	switch {
	case s.Phase == nil:
		return "phase unknown"
	case s.RunStatus == Finished || !slices.Contains(s.Journey, Leg{string(cluster.Finalize), "done"}):
		return "phase " + string(*s.Phase)
	case s.Plan != nil && !s.Plan.Revert:
		return "migration finalized, plan " + s.Plan.Name
	default:
		return "migration finalized"
	}
}

// PreflightCommand runs preflight with the service's own configuration.
func (s Status) PreflightCommand() string { return preflightCommand(s.Name, s.ConfigPath).String() }

func preflightCommand(name, configPath string) cmdline.Command {
	if configPath == "" {
		return cmdline.For(name, "migrator preflight")
	}
	return cmdline.For(name, "migrator preflight --config %v", configPath)
}
