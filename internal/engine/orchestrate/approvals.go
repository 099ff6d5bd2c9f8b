package orchestrate

import (
	"strings"

	"migrator/internal/config"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// requireApprover refuses an operator what cannot be taken back, and a way back.
func (c *commander) requireApprover(r request, grave bool) error {
	switch {
	case !grave:
		return nil
	case r.Role == "" && c.cfg.Approvals > 1:
		return refuse("role", 3, "%s requires two approvers (approvals: 2), and this token does not identify a user: approve with your personal token", c.cfg.Name)
	case r.Role == "" || r.Role == config.Approver:
		return nil
	}
	return refuse("role", 3, "%s has the role %s, but only an approver can approve an irreversible plan or a revert", r.Actor, r.Role)
}

// recordFirstApproval journals the first of two approvals. The plan may start when it answers
// false: one is enough, or somebody else gave the first for this very digest.
func (c *commander) recordFirstApproval(r request, p plan.Plan) (bool, error) {
	if c.cfg.Approvals < 2 {
		return false, nil
	}
	first := c.rec.state.Agreed
	if first != nil && first.Digest == p.Digest {
		return strings.EqualFold(first.By, r.Actor), nil // a provider may write a name otherwise than the users' file
	}
	return true, c.note(r, record.KindAgreed, record.Body{Agreed: &record.Agreed{Plan: p.Called(), Phase: p.Phase, Revert: p.Revert, Digest: p.Digest}})
}

// expireApproval takes the first approval of a plan back that has changed since.
func (j *recorder) expireApproval(p plan.Plan) bool {
	first := j.state.Agreed
	if first == nil || first.Revert != p.Revert || first.Phase != p.Phase || first.Digest == p.Digest {
		return false
	}
	// The request was to go back: its lapse must not set the migration moving forward.
	if j.state.HeldForRevert() && (!j.state.Paused || j.state.FleetPause) && !j.state.Finished && !j.append(record.KindPaused, service, record.Body{}) {
		return false
	}
	return j.append(record.KindLapsed, service, record.Body{Lapsed: &record.Lapsed{Digest: first.Digest, Now: p.Digest}})
}

// firstApproval is the approval that another person gave this plan before, if any.
func (j *recorder) firstApproval(p plan.Plan, by Command) *record.Agreement {
	if first := j.state.Agreed; first != nil && first.Digest == p.Digest && !strings.EqualFold(first.By, by.Actor) {
		return first
	}
	if s := j.state.Scheduled; s != nil && s.Digest == p.Digest && s.By == by.Actor {
		return s.First
	}
	return nil
}
