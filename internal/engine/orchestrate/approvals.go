package orchestrate

import (
	"strings"

	"migrator/internal/config"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// requireApprover requires the approver role for an irreversible plan or a revert.
func (c *commander) requireApprover(r request, restricted bool) error {
	switch {
	case !restricted:
		return nil
	case r.Role == "" && c.cfg.Approvals > 1:
		return refuse("role", 3, "%s requires two approvers (approvals: 2), and this token does not identify a user: approve with your personal token", c.cfg.Name)
	case r.Role == "" || r.Role == config.Approver:
		return nil
	}
	return refuse("role", 3, "%s has the role %s, but only an approver can approve an irreversible plan or a revert, "+
		"or end a plan or a first approval", r.Actor, r.Role)
}

// recordFirstApproval journals the first of two approvals. It returns false if the plan may start:
// either one approval is enough, or another user has approved the same digest.
func (c *commander) recordFirstApproval(r request, p plan.Plan) (bool, error) {
	if c.cfg.Approvals < 2 {
		return false, nil
	}
	if !r.At.IsZero() && c.rec.firstApproval(p, r.Command) == nil { // the time would be lost
		return true, refuse("usage", 2, "this plan needs two approvals, and the second approver chooses the start time: omit it").of("at")
	}
	first := c.rec.state.Agreed
	if first != nil && first.Digest == p.Digest {
		return strings.EqualFold(first.By, r.Actor), nil // an identity provider and the users file may differ in letter case
	}
	return true, c.note(r, record.KindAgreed, record.Body{Grant: r.Grant, Agreed: &record.Agreed{Plan: p.Called(), Phase: p.Phase, Revert: p.Revert, Digest: p.Digest}})
}

// expireApproval cancels the first approval of a forward plan that has changed since. That of a
// revert keeps holding the migration until it is withdrawn or replaced.
func (j *recorder) expireApproval(p plan.Plan) bool {
	first := j.state.Agreed
	if first == nil || first.Revert != p.Revert || first.Phase != p.Phase || first.Digest == p.Digest {
		return false
	}
	return j.append(record.KindLapsed, service, record.Body{Lapsed: &record.Lapsed{Digest: first.Digest, Now: p.Digest}})
}

// firstApproval returns another user's earlier approval of this plan, or nil.
func (j *recorder) firstApproval(p plan.Plan, by Command) *record.Agreement {
	if first := j.state.Agreed; first != nil && first.Digest == p.Digest && !strings.EqualFold(first.By, by.Actor) {
		return first
	}
	if s := j.state.Scheduled; s != nil && s.Digest == p.Digest && s.By == by.Actor {
		return s.First
	}
	return nil
}
