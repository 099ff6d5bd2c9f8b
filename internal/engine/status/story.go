package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// StoryState is the state of a migration as shown to operators.
type StoryState string

const (
	StoryLooking  StoryState = "looking"
	StoryYourTurn StoryState = "your-turn"
	StoryWorking  StoryState = "working"
	StoryWaiting  StoryState = "waiting" // continues automatically
	StoryPaused   StoryState = "paused"
	StoryStopped  StoryState = "stopped" // needs an operator
	StoryDone     StoryState = "done"
)

// StoryStates returns all states.
func StoryStates() []StoryState {
	return []StoryState{StoryLooking, StoryYourTurn, StoryWorking, StoryWaiting, StoryPaused, StoryStopped, StoryDone}
}

// Story is the status summary: headline, reason and next action. The CLI, the dashboard and
// notifications display it unchanged.
type Story struct {
	State    StoryState  `json:"state"`
	Problem  ConditionID `json:"problem,omitempty"` // set if the summary reports the first problem
	Back     bool        `json:"back"`              // a revert is running
	Headline string      `json:"headline"`
	Why      string      `json:"why"`
	ToDo     string      `json:"todo"`
	Act      *Act        `json:"act"`
	Skip     *Act        `json:"skip,omitempty"` // the alternative to Act if the plan is optional or can be abandoned
	// Progress counts node restarts, or the steps of a revert. It is nil if there are none.
	Progress    *Progress  `json:"progress"`
	Since       *time.Time `json:"since"`
	SecondsLeft *float64   `json:"seconds_left"`
	More        int        `json:"more"` // number of additional causes
	// CauseID identifies the first problem that holds the migration, so that it is notified only once.
	CauseID string `json:"-"`
}

// Act is the suggested next action for the operator.
type Act struct {
	Verb  string `json:"verb"`
	Label string `json:"label"`
	CLI   string `json:"cli"`
	Host  string `json:"host,omitempty"` // where to run an external command
	Node  string `json:"node,omitempty"` // of a node command: an ID, brokers, controllers or all

	// To is the target of a revert, so that the dashboard opens the same plan as the command.
	To   cluster.Phase `json:"-"`
	Gate string        `json:"-"` // of an override
}

// Progress counts the completed work of a plan.
type Progress struct {
	Done int    `json:"done"`
	Of   int    `json:"of"`
	Unit string `json:"unit"` // brokers, controllers, nodes or steps
}

const (
	nothing       = "nothing"
	planWaitsNote = "The plan restarts no further node until its gates pass."
	revertPrefix  = "Reverting: "
)

// Advice formats an action as a sentence.
func Advice(action string) string {
	if action == nothing {
		return "No action needed."
	}
	return action
}

// tell builds the summary of an otherwise complete status.
func tell(in Input, s Status, detected []Problem) Story {
	causes := lists.Filter(detected, func(p Problem) bool { return p.causeID != "" })
	out := describeActivity(in, s)
	if len(s.Problems) > 0 && problemTakesPriority(in, s, out) {
		out = s.Problems[0].summarize(in, out.State, len(causes) > 0)
	}
	out.SecondsLeft, out.Progress = s.ETASeconds, progressOf(in)
	switch run := in.State.Run; {
	case out.Problem != "": // the time in a phase or a step is not the age of a problem
	case run != nil && out.State == StoryWorking:
		out.Since = stamp(phases.Latest(run.Approved, run.ResumedAt, in.State.UnpausedAt))
	default:
		out.Since = cmp.Or(out.Since, s.Since)
	}
	if len(causes) > 0 {
		out.CauseID, out.More = causes[0].causeID, len(causes)-1
	}
	if in.reverts() || in.restoresInRevert() {
		out.Back, out.Headline = true, revertPrefix+uncapitalize(out.Headline)
	}
	return out
}

// problemTakesPriority reports whether the summary should show the first problem instead of
// migrator's current activity.
func problemTakesPriority(in Input, s Status, current Story) bool {
	p := s.Problems[0]
	_, open := in.State.OpenStep()
	switch pending, manual := errandNow(s.Manual); {
	case in.halted():
		return true
	case in.Course.Adoption != nil && in.Decision.Verb == phases.Ask && len(in.Course.Adoption.Corrections) > 0:
		return p.ID == MetadataDiverged && !p.Recovering // the plan is the remedy for everything else
	case manual: // the manual action may fix the problem, unless it takes down another node
		causedByTheWait := p.ID == SectionInterrupted || p.ID == StepSlow
		return p.rank <= urgent && !causedByTheWait && pending.Action.Disruptive()
	case p.ID == zooKeeperDegraded: // it never alerts, so only the banner can request the repair
		return current.ToDo == nothing && in.Hold == nil
	case p.ID == FileEdited && !p.Recovering && phases.Paused(in.State): // a resume alone would not continue the plan
		return true
	case p.rank != holding:
		return p.rank < holding
	case in.State.Finished:
		return true
	default:
		idle := !open || in.Decision.Verb == phases.Wait || inSoakStep(&in)
		notable := p.ID == StepSlow || p.Severity != SeverityNone
		nothingElseToSay := current.ToDo == nothing && in.Hold == nil && in.Decision.Verb != phases.Ask
		return (idle || notable) && nothingElseToSay
	}
}

