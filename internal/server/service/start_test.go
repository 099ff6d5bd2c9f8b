package service

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/remote/noderead"
)

var noon = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

// start opens the service for one migration of a simulated cluster.
func start(t testing.TB, dir, name string) *Service {
	t.Helper()
	return openOn(t, simcluster.New(simcluster.Options{Name: name, Seed: 1}), dir)
}

func openOn(t testing.TB, sim *simcluster.Cluster, dir string) *Service {
	t.Helper()
	o := Options{File: config.File{Migrations: []config.Migration{sim.Migration()}}, DataDir: dir, Log: slog.New(slog.DiscardHandler)}
	s, err := OpenWith(o, func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
		process := sim.Live(simcluster.RecordFunc(record), blobs)
		return orchestrate.Deps{Observer: fixtureObserver{process}, Executor: process, Canary: process}
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() }) // a second close does nothing
	return s
}

// fixtureObserver also accepts the log positions of older fixtures, whose simulator stored a line number.
type fixtureObserver struct{ *simcluster.Life }

func (o fixtureObserver) RestoreLogs(cursors map[int32]string) error {
	cursors = maps.Clone(cursors)
	for id, text := range cursors {
		if line, err := strconv.ParseInt(text, 10, 64); err == nil {
			var files [1]noderead.FileCursor
			files[0].Cursor.Offset = line
			encoded, _ := json.Marshal(files) // numbers and strings always marshal
			cursors[id] = string(encoded)
		}
	}
	return o.Life.RestoreLogs(cursors)
}

