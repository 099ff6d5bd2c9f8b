package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
)

// Approvals are those of a plan that two people must approve.
type Approvals struct {
	Plan    string        `json:"plan"`
	Phase   cluster.Phase `json:"phase"`
	Revert  bool          `json:"revert"`
	To      cluster.Phase `json:"to,omitempty"` // of a revert, as `revert --to` takes it
	Digest  string        `json:"digest"`
	Needed  int           `json:"needed"`
	Given   []Approval    `json:"given"`
	Awaited string        `json:"awaited"` // in words
}

// Approval is one person's.
type Approval struct {
	By   string    `json:"by"`
	From string    `json:"from"`
	At   time.Time `json:"at"`
}

// By says whether this person has approved it.
func (a *Approvals) By(name string) bool {
	return a != nil && slices.ContainsFunc(a.Given, func(one Approval) bool { return strings.EqualFold(one.By, name) })
}

// Pending says that a plan has its first approval and waits for the second.
func (a *Approvals) Pending() bool { return a != nil && len(a.Given) > 0 }

// Command shows the plan and prompts for its next approval.
func (a *Approvals) Command(migration string) string {
	if a.Revert {
		return fmt.Sprintf("migrator revert %s --to %s", migration, a.To)
	}
	return "migrator advance " + migration
}

// Half says that the plan with this digest has its first approval and waits.
func (a *Approvals) Half(digest string) bool {
	return a.Pending() && a.Digest == digest
}

// Text says who approved what and who is awaited.
func (a *Approvals) Text() string {
	what := "the plan " + a.Plan
	if a.Revert {
		what = "the revert to " + plan.Goal(a.Plan, a.Phase)
	}
	if len(a.Given) == 0 {
		return fmt.Sprintf("%s needs two approvals: %s", what, a.Awaited)
	}
	return fmt.Sprintf("%s approved %s; it still needs approval by %s", a.Given[0].By, what, a.Awaited)
}

// approvalsOf: a first approval stands first, else a plan without a way back as it is offered.
func approvalsOf(in Input) *Approvals {
	// A pending revert still holds the migration after `approvals: 2` was removed from the file.
	if in.Config.Approvals < 2 && !in.State.RevertPending() || in.State.Finished && !in.State.Onward {
		return nil
	}
	if a := in.State.Agreed; a != nil {
		out := &Approvals{Plan: a.Plan, Phase: a.Phase, Revert: a.Revert, Digest: a.Digest, Needed: 2,
			Given: []Approval{{By: a.By, From: a.From, At: a.At}}, Awaited: awaited(in.Config.Approvers, a.By)}
		if a.Revert {
			out.To = a.Target()
		}
		return out
	}
	if p := in.Decision.Offer; in.Decision.Verb == phases.Ask && p != nil && (Plan{Name: p.Called(), Phase: p.Phase}).Final() {
		return &Approvals{Plan: p.Called(), Phase: p.Phase, Digest: p.Digest, Needed: 2, Given: []Approval{}, Awaited: awaited(in.Config.Approvers, "")}
	}
	return nil
}

// awaited names the approvers but one, as far as they are known.
func awaited(approvers []string, but string) string {
	names := slices.DeleteFunc(slices.Clone(approvers), func(n string) bool { return strings.EqualFold(n, but) })
	switch {
	case len(names) == 0 && but == "":
		return "two approvers"
	case len(names) == 0:
		return "an approver other than " + but
	case but == "":
		return "two of " + strings.Join(names, ", ")
	}
	return strings.Join(names, " or ")
}

// describeApprovals puts into the story who is awaited. A pending approval leads the story:
// the second approver must be told of that plan and of no other.
func (s *Status) describeApprovals(in Input) {
	a, t := s.Approvals, &s.Story
	_, manual := errandNow(s.Manual)
	switch {
	case a == nil || in.Broken != "":
	case a.Pending() && a.Revert && !manual:
		why, command := a.Text(), a.Command(s.Name)
		if t.State != StoryStopped {
			t.State = StoryYourTurn
		}
		t.Problem, t.Headline, t.Why = "", "The revert to "+plan.Goal(a.Plan, a.Phase)+" needs a second approval.", why
		t.ToDo, t.Act = "Review the revert, then approve it, or cancel it with `migrator migration withdraw "+s.Name+"`.", act("revert", "Review the revert", command)
	case t.Problem != "" && !t.DiscouragesApproval():
	case t.Problem == "" && a.Pending() && s.RunStatus == NeedsApproval && t.State == StoryYourTurn:
		t.Headline, t.Why = "The plan "+a.Plan+" needs a second approval. It cannot be reverted.", a.Text()
	case t.Why != "":
		t.Why += "; " + a.Text()
	default:
		t.Why = a.Text()
	}
}
