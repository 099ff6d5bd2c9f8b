package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// StoryState is in which way a migration stands, for a person who has not slept.
type StoryState string

const (
	StoryLooking  StoryState = "looking"
	StoryYourTurn StoryState = "your-turn"
	StoryWorking  StoryState = "working"
	StoryWaiting  StoryState = "waiting" // it goes on by itself
	StoryPaused   StoryState = "paused"
	StoryStopped  StoryState = "stopped" // it needs a person
	StoryDone     StoryState = "done"
)

// StoryStates lists them all.
func StoryStates() []StoryState {
	return []StoryState{StoryLooking, StoryYourTurn, StoryWorking, StoryWaiting, StoryPaused, StoryStopped, StoryDone}
}

// Story is the status as one reads it once: what happens, why, and what to do. CLI,
// page and messages show it as it is.
type Story struct {
	State    StoryState  `json:"state"`
	Problem  ConditionID `json:"problem,omitempty"` // set if the story states the first of the problems
	Back     bool        `json:"back"`              // the cluster goes back to ZooKeeper
	Headline string      `json:"headline"`
	Why      string      `json:"why"`
	ToDo     string      `json:"todo"`
	Act      *Act        `json:"act"`
	Skip     *Act        `json:"skip,omitempty"` // the alternative to Act if the plan is optional or can be abandoned
	// Progress counts what the plan does to nodes; null where it does nothing to them.
	Progress    *Progress  `json:"progress"`
	Since       *time.Time `json:"since"`
	SecondsLeft *float64   `json:"seconds_left"`
	More        int        `json:"more"` // further causes
	Causes      []Cause    `json:"causes"`
}

// Act is what a person would most likely do now.
type Act struct {
	Verb  string `json:"verb"`
	Label string `json:"label"`
	CLI   string `json:"cli"`
	Host  string `json:"host,omitempty"` // where to run a command that is not migrator's
}

// Cause is a problem that holds the migration, in the format of earlier releases.
type Cause struct {
	ID       string   `json:"id"`
	Headline string   `json:"headline"`
	Why      string   `json:"why"`
	ToDo     string   `json:"todo"`
	Nodes    []int32  `json:"nodes"`
	Gates    []string `json:"gates"`
	Hides    []string `json:"hides"`
}

// Progress is how far a plan is.
type Progress struct {
	Done int    `json:"done"`
	Of   int    `json:"of"`
	Unit string `json:"unit"` // brokers, controllers, nodes or steps
}

const (
	nothing   = "nothing"
	planWaits = "The plan restarts no further node until its gates pass."
	reverting = "Reverting: "
)

// Advice is an action as a sentence.
func Advice(action string) string {
	if action == nothing {
		return "No action needed."
	}
	return action
}

// tell makes the story of a status that is whole otherwise.
func tell(in Input, s Status, detected []Problem) Story {
	causes := []Cause{}
	for _, p := range detected {
		if p.causeID != "" {
			causes = append(causes, Cause{p.causeID, p.Headline, p.Cause, p.Action, p.Nodes, list(p.Gates), list(p.Hides)})
		}
	}
	out := activity(in, s)
	if len(s.Problems) > 0 && leads(in, s, out) {
		out = s.Problems[0].story(in, out.State, len(causes) > 0)
	}
	out.Causes, out.SecondsLeft, out.Progress = causes, s.ETASeconds, progressOf(in)
	// After finalize, the time in the phase says nothing about the age of a problem.
	if finalized := in.State.Finished || in.State.Onward; out.Since == nil && (!finalized || len(causes) == 0 || in.State.Run != nil) {
		out.Since = s.Since
	}
	if run := in.State.Run; run != nil && out.State == StoryWorking && out.Problem == "" {
		out.Since = stamp(phases.Latest(run.Approved, run.ResumedAt, in.State.UnpausedAt))
	}
	if len(causes) > 0 {
		out.More = len(causes) - 1
	}
	if run := in.State.Run; run != nil && run.Plan.Revert {
		out.Back, out.Headline = true, reverting+within(out.Headline)
	}
	return out
}

