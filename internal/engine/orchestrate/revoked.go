package orchestrate

import (
	"migrator/internal/config"
	"migrator/internal/phases/record"
)

// whyRevoked names a user who no longer has a role, or returns "".
func (e *env) whyRevoked(role config.Role, users ...record.Approver) string {
	grants := e.deps.Grants()
	for _, u := range users {
		authenticated := u.Grant != "" || u.From != ""
		if grants != nil && authenticated && !grants.Allows(u.Name, u.Grant, role) {
			return "the access of " + u.Name + " was revoked, was changed or cannot be verified"
		}
	}
	return ""
}

// refuseRevoked rejects a command that was authenticated before a reload revoked its credential.
func (c *commander) refuseRevoked(r request) error {
	if why := c.whyRevoked(r.Role, record.Approver{Name: r.Actor, From: r.From, Grant: r.Grant}); why != "" {
		return refuse("role", 3, "%s; nothing was started", why)
	}
	return nil
}

// cancelRevoked ends the unused approvals of revoked users. It compares the journal with the current
// grants before each decision, so it also finds what was revoked while the service was down.
func (x *runner) cancelRevoked() {
	if !x.eval.seen || x.eval.lock.Denied() {
		return
	}
	approval, role := x.rec.state.UnusedApproval(), config.Operator
	if approval.Irreversible {
		role = config.Approver
	}
	if why := x.whyRevoked(role, approval.Approvers...); why != "" {
		x.cancelApproval(record.Unscheduled{Why: why})
	}
	s := x.rec.state
	why := x.whyRevoked(config.Approver, s.Agreed.Approvers()...)
	if why == "" {
		return
	}
	// A pending revert may be all that holds a plan, so a pause takes its place first.
	needsPause := s.HeldForRevert() && !s.Finished && s.RequestedRevert() == ""
	if !needsPause || x.rec.append(record.KindPaused, service, record.Body{RevertTo: s.Agreed.Target()}) {
		x.rec.append(record.KindLapsed, service, record.Body{Lapsed: &record.Lapsed{Digest: s.Agreed.Digest, Why: why}})
	}
}
