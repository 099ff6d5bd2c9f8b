package execute

import (
	"fmt"
	"testing"
	"time"

	"migrator/internal/phases/changes"
)

func TestExpiry_DeletesOldNotificationsOnlyDuringAMigration(t *testing.T) {
	t.Parallel()
	s := server(t)
	z := open(t, s.Addr(), "store-a")
	announce := func() {
		z.mu.Lock()
		defer z.mu.Unlock()
		z.cleanups[changes.OldNotifications] = true
	}
	announce()
	acquire(t, z, "host one, pid 11")
	until(t, "the keeper's own run has used up the announcement", func() bool {
		z.mu.Lock()
		defer z.mu.Unlock()
		return len(z.cleanups) == 0
	})
	made := 0
	add := func(parent string, n int) {
		for range n {
			made++
			s.Put(fmt.Sprintf("%s/change_%010d", parent, made), nil)
		}
	}
	var e expiry
	begun := time.Now()
	leaves := func(minute int, parent string, want int) {
		t.Helper()
		announce()
		e.run(z, begun.Add(time.Duration(minute)*time.Minute))
		if names, _, err := z.conn.Children(parent); err != nil || len(names) != want {
			t.Errorf("minute %d: %d znodes under %s, want %d (%v)", minute, len(names), parent, want, err)
		}
	}
	const configs, acls = "/config/changes", "/kafka-acl-changes"
	add(configs, 1500)
	add(acls, 10)
	leaves(0, configs, 1500)
	leaves(20, configs, 1500)

	s.Put("/migration", nil)
	leaves(30, configs, 1500)
	add(configs, 1200)
	leaves(44, configs, 2700)
	leaves(45, configs, 1200)
	add(configs, 5)
	leaves(59, configs, 5)
	leaves(90, acls, 10)

	add(configs, 1500)
	leaves(91, configs, 1500)
	e.run(z, begun.Add(2*time.Hour))
	if names, _, _ := z.conn.Children(configs); len(names) != 1500 {
		t.Errorf("%d notifications are left, although no deletion was announced", len(names))
	}
}
