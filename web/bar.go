package web

// Bar takes away the buttons that a person has no right to, all of them or only
// the one that approves the offered plan, and says why.
func (v *View) Bar(all, approval string) {
	if v.M == nil || all == "" && approval == "" {
		return
	}
	c := &v.M.Commands
	c.CanAdvance, c.Ask, c.CanWithdraw = false, false, false
	c.Barred = approval
	if all != "" {
		c.Barred, c.CanPause, c.CanResume, c.CanRetry, c.CanDrill = all, false, false, false, false
		c.CanCompare, v.M.CommandLines = false, nil
	}
}
