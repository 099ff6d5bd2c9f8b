package web

import (
	"slices"

	"migrator/internal/engine/commands"
)

// Denials are the reasons why a user may not give commands. Each is empty if the user may.
type Denials struct {
	Any        string
	Restricted string // the commands that need an approver
	Approval   string // of the offered plan
}

func (d Denials) of(c commands.Command) string {
	switch {
	case c.Name == commands.Revert: // anyone may read its plan
		return ""
	case c.Name == commands.Approve:
		return d.Approval
	case c.Approver:
		return d.Restricted
	default:
		return d.Any
	}
}

// Bar removes the buttons that the user is not permitted to use, and shows the reason.
func (v *View) Bar(d Denials) {
	if v.M == nil {
		return
	}
	if v.M.Barred = d.Any; d.Any != "" {
		v.M.CommandLines = nil
	}
	v.M.Buttons = slices.DeleteFunc(v.M.Buttons, func(b Button) bool {
		why := d.of(b.Command)
		if why != "" {
			v.M.Barred = why
		}
		return why != ""
	})
}
