package orchestrate

import "migrator/internal/phases/record"

// refuseForward keeps a command that goes forward from discarding a pending revert.
func (m *Machine) refuseForward(r request) error {
	forward := r.Verb == Drill || r.Verb == Advance && (r.Digest != "" || r.Accept == "")
	if !forward || !m.state.HeldForRevert() {
		return nil
	}
	return refuse("revert-pending", 3, "%s requested a revert that needs a second approval; approve it with `migrator revert %s --to %s`, or cancel it with `migrator withdraw %[2]s`",
		m.state.Agreed.By, m.cfg.Name, m.state.Agreed.Target())
}

// withdraw cancels the first of two approvals.
func (m *Machine) withdraw(r request) error {
	if m.state.Agreed == nil {
		return refuse("nothing-pending", 3, "no approval is pending")
	}
	if err := m.mayApprove(r, true); err != nil {
		return err
	}
	return m.note(r, record.KindLapsed, record.Body{Lapsed: &record.Lapsed{Digest: m.state.Agreed.Digest}})
}
