package web

// Bar removes the buttons that the user is not permitted to use. Each argument is a reason to
// display: all removes every button, and approval removes only the approval buttons.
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
