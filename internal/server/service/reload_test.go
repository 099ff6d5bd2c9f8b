package service

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/notify"
)

func simulated(name string) config.Migration {
	return simcluster.New(simcluster.Options{Name: name, Seed: 1}).Migration()
}

// runSimulated runs a service until the test ends. The channel has the result of Run.
func runSimulated(t *testing.T, o Options) (*Service, <-chan error) {
	t.Helper()
	o.Log = slog.New(slog.DiscardHandler)
	s, err := OpenWith(o, func(m config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
		id := (m.Name + strings.Repeat("A", 22))[:22]
		life := simcluster.New(simcluster.Options{Name: m.Name, Seed: 1, ClusterID: id}).Live(simcluster.RecordFunc(record), blobs)
		return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
	})
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- s.Run(t.Context(), nil) }()
	t.Cleanup(func() {
		<-s.ended
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s, ended
}

func await(t *testing.T, s *Service, name string, holds func(status.Status) bool) {
	t.Helper()
	m, _ := s.Machine(name)
	news, giveBack := m.Subscribe()
	defer giveBack()
	for limit := time.After(time.Minute); !holds(m.Status()); {
		select {
		case <-news:
		case <-limit:
			t.Fatalf("%s: %s", name, m.Status().Story.Headline)
		}
	}
}

func needsApproval(s status.Status) bool { return s.RunStatus == status.NeedsApproval }

func TestReload_AddsClustersAndReceiversAndInterruptsNothing(t *testing.T) {
	notified := make(chan string, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m notify.Message
		if json.NewDecoder(r.Body).Decode(&m) == nil {
			notified <- m.Migration
		}
	}))
	t.Cleanup(hook.Close)
	first := simulated("a")
	s, _ := runSimulated(t, Options{File: config.File{Migrations: []config.Migration{first, simulated("gone")}}, DataDir: t.TempDir()})
	await(t, s, "a", needsApproval)
	machine, _ := s.Machine("a")

	first.Notify.Receivers = []config.Receiver{{Name: "pager", Kind: config.Webhook, URL: hook.URL}}
	changes, err := s.Reload(config.File{Migrations: []config.Migration{first, simulated("bb")}})
	if err != nil || !slices.Equal(changes.Added, []string{"bb"}) || !slices.Equal(changes.Pending, []string{"the removal of gone"}) {
		t.Fatalf("%+v, %v", changes, err)
	}
	await(t, s, "bb", needsApproval)
	if now, _ := s.Machine("a"); now != machine || <-notified != "a" {
		t.Error("the first cluster has another machine, or its new receiver got another cluster's message")
	}
	first.After = []string{"bb"}
	if changes, err = s.Reload(config.File{Migrations: []config.Migration{first}}); err != nil || !slices.Contains(changes.Pending, "the changes to a") {
		t.Errorf("%+v, %v", changes, err)
	}
}

func TestMirror_IsReportedWhileBehindAndItsTakeoverEndsTheService(t *testing.T) {
	dir, data := t.TempDir(), t.TempDir()
	s, ended := runSimulated(t, Options{File: config.File{Migrations: []config.Migration{simulated("a")}}, DataDir: t.TempDir(), Mirror: dir})
	await(t, s, "a", needsApproval)
	behind := func(s status.Status) bool {
		return slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == status.MirrorBehind })
	}
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	await(t, s, "a", behind)
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	await(t, s, "a", func(s status.Status) bool { return !behind(s) })
	if _, err := TakeOver(t.Context(), dir, data, nil); !errors.Is(err, ErrStillActive) {
		t.Errorf("a takeover from the running service: %v", err)
	}
	c, err := mirror.Pair{Mirror: dir, Data: data, Known: known}.Restore()
	if err == nil {
		err = errors.Join(c.Claim(), c.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := <-ended; !errors.Is(err, mirror.ErrTakenOver) {
		t.Errorf("Run returned %v", err)
	}
}

// Without an answer from ZooKeeper, silence alone is not enough.
func TestStandby_WithoutZooKeeperWaitsForTheCommand(t *testing.T) {
	t.Parallel()
	dir, old := t.TempDir(), unpackFirstRelease(t)
	store, err := journal.Open(old, known)
	if err != nil {
		t.Fatal(err)
	}
	w := mirror.Start(dir, old, store)
	for w.Behind() != nil {
		time.Sleep(10 * time.Millisecond)
	}
	w.Close()
	want, err := store.Read("whole", 0)
	if err = errors.Join(err, store.Close()); err != nil {
		t.Fatal(err)
	}
	refusing := httptest.NewServer(http.NotFoundHandler())
	refusing.Close()
	m := simulated("whole")
	m.ZooKeeper.Connect = refusing.Listener.Addr().String()
	logged := make(lines, 100)
	o := Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: t.TempDir(), Mirror: dir, Log: slog.New(slog.NewTextHandler(logged, nil))}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- Standby(ctx, o) }()
	for line := ""; !strings.Contains(line, "migrator service take-over --data"); {
		select {
		case line = <-logged:
		case err := <-ended:
			t.Fatalf("the standby did not wait: %v", err)
		}
	}
	if restored, err := TakeOver(ctx, dir, o.DataDir, o.File.Migrations); err != nil || !restored {
		t.Fatal(restored, err)
	}
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	if got, err := start(t, o.DataDir, "whole").Journal("whole", 0); err != nil || len(got) != len(want) {
		t.Errorf("%d entries, want %d: %v", len(got), len(want), err)
	}
}

type lines chan string

func (l lines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestReload_AppliesWindowsAndHoldsScheduledPlansForOtherChanges(t *testing.T) {
	m := simulated("a")
	s, _ := runSimulated(t, Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: t.TempDir()})
	await(t, s, "a", needsApproval)
	machine, _ := s.Machine("a")
	approval := orchestrate.Command{Verb: orchestrate.Advance, Digest: machine.Status().Plan.Digest, At: time.Now().Add(time.Hour)}
	if err := machine.Do(t.Context(), approval); err != nil {
		t.Fatal(err)
	}
	held := func(reason schedule.Reason) {
		t.Helper()
		await(t, s, "a", func(st status.Status) bool { return st.Hold != nil && st.Hold.Reason == reason })
	}
	reload := func(m config.Migration, pending int) {
		t.Helper()
		if changes, err := s.Reload(config.File{Migrations: []config.Migration{m}}); err != nil || len(changes.Pending) != pending {
			t.Fatalf("%+v, %v", changes, err)
		}
	}
	s.ReloadRejected()
	held(schedule.Configuration)

	today := time.Now().UTC().Truncate(24 * time.Hour)
	m.Windows = &config.Windows{Calendar: calendar.Calendar{Zone: time.UTC, Freezes: []calendar.Dates{{First: today, Last: today.AddDate(0, 0, 2)}}}}
	reload(m, 0)
	held(schedule.Window)

	m.After = []string{"other"}
	reload(m, 1)
	held(schedule.Configuration)
}