// leads says whether the first problem matters more than what migrator is doing.
func leads(in Input, s Status, doing Story) bool {
	p := s.Problems[0]
	_, open := in.State.OpenStep()
	switch errand, manual := errandNow(s.Manual); {
	case in.Broken != "" || in.State.Blocked != nil:
		return true
	case manual: // it may be the cure, unless it takes down another node
		return p.rank <= urgent && p.ID != SectionInterrupted && p.ID != StepSlow && errand.Action.Disruptive()
	case p.ID == zooKeeperDegraded: // it never alerts, so only the banner can ask for the repair
		return doing.ToDo == nothing && in.Hold == nil
	case p.rank != holding:
		return p.rank < holding
	case in.State.Finished:
		return true
	default:
		waits := !open || in.Decision.Verb == phases.Wait || inSoakStep(&in) || p.ID == StepSlow || p.Severity != SeverityNone
		return waits && doing.ToDo == nothing && in.Hold == nil && in.Decision.Verb != phases.Ask
	}
}

// story formats a problem. state is that of migrator's activity, which holds says is interrupted.
func (p Problem) story(in Input, state StoryState, holds bool) Story {
	out := Story{State: state, Problem: p.ID, Headline: p.Headline, Why: p.Cause, ToDo: p.Action, Act: p.Command, Skip: abandonAct(in), Since: stamp(p.Since)}
	switch b := in.State.Blocked; {
	case in.Broken != "" || b != nil:
		if out.State = StoryStopped; p.ID == StepBlocked && (!b.Automatic() || p.Command == nil && b.Gate != gates.OneDriver) {
			out.Act = retryAct(&in)
		}
	case p.needsOperator || in.State.Finished && holds && !p.Recovering:
		out.State = StoryYourTurn
	case holds || p.Recovering || p.ID == StepSlow || p.ID == SoakStalled:
		out.State = StoryWaiting
	}
	if in.State.Run != nil && out.State != StoryStopped && in.Decision.Verb == phases.Wait && !in.held && !inSoakStep(&in) {
		out.Why = humanize.Sentences(out.Why, p.effectOnPlan(&in))
	}
	return out
}

// effectOnPlan says what the running plan does meanwhile. Not every problem fails one of its gates.
func (p Problem) effectOnPlan(in *Input) string {
	gated := len(in.Decision.Awaits) == 0 || slices.ContainsFunc(in.Decision.Awaits, func(set string) bool { _, holding := in.Judgement.Holding(set); return holding })
	switch {
	case in.State.Drilling() && !drillOnTime(in) && !p.Recovering:
		return "The failover drill is overdue. It stops no further controller, so you need not pause it, and it blocks when it times out."
	case in.State.Drilling():
		return "Meanwhile, a failover drill is finishing: migrator restarts the previous active controller, and stops no other."
	case p.Recovering:
		return ""
	case p.rank == background:
		return "The plan continues while its gates pass, so you need not pause it."
	case in.finalizeRuns() && revertOf(*in).Possible:
		return "Finalize continues whenever its gates pass. Let it finish, unless you intend to revert: in that case, pause first."
	case len(in.State.StoppedByUs()) > 0:
		return "migrator finishes the restart of " + nodeList(*in, in.State.StoppedByUs()) + " that it has begun. " + planWaits
	case len(in.Busy) > 0:
		return "migrator completes the action that it has begun. " + planWaits
	case gated:
		return planWaits
	case slices.Contains(p.Gates, gates.NoOtherDown) && len(exited(in, p.Nodes)) > 0:
		return "The next restart has a gate that holds it while a node is down."
	default:
		return "The plan is not held at the moment, but it checks the nodes and the ISR again before each broker restart."
	}
}