// unpackFirstRelease extracts a journal written by the first release (commit 2b999bd). It contains
// a finished migration, and one whose service crashed during the roll into KRaft mode, just before
// stopping broker 3.
func unpackFirstRelease(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	compressed, err := os.Open("testdata/journal-2b999bd.db.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = compressed.Close() }()
	plain, err := gzip.NewReader(compressed)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(plain)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "journal.db"), data, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// The test truncates the first release's journal in the middle of each plan, as a crash would.
func TestFirstReleaseJournal_EveryPlanResumes(t *testing.T) {
	dir := unpackFirstRelease(t)
	store, err := journal.Open(dir, known)
	if err != nil {
		t.Fatal(err)
	}
	entries, err := store.Read("whole", 0)
	if err != nil {
		t.Fatal(err)
	}
	running, steps := map[cluster.Phase]string{}, 0
	var current cluster.Phase
	for i, e := range entries {
		var body record.Body
		if err := json.Unmarshal(e.Body, &body); err != nil {
			t.Fatal(err)
		}
		switch {
		case body.Approved != nil:
			current, steps = body.Approved.Plan.Phase, len(body.Approved.Plan.Steps)
		case body.Opened != nil:
			if steps--; running[current] != "" && steps < 1 {
				continue
			}
			name := fmt.Sprintf("until-%d", i+1)
			for _, e := range entries[:i+1] {
				if _, err := store.Append(name, e.Kind, e.Actor, e.Attempt, e.Body, e.Time); err != nil {
					t.Fatal(err)
				}
			}
			running[current] = name
		}
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	if len(running) != len(cluster.Phases()) {
		t.Fatalf("the journal has the plans %v", running)
	}
	for phase, name := range running {
		s := start(t, dir, name)
		m, _ := s.Machine(name)
		if st := m.Status(); st.Plan == nil || !st.Plan.Running || st.Plan.Phase != phase || st.Step == nil {
			t.Errorf("plan %s did not resume: %s, plan %+v", phase, st.Story.Headline, st.Plan)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestFirstReleaseJournal_OpensAndAppends(t *testing.T) {
	dir := unpackFirstRelease(t)
	for range 2 { // first by replaying the entries, then from the checkpoint
		s := start(t, dir, "whole")
		m, _ := s.Machine("whole")
		if st := m.Status(); st.RunStatus != status.Finished || st.Seq != 190 {
			t.Errorf("%s at entry %d, want finished at 190", st.RunStatus, st.Seq)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	s := start(t, dir, "rolling")
	m, _ := s.Machine("rolling")
	st := m.Status()
	if st.Seq != 96 || st.Plan == nil || st.Plan.Phase != cluster.Hybrid {
		t.Fatalf("entry %d, want 96 and the hybrid plan", st.Seq)
	}
	b := book{s.store, "rolling"}
	ended := record.Body{Outcome: &record.Outcome{Step: "roll-broker-3", Action: "stop-3", OK: true}}
	if e, err := b.Append(string(record.KindOutcome), "migrator", 1, ended, func(journal.Entry) error { return nil }); err != nil || e.Seq != 97 {
		t.Fatalf("entry %d, %v", e.Seq, err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	m, _ = start(t, dir, "rolling").Machine("rolling")
	if st := m.Status(); st.Seq != 97 {
		t.Errorf("entry %d after appending and reopening, want 97", st.Seq)
	}
}

// appendRunningSoak journals an approved dual-write plan for a large cluster, with its soak in
// progress.
func appendRunningSoak(t testing.TB, s *journal.Store, brokers, partitions int) {
	t.Helper()
	p := plan.Plan{Phase: cluster.DualWrite, Limits: plan.Limits{Soak: 8 * 24 * time.Hour}, Steps: []plan.Step{{ID: "soak-begin", Kind: plan.SoakBegin}, {ID: "soak-end", Kind: plan.SoakEnd}}}
	approved := record.Approved{Plan: p, Short: map[string]int{}, Files: map[int32]string{}}
	for id := range int32(brokers) {
		approved.Files[id] = strings.Repeat("a", 64)
		p.Steps[0].Diffs = append(p.Steps[0].Diffs, plan.Diff{Node: id, Path: "/etc/kafka/server.properties", Unified: strings.Repeat("+a.line=of the diff\n", 150)})
	}
	for i := range partitions {
		name := fmt.Sprintf("topic-with-an-ordinary-name-%d", i)
		approved.Short[name] = 2
		approved.NotPreferred = append(approved.NotPreferred, name)
	}
	soak := record.Soak{Phase: cluster.DualWrite, Required: p.Limits.Soak, Running: true}
	for _, e := range []struct {
		kind record.Kind
		body record.Body
	}{
		{record.KindBound, record.Body{Bound: &record.Bound{ClusterID: "abc"}}},
		{record.KindMoved, record.Body{Moved: &record.Moved{To: cluster.DualWrite}}},
		{record.KindApproved, record.Body{Approved: &approved}},
		{record.KindSoak, record.Body{Soak: &soak}},
		{record.KindOpened, record.Body{Opened: &record.Opened{Step: "soak-begin"}}},
		{record.KindStepDone, record.Body{StepDone: &record.StepDone{Step: "soak-begin"}}},
	} {
		if _, err := s.Append("large", string(e.kind), "migrator", 1, e.body, noon); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOpen_RestoresPlanForThousandBrokers(t *testing.T) {
	dir := t.TempDir()
	store, err := journal.Open(dir, known)
	if err != nil {
		t.Fatal(err)
	}
	appendRunningSoak(t, store, 1000, 200_000)
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	s := start(t, dir, "large")
	m, _ := s.Machine("large")
	if st := m.Status(); st.Seq != 6 || st.Plan == nil {
		t.Errorf("entry %d, plan %v", st.Seq, st.Plan)
	}
	entries, err := s.Journal("large", 2)
	if err != nil {
		t.Fatal(err)
	}
	var body record.Body
	if err := json.Unmarshal(entries[0].Body, &body); err != nil || len(body.Approved.Plan.Steps[0].Diffs) != 1000 || len(body.Approved.Short) != 200_000 {
		t.Errorf("%v: the journal does not return the complete approval", err)
	}
}

// appendIdleWeek journals one week of an idle soak. everyMinute selects the baseline, which records
// the starts of all brokers once a minute.
func appendIdleWeek(b *testing.B, s *journal.Store, brokers int, everyMinute bool) {
	image := kraftlog.Image{Brokers: map[int32]kraftlog.Broker{}}
	for id := range int32(brokers) {
		image.Brokers[id] = kraftlog.Broker{ID: id, Incarnation: fmt.Sprintf("incarnation-of-%07d", id)}
	}
	good := gates.Judgement{Sets: map[string]gates.SetState{phases.SoakSet: {Passing: true}}}
	state, err := record.New(), error(nil)
	apply := func(e journal.Entry) error {
		ev := record.Event{Seq: e.Seq, Time: e.Time, Attempt: e.Attempt, Actor: e.Actor, Kind: record.Kind(e.Kind)}
		if err := json.Unmarshal(e.Body, &ev.Body); err != nil {
			return err
		}
		state, err = record.Apply(state, ev)
		return err
	}
	if err := s.Each("large", 0, apply); err != nil {
		b.Fatal(err)
	}
	clock := phases.Clock{Soak: *state.Soak}
	for minute := range 7 * 24 * 60 {
		now := noon.Add(time.Duration(minute) * time.Minute)
		snap := facts.Snapshot{Begun: now, Log: facts.Known(facts.Log{Leader: 3001, Epoch: 4, Image: image}, "test", now)}
		next, kind := phases.Account(clock, state, good, snap, 2*time.Minute, 0, now)
		clock = next
		if everyMinute {
			kind = record.KindSoak
		}
		if kind == "" {
			continue
		}
		e, err := s.Append("large", string(kind), "migrator", 1, clock.Entry(kind), now)
		if err != nil {
			b.Fatal(err)
		}
		if err := apply(e); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkStartAfterAWeek measures startup after a week in dual-write with 400 brokers. It
// compares a full replay of per-minute entries with a checkpoint and a journal of changes only.
func BenchmarkStartAfterAWeek(b *testing.B) {
	for _, c := range []struct {
		name     string
		baseline bool
	}{{"per-minute entries with full replay", true}, {"changes only with checkpoint", false}} {
		b.Run(c.name, func(b *testing.B) {
			dir := b.TempDir()
			store, err := journal.Open(dir, known)
			if err != nil {
				b.Fatal(err)
			}
			appendRunningSoak(b, store, 400, 0)
			appendIdleWeek(b, store, 400, c.baseline)
			if err := store.Close(); err != nil {
				b.Fatal(err)
			}
			info, err := os.Stat(filepath.Join(dir, "journal.db"))
			if err != nil {
				b.Fatal(err)
			}
			if !c.baseline {
				_ = start(b, dir, "large").Close() // saves the checkpoint, as the previous run would have
			}
			b.ReportAllocs()
			b.ResetTimer()
			for b.Loop() {
				s := start(b, dir, "large")
				b.StopTimer()
				if c.baseline {
					err = s.store.SaveCheckpoint("large", 0, nil) // discard the checkpoint
				}
				if err = errors.Join(err, s.Close()); err != nil {
					b.Fatal(err)
				}
				b.StartTimer()
			}
			b.ReportMetric(float64(info.Size())/(1<<20), "MiB")
		})
	}
}
