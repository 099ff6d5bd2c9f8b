package web

import (
	"testing"

	"migrator/internal/engine/status"
)

func TestPauseButton_IsOfferedWhileAPlanRunsOrIsScheduled(t *testing.T) {
	for _, run := range []status.RunStatus{status.Executing, status.Reverting, status.Blocked, status.Observing, status.Waiting, status.NeedsApproval} {
		for _, s := range []status.Status{{Plan: &status.Plan{Running: true}}, {Scheduled: &status.Scheduled{}}} {
			if s.RunStatus, s.Story.Problem = run, status.NodeDown; !commands(s).CanPause {
				t.Errorf("%s, scheduled %t: no Pause", run, s.Scheduled != nil)
			}
		}
	}
}

func TestPauseButton_CanBeUndoneWhileBlocked(t *testing.T) {
	if c := commands(status.Status{RunStatus: status.Blocked, Blocked: &status.Reason{}, Pause: &status.Pause{}}); c.CanPause || !c.CanResume {
		t.Errorf("%+v", c)
	}
}
