package web

import (
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// pauseButton reports whether a pause would hold anything, and returns the button's label.
// It does not depend on the problem that leads the banner.
func pauseButton(s status.Status) (offered bool, label string) {
	plansRemain := phaseOf(s) != string(cluster.Finalize) || len(s.Journey) > 0
	switch {
	case s.RunStatus == status.Finished, s.Blocked != nil && s.Blocked.Journal: // the service would reject it
		return false, ""
	case s.Pause != nil:
		return s.Pause.Fleet, "Keep paused when the fleet resumes"
	case s.Plan != nil && s.Plan.Running:
		return true, "Pause at the next safe point"
	default: // an offered plan already waits for an operator
		return s.Scheduled != nil || plansRemain && s.RunStatus != status.NeedsApproval, "Pause before the next plan"
	}
}