func (p Problem) needsRetry(in *Input) bool {
	if p.ID != StepBlocked {
		return false
	}
	b := in.State.Blocked
	return !b.Automatic() || p.Command == nil && !b.AwaitsLock()
}

// summarize formats a problem as a summary. state is the state of migrator's current activity, and
// blocking indicates that a problem has interrupted that activity.
func (p Problem) summarize(in Input, state StoryState, blocking bool) Story {
	out := Story{State: state, Problem: p.ID, Headline: p.Headline, Why: p.Cause, ToDo: p.Action, Act: p.Command, Skip: abandonAct(in), Since: stamp(p.Since)}
	noPlanWillRepair := in.State.Finished && blocking && !p.Recovering
	overdue := p.ID == StepSlow || p.ID == SoakStalled
	switch {
	case in.halted():
		out.State = StoryStopped
		if p.needsRetry(&in) {
			out.Act = retryAct(&in)
		}
	case p.needsOperator || noPlanWillRepair:
		out.State = StoryYourTurn
	case state == StoryPaused: // nothing continues when the problem ends
	case blocking || p.Recovering || overdue:
		out.State = StoryWaiting
	}
	planWaits := in.State.Run != nil && out.State != StoryStopped && in.Decision.Verb == phases.Wait
	if planWaits && !in.held && !inSoakStep(&in) {
		out.Why = humanize.Sentences(out.Why, p.effectOnPlan(&in))
	}
	return out
}

// effectOnPlan describes how the running plan behaves while the problem lasts. Not every problem
// fails one of its gates.
func (p Problem) effectOnPlan(in *Input) string {
	gated := len(in.Decision.Awaits) == 0 || slices.ContainsFunc(in.Decision.Awaits, func(set string) bool { _, blocked := in.Judgement.Holding(set); return blocked })
	switch {
	case in.State.Drilling() && !drillOnTime(in) && !p.Recovering:
		return "The failover drill is overdue. It stops no further controller, and blocks when it times out."
	case in.State.Drilling():
		return "Meanwhile, a failover drill is finishing: migrator restarts the previous active controller, and stops no other."
	case p.Recovering, p.rank == background, p.holdsNothing && !in.State.Finalizing():
		return ""
	case finalizeCanBeReverted(in):
		return "Finalize continues whenever its gates pass. Let it finish, unless you intend to revert: in that case, pause first."
	case len(in.State.StoppedByUs()) > 0:
		return "migrator finishes the restart of " + nodeList(*in, in.State.StoppedByUs()) + " that it has begun. " + planWaitsNote
	case len(in.Busy) > 0:
		return "migrator completes the action that it has begun. " + planWaitsNote
	case gated:
		return planWaitsNote
	default:
		return ""
	}
}

// describeActivity summarizes migrator's current work or the input that it needs.
func describeActivity(in Input, s Status) Story {
	switch {
	case in.State.Finished:
		return describeFinished(in)
	case !in.Seen && in.State.Seq > 1:
		return Story{State: StoryLooking, Headline: "migrator has just started and is checking the cluster.", ToDo: nothing}
	case !in.Seen:
		return Story{State: StoryLooking, Headline: "Checking the cluster before the next plan is offered.", ToDo: nothing}
	}
	if e, ok := errandNow(s.Manual); ok {
		return Story{State: StoryYourTurn, Headline: e.short(in), Why: "this node is operated manually", ToDo: "Perform the action. migrator detects when it is done.", Act: command(e)}
	}
	open, isOpen := in.State.OpenStep()
	switch {
	case phases.Paused(in.State):
		return offerRevert(in, s.Revert, describePaused(in))
	case in.Hold != nil:
		return held(in)
	case in.Decision.Verb == phases.Ask && in.Decision.Offer != nil:
		return describeOffer(in, *in.Decision.Offer, s.Problems)
	case isOpen:
		return pausing(in, open, describeStep(in, open))
	case in.State.Member() != nil:
		return Story{State: StoryWorking, Headline: membershipHeadline(in), Why: waitingFor(in), ToDo: nothing}
	case in.State.Run != nil:
		return Story{State: StoryWorking, Headline: "Preparing the next step.", ToDo: nothing}
	case (hasLaterPlans(in) || in.Course.Adoption != nil) && isUnplannable(in):
		return Story{State: StoryWaiting, Headline: "The next plan cannot be built.", Why: in.OfferFault, ToDo: "Fix the cause. The plan is then offered automatically."}
	case in.State.Phase == cluster.Finalize && !in.State.Onward:
		return Story{State: StoryLooking, Headline: "Verifying that all nodes run without ZooKeeper.", Why: waitingFor(in), ToDo: nothing}
	default:
		return Story{State: StoryLooking, Headline: "Checking the cluster before the next plan is offered.", Why: waitingFor(in), ToDo: nothing}
	}
}

