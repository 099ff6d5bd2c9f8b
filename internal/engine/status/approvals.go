package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/plan"
)

// Approvals is the approval state of a plan that two users must approve.
type Approvals struct {
	Plan    string        `json:"plan"`
	Phase   cluster.Phase `json:"phase"`
	Revert  bool          `json:"revert"`
	To      cluster.Phase `json:"to,omitempty"` // revert target, as passed to `revert --to`
	Digest  string        `json:"digest"`
	Needed  int           `json:"needed"`
	Given   []Approval    `json:"given"`
	Awaited string        `json:"awaited"` // describes who must still approve
}

// Approval is one user's approval.
type Approval struct {
	By   string    `json:"by"`
	From string    `json:"from"`
	At   time.Time `json:"at"`
}

// By reports whether the named user has approved the plan.
func (a *Approvals) By(name string) bool {
	return a != nil && slices.ContainsFunc(a.Given, func(one Approval) bool { return strings.EqualFold(one.By, name) })
}

// Pending reports whether the plan has its first approval and is waiting for the second.
func (a *Approvals) Pending() bool { return a != nil && len(a.Given) > 0 }

// Command returns the CLI command that shows the plan and prompts for its next approval.
func (a *Approvals) Command(migration string) cmdline.Command {
	if a.Revert {
		return cmdline.For(migration, "migrator revert --to %v", a.To)
	}
	return cmdline.For(migration, "migrator advance")
}

// Half reports whether the plan with this digest is waiting for its second approval.
func (a *Approvals) Half(digest string) bool {
	return a.Pending() && digests.Match(digest, a.Digest)
}

// Text describes who has approved the plan and who must still approve it.
func (a *Approvals) Text() string {
	subject := "the plan " + a.Plan
	if a.Revert {
		subject = "the revert to " + plan.Goal(a.Plan, a.Phase)
	}
	if len(a.Given) == 0 {
		return fmt.Sprintf("%s needs two approvals: %s", subject, a.Awaited)
	}
	return fmt.Sprintf("%s approved %s; it still needs approval by %s", a.Given[0].By, subject, a.Awaited)
}

// approvalsOf returns the approval state of the plan that has its first approval, or else of the
// offered plan if it is irreversible. It returns nil if no plan needs two approvals.
func approvalsOf(in Input) *Approvals {
	// A pending revert still blocks the migration after `approvals: 2` is removed from the file.
	if in.Config.Approvals < 2 && !in.State.RevertPending() || in.State.Finished && !in.State.Onward {
		return nil
	}
	if a := in.State.Agreed; a != nil {
		out := &Approvals{Plan: a.Plan, Phase: a.Phase, Revert: a.Revert, Digest: a.Digest, Needed: 2,
			Given: []Approval{{By: a.By, From: a.From, At: a.At}}, Awaited: describeAwaited(in.Config.Approvers, a.By)}
		if a.Revert {
			out.To = a.Target()
		}
		return out
	}
	if p := in.Decision.Offer; in.Decision.Verb == phases.Ask && p != nil && (Plan{Name: p.Called(), Phase: p.Phase}).Final() {
		return &Approvals{Plan: p.Called(), Phase: p.Phase, Digest: p.Digest, Needed: 2, Given: []Approval{}, Awaited: describeAwaited(in.Config.Approvers, "")}
	}
	return nil
}

// describeAwaited names the approvers other than except. It returns a generic phrase if none is
// known.
func describeAwaited(approvers []string, except string) string {
	names := slices.DeleteFunc(slices.Clone(approvers), func(n string) bool { return strings.EqualFold(n, except) })
	switch {
	case len(names) == 0 && except == "":
		return "two approvers"
	case len(names) == 0:
		return "an approver other than " + except
	case except == "":
		return "two of " + strings.Join(names, ", ")
	}
	return strings.Join(names, " or ")
}

// describeApprovals adds the awaited approvers to the summary. A pending approval takes the
// headline, so that the second approver is directed to that plan and no other.
func (s *Status) describeApprovals(in Input) {
	a, t := s.Approvals, &s.Story
	_, manual := errandNow(s.Manual)
	switch {
	case a == nil || in.Broken != "":
	case a.Pending() && a.Revert && !manual:
		if t.State != StoryStopped {
			t.State = StoryYourTurn
		}
		t.Problem, t.Headline, t.Why = "", "The revert to "+plan.Goal(a.Plan, a.Phase)+" needs a second approval.", a.Text()
		t.ToDo, t.Act = "Review the revert, then approve it, or cancel it with "+cmdline.For(s.Name, "migrator migration withdraw").Code()+".", revertAct(&in, a.To)
		if approved := in.State.UnusedApproval(); approved.Digest != "" && approved.Digest != a.Digest {
			t.ToDo = "Review the revert, then approve it. " + cmdline.For(s.Name, "migrator migration withdraw").Code() + " cancels the approved plan " + approved.Plan + ", and a second run cancels the revert."
		}
	case t.Problem != "" && !t.DiscouragesApproval():
	case t.Problem == "" && a.Pending() && s.RunStatus == NeedsApproval && t.State == StoryYourTurn:
		t.Headline, t.Why = "The plan "+a.Plan+" needs a second approval. It cannot be reverted.", a.Text()
	default:
		t.Why = lists.Join("; ", t.Why, a.Text())
	}
}
