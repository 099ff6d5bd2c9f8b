package web

import (
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
)

// ConfirmPage asks for what a command needs beyond a click.
type ConfirmPage struct {
	Still
	Command commands.Command
	CLI     string
	Subject string // the cost of a drill in load, or the plan to abandon
}

// NewDrillPage requires a typed confirmation to stop a controller in a drill.
func NewDrillPage(s status.Status, notice *Notice, now time.Time) ConfirmPage {
	cli := cmdline.For(s.Name, "migrator migration drill").String()
	return ConfirmPage{newSubpage(s, "/drill", notice, now), s.Command(commands.Drill, ""), cli, s.LoadDrill}
}

// NewAbandonPage requires a reason to end the running plan.
func NewAbandonPage(s status.Status, notice *Notice, now time.Time) ConfirmPage {
	out := ConfirmPage{Still: newSubpage(s, "/abandon", notice, now), Command: s.Command(commands.Abandon, "")}
	if out.CLI = cmdline.For(s.Name, "migrator migration abandon").String(); out.Command.Possible {
		out.Subject = s.Plan.Name
	}
	return out
}
