package service

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
)

func TestOpen_AfterARejectedFileHoldsScheduledPlansUntilAReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := config.File{Migrations: []config.Migration{simulated("a")}}
		s, _ := runSimulated(t, Options{File: file, DataDir: t.TempDir(), Rejected: true})
		await(t, s, "a", needsApproval)
		m, _ := s.Machine("a")
		if err := m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Digest: m.Status().Plan.Digest, At: time.Now().Add(time.Minute)}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Minute)
		if now := m.Status(); now.Scheduled == nil || !slices.Contains(now.Reminders(status.ConfigUnapplied), rejectedNote) {
			t.Fatalf("the plan is not held: %s, %q", now.Detail, now.Reminders(status.ConfigUnapplied))
		}
		if _, err := s.Reload(file); err != nil {
			t.Fatal(err)
		}
		await(t, s, "a", func(now status.Status) bool { return now.RunStatus == status.Executing })
	})
}
