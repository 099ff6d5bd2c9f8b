package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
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
	State    StoryState `json:"state"`
	Back     bool       `json:"back"` // the cluster goes back to ZooKeeper
	Headline string     `json:"headline"`
	Why      string     `json:"why"`
	ToDo     string     `json:"todo"`
	Act      *Act       `json:"act"`
	Skip     *Act       `json:"skip,omitempty"` // the alternative to Act if the plan is optional or can be abandoned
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
}

// Progress is how far a plan is.
type Progress struct {
	Done int    `json:"done"`
	Of   int    `json:"of"`
	Unit string `json:"unit"` // brokers, controllers, nodes or steps
}

const (
	nothing   = "nothing"
	reverting = "Reverting: "
)

// tell makes the story of a status that is whole otherwise.
func tell(in Input, s Status) Story {
	causes := unexpected(in, causesOf(in, s.Quorum))
	out := firstCause(in, s, causes)
	out.Causes, out.SecondsLeft, out.Progress = causes, s.ETASeconds, progressOf(in)
	// After finalize, the time in the phase says nothing about the age of a problem.
	if finalized := in.State.Finished || in.State.Onward; out.Since == nil && (!finalized || len(causes) == 0 || in.State.Run != nil) {
		out.Since = s.Since
	}
	if run := in.State.Run; run != nil && out.State == StoryWorking {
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

// firstCause is the most important thing to say.
func firstCause(in Input, s Status, causes []Cause) Story {
	switch {
	case in.Broken != "":
		c := in.journalFailure().condition()
		return Story{State: StoryStopped, Headline: c.Headline, Why: c.Cause, ToDo: c.Action}
	case in.State.Finished:
		return atTheLast(in, causes)
	case in.State.Blocked != nil:
		return blocked(in, causes)
	case !in.Seen && in.State.Seq > 1:
		return Story{State: StoryLooking, Headline: "migrator has just started and is checking the cluster.", ToDo: nothing}
	case !in.Seen:
		return Story{State: StoryLooking, Headline: "Checking the cluster before the next plan is offered.", ToDo: nothing}
	}
	if len(causes) > 0 && causes[0].urgent {
		return causes[0].story(in)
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
		return offered(in, *in.Decision.Offer, causes)
	case isOpen && len(stillStopping(in, open)) > 0:
		return pausing(in, open, working(in, open))
	case len(causes) > 0 && (!isOpen || in.Decision.Verb == phases.Wait && open.Kind != plan.SoakEnd && !open.Untimed()):
		return causes[0].story(in)
	case isOpen:
		return pausing(in, open, working(in, open))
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

func atTheLast(in Input, causes []Cause) Story {
	if len(causes) > 0 {
		out := causes[0].story(in)
		out.State, out.Why = StoryYourTurn, strings.TrimSuffix("the migration is finished; "+out.Why, "; ")
		return out
	}
	if retired(in) {
		return Story{State: StoryDone, Headline: "The cluster runs on KRaft, and ZooKeeper is stopped.", Why: "`migrator plan --journey` lists the changes that remain outside Kafka", ToDo: "Keep the evidence report.", Act: act("evidence", "Report", "migrator evidence "+in.Name)}
	}
	return Story{State: StoryDone, Headline: "The cluster runs on KRaft, without ZooKeeper.", ToDo: "Stop ZooKeeper and keep the evidence report.", Act: act("evidence", "Report", "migrator evidence "+in.Name)}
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
