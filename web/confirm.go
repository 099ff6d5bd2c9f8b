package web

import (
	"time"

	"migrator/internal/engine/status"
)

// DrillPage requires a typed confirmation to stop a controller in a drill.
type DrillPage struct {
	Still
	Warning  string
	Commands Commands
}

// NewDrillPage builds the confirmation page for a drill.
func NewDrillPage(s status.Status, notice *Notice, now time.Time) DrillPage {
	return DrillPage{newSubpage(s, "/drill", notice, now), s.LoadDrill, commands(s)}
}