// activity is what migrator is doing, or asks for.
func activity(in Input, s Status) Story {
	switch {
	case in.State.Finished:
		return atTheLast(in)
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
		return paused(in)
	case in.Hold != nil:
		return held(in)
	case in.Decision.Verb == phases.Ask && in.Decision.Offer != nil:
		return offered(in, *in.Decision.Offer, s.Problems)
	case isOpen:
		return pausing(in, open, working(in, open))
	case in.State.Member() != nil:
		return Story{State: StoryWorking, Headline: changingMember(in), Why: waitingFor(in), ToDo: nothing}
	case in.State.Run != nil:
		return Story{State: StoryWorking, Headline: "Preparing the next step.", ToDo: nothing}
	case in.Config.Journey() && unplannable(in):
		return Story{State: StoryWaiting, Headline: "The next plan cannot be built.", Why: in.OfferFault, ToDo: "Fix the cause. The plan is then offered automatically."}
	case in.State.Phase == cluster.Finalize && !in.State.Onward:
		return Story{State: StoryLooking, Headline: "Verifying that all nodes run without ZooKeeper.", Why: waitingFor(in), ToDo: nothing}
	default:
		return Story{State: StoryLooking, Headline: "Checking the cluster before the next plan is offered.", Why: waitingFor(in), ToDo: nothing}
	}
}

func atTheLast(in Input) Story {
	out := Story{State: StoryDone, Headline: "The cluster runs on KRaft, without ZooKeeper.", ToDo: "Stop ZooKeeper when no other system uses it, and keep the evidence report.", Act: act("evidence", "Report", "migrator migration evidence "+in.Name)}
	if retired(in) {
		out.Headline, out.Why, out.ToDo = "The cluster runs on KRaft, and ZooKeeper is stopped.", "`migrator plan "+in.Name+" --journey` lists the changes that remain outside Kafka", "Keep the evidence report."
	}
	if len(in.Config.Pods()) > 0 {
		out.ToDo += " Before the next helm upgrade, apply the values from `migrator migration export " + in.Name + " --format helm`."
	}
	return out
}

func paused(in Input) Story {
	resume := act("resume", "Resume", "migrator resume "+in.Name)
	if in.State.Phase == cluster.Hybrid {
		return Story{State: StoryPaused, Headline: "Paused in hybrid: the brokers run in two different modes.", Why: "the cluster should not stay in this phase", ToDo: "Resume or revert the migration.", Act: resume}
	}
	return Story{State: StoryPaused, Headline: fmt.Sprintf("Paused by %s since %s.", cmp.Or(clip(in.State.PausedBy), "an operator"), clock(in.State.PausedAt)), ToDo: "Resume when you are ready.", Act: resume}
}

// progressOf counts the nodes that the running plan restarts, or its steps on a way back.
func progressOf(in Input) *Progress {
	run := in.State.Run
	if run == nil {
		return nil
	}
	p := &Progress{Unit: "steps"}
	if run.Plan.Revert {
		for _, st := range run.Plan.Steps {
			if p.Of++; !run.Done[st.ID].IsZero() {
				p.Done++
			}
		}
		return p
	}
	for _, st := range run.Plan.Steps {
		if st.Kind != plan.Roll {
			continue
		}
		if p.Of += len(st.Batch); !run.Done[st.ID].IsZero() {
			p.Done += len(st.Batch)
		}
	}
	if p.Of == 0 {
		return nil
	}
	for _, st := range slices.Backward(run.Plan.Steps) {
		if st.Kind != plan.Roll {
			continue
		}
		if n, ok := in.Config.Node(st.Batch[0]); ok {
			p.Unit = string(n.Role) + "s"
			break
		}
	}
	if run.Plan.Of == catalog.Upgrade {
		p.Unit = "nodes"
	}
	return p
}

func act(verb, label, cli string) *Act { return &Act{Verb: verb, Label: label, CLI: cli} }

// within takes a sentence into another one; names keep their capitals.
func within(headline string) string {
	first, _, _ := strings.Cut(headline, " ")
	if first == "" || first != strings.ToUpper(first[:1])+strings.ToLower(first[1:]) {
		return headline // ZooKeeper, KRaft
	}
	return strings.ToLower(headline[:1]) + headline[1:]
}

func clock(t time.Time) string { return t.UTC().Format("15:04 UTC") }

// maxWhyBytes bounds a reason; the gates and the journal have the whole of it.
const maxWhyBytes = 240

func clip(text string) string { return sanitize.Brief(text, maxWhyBytes) }