func describeFinished(in Input) Story {
	out := Story{State: StoryDone, Headline: "The cluster runs on KRaft, without ZooKeeper.", ToDo: "If ZooKeeper still runs, stop it when no other system uses it. Keep the evidence report.", Act: act("evidence", "Report", cmdline.For(in.Name, "migrator migration evidence"))}
	if in.table.Get(commands.Retire, "").Possible {
		out.ToDo = "Keep the evidence report. To stop ZooKeeper when no other system uses it, run " + cmdline.For(in.Name, "migrator migration retire").Code() + "."
	}
	if isZooKeeperRetired(in) {
		out.Headline, out.ToDo = "The cluster runs on KRaft, and ZooKeeper is stopped.", "Keep the evidence report."
		out.Why = "decommission.md in the manual lists the changes that remain outside Kafka"
	}
	if awaitsHandBack(in) {
		out.ToDo += " Before the next helm upgrade, apply the values from " + cmdline.For(in.Name, "migrator migration export --format helm").Code() + "."
	}
	return out
}

func describePaused(in Input) Story {
	resume := act("resume", "Resume", cmdline.For(in.Name, "migrator resume"))
	if in.State.Phase == cluster.Hybrid {
		return Story{State: StoryPaused, Headline: "Paused in hybrid: the brokers run in two different modes.", Why: "the cluster should not stay in this phase", ToDo: "Resume or revert the migration.", Act: resume}
	}
	out := Story{State: StoryPaused, ToDo: "Resume when you are ready.", Act: resume}
	out.Headline = fmt.Sprintf("Paused by %s since %s.", operator(in.State.PausedBy), formatClock(in.State.PausedAt))
	if inSoakStep(&in) {
		out.Why = "the soak continues to count, but no further step starts"
	}
	return out
}

// progressOf counts the nodes that the running plan restarts, or the steps of a revert.
func progressOf(in Input) *Progress {
	run := in.State.Run
	if run == nil {
		return nil
	}
	all, done := run.Plan.Steps, doneSteps(run)
	if run.Plan.Revert {
		return &Progress{len(done), len(all), "steps"}
	}
	nodes := restartedBy(all)
	return pointerIf(Progress{len(restartedBy(done)), len(nodes), in.roleOf(nodes) + "s"}, len(nodes) > 0)
}

func act(verb, label string, command cmdline.Command) *Act {
	return &Act{Verb: verb, Label: label, CLI: command.String()}
}

// uncapitalize lowercases the first letter of a sentence for embedding in another. Mixed-case names
// keep their capitals.
func uncapitalize(headline string) string {
	first, _, _ := strings.Cut(headline, " ")
	if first == "" || first != strings.ToUpper(first[:1])+strings.ToLower(first[1:]) {
		return headline // ZooKeeper, KRaft
	}
	return strings.ToLower(headline[:1]) + headline[1:]
}

func formatClock(t time.Time) string { return t.UTC().Format("15:04 UTC") }

// maxWhyBytes limits the length of a reason. The gates and the journal have the full text.
const maxWhyBytes = 240

func truncateReason(text string) string { return sanitize.Brief(text, maxWhyBytes) }

// leadWithWorstHarm keeps a lesser problem from taking the headline of an accepted outage.
func (s *Status) leadWithWorstHarm() {
	if t := &s.Story; t.Problem != "" && s.Problems[0].Accepted {
		worst := s.Problems[0]
		t.Problem, t.Headline = worst.ID, worst.Headline
		t.Why = humanize.Sentences(worst.Cause, "This was accepted, so the action is for the next problem.")
	}
}

func doneSteps(run *record.Run) []plan.Step {
	return lists.Filter(run.Plan.Steps, func(st plan.Step) bool { return !run.Done[st.ID].IsZero() })
}

// restartedBy lists a node once for each of its restarts.
func restartedBy(steps []plan.Step) []int32 {
	rolls := lists.Filter(steps, func(st plan.Step) bool { return st.Kind == plan.Roll })
	return lists.FlatMap(rolls, func(st plan.Step) []int32 { return st.Batch })
}
