package orchestrate_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
	"migrator/internal/rehearse/simcluster"
)

func (s *scheduling) toFleet(verb orchestrate.Verb, digest string) error {
	return s.m.Do(s.t.Context(), orchestrate.Command{Verb: verb, Actor: "bob", Digest: digest, Fleet: true})
}

func (s *scheduling) expectRefusal(code string, err error) {
	s.t.Helper()
	if r, ok := errors.AsType[*orchestrate.Refusal](err); !ok || r.Code != code {
		s.t.Fatalf("got %v, want the refusal %s", err, code)
	}
}

func TestPause_CancelsAnApprovalThatIsBeingChecked(t *testing.T) {
	withWindows(t, simcluster.Options{}, nil, func(s *scheduling) {
		approval, answer := orchestrate.Command{Verb: orchestrate.Advance, Actor: "alice", Digest: s.offered().Plan.Digest}, make(chan error)
		go func() { answer <- s.m.Do(s.t.Context(), approval) }()
		synctest.Wait()
		s.must(s.toFleet(orchestrate.Pause, ""))
		s.expectRefusal("paused", <-answer)
		if state := fold(s.t, s.store); !state.Paused || state.Run != nil {
			s.t.Errorf("paused: %t, running: %t", state.Paused, state.Run != nil)
		}
	})
}

func TestFleetResume_EndsOnlyAFleetPause(t *testing.T) {
	for name, pauses := range map[string][]bool{"fleet": {true}, "individual, then fleet": {false, true}, "fleet, then individual": {true, false}} {
		t.Run(name, func(t *testing.T) {
			withWindows(t, simcluster.Options{}, nil, func(s *scheduling) {
				s.offered()
				for _, fleet := range pauses {
					s.must(s.m.Do(s.t.Context(), orchestrate.Command{Verb: orchestrate.Pause, Actor: "alice", Fleet: fleet}))
				}
				s.restart()
				s.await("a poll", func(st status.Status) bool { return st.ObservedAt != nil })
				err, individual := s.toFleet(orchestrate.Resume, ""), len(pauses) > 1
				if pause := s.m.Status().Pause; (pause != nil) != individual || (err != nil) != individual {
					s.t.Errorf("pause %+v, error %v", pause, err)
				}
			})
		})
	}
}

func TestFleetApproval_KeepsAPauseAStartTimeAndABlock(t *testing.T) {
	withWindows(t, simcluster.Options{}, nil, func(s *scheduling) {
		digest := s.offered().Plan.Digest
		s.must(s.toFleet(orchestrate.Pause, ""))
		s.expectRefusal("paused", s.toFleet(orchestrate.Advance, digest))
		s.must(s.toFleet(orchestrate.Resume, ""))

		s.must(s.approve(minute(3)))
		s.expectRefusal("scheduled", s.toFleet(orchestrate.Advance, digest))
		s.await("the start", executing)

		digest = s.offered().Plan.Digest
		s.c.DieAfterStart(1, 100, time.Second, "java.io.IOException: No space left on device")
		s.must(s.toFleet(orchestrate.Advance, digest))
		s.await("the block", func(st status.Status) bool { return st.Blocked != nil })
		s.expectRefusal("blocked", s.toFleet(orchestrate.Advance, digest))
	})
}

func TestOffer_SaysWhetherAnApprovalOnlySchedules(t *testing.T) {
	withWindows(t, simcluster.Options{}, daily(false, 3, 20), func(s *scheduling) {
		if h := s.offered().Plan.Hold; h == nil || h.Reason != schedule.Window || !h.Until.Equal(minute(3)) {
			s.t.Fatalf("hold %+v", h)
		}
		s.await("the window", func(st status.Status) bool { return st.Plan.Hold == nil })
	})
}
