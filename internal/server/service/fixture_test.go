package service

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// The data directories in testdata/datadirs-6685811.zip were written by commit 6685811:
// each by pauseInRoll with these options, and "large" by resting with 400 brokers.
var pausedFixtures = []struct {
	dir, plan string
	options   simcluster.Options
}{
	{"migration", "hybrid", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second}},
	{"upgrade", "upgrade", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second, From: "3.7.2", To: "4.1.1", Route: config.Express}},
}

// serveUntil runs the service on a simulated cluster, approving every plan, until react
// reports that it is done.
func serveUntil(t *testing.T, sim *simcluster.Cluster, dir string, react func(*orchestrate.Machine, status.Status) (done bool)) status.Status {
	t.Helper()
	s := openOn(t, sim, dir)
	drain, ended := make(chan struct{}), make(chan error)
	go func() { ended <- s.Run(t.Context(), drain) }()
	defer func() {
		close(drain)
		if err := errors.Join(<-ended, s.Close()); err != nil {
			t.Error(err)
		}
	}()
	m, _ := s.Machine("payments")
	changes, unsubscribe := m.Subscribe()
	defer unsubscribe()
	for deadline := time.Now().Add(time.Hour); ; <-changes {
		st := m.Status()
		if st.RunStatus == status.Blocked || time.Now().After(deadline) {
			t.Fatalf("%s: %s", st.RunStatus, st.Headline)
		}
		if react(m, st) {
			return st
		}
		if st.RunStatus == status.NeedsApproval {
			// A refused approval is repeated with the next status.
			_ = m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Actor: "alice", Digest: st.Plan.Digest, Confirm: st.Name})
		}
	}
}

// pauseInRoll migrates until the first broker of a plan has been restarted.
func pauseInRoll(t *testing.T, sim *simcluster.Cluster, dir, name string) status.Status {
	t.Helper()
	paused := false
	return serveUntil(t, sim, dir, func(m *orchestrate.Machine, st status.Status) bool {
		if !paused && st.Step != nil && st.Plan.Name == name && st.Step.Kind == plan.Roll && st.Step.Batch[0] < 3000 && st.Step.StoppedNode() {
			paused = m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Pause, Actor: "alice"}) == nil
		}
		return st.RunStatus == status.Paused
	})
}

func unpackFixture(t *testing.T, name string) string {
	t.Helper()
	archive, err := zip.OpenReader("testdata/datadirs-6685811.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	files, err := fs.Sub(archive, name)
	dir := t.TempDir()
	if err == nil {
		err = os.CopyFS(dir, files)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestDataDirectoryOf6685811_ContinuesToTheEnd(t *testing.T) {
	for _, f := range pausedFixtures {
		t.Run(f.dir, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				// A scratch directory takes the cluster to where the old release left it.
				sim := simcluster.New(f.options)
				pauseInRoll(t, sim, t.TempDir(), f.plan)
				sim.ForgetJournal()
				time.Sleep(time.Hour) // virtual: past the fixture's last entry

				first := true
				serveUntil(t, sim, unpackFixture(t, f.dir), func(m *orchestrate.Machine, st status.Status) bool {
					if first {
						if first = false; st.Plan == nil || st.Plan.Name != f.plan || !st.Plan.Running {
							t.Fatalf("the plan %s is not running: %s", f.plan, st.Headline)
						}
						if err := m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Resume, Actor: "alice"}); err != nil {
							t.Fatal(err)
						}
					}
					return st.RunStatus == status.Finished
				})
				if broken := sim.Violations(); len(broken) > 0 {
					t.Errorf("the simulator's rules were broken: %v", broken)
				}
			})
		})
	}
}

func TestDataDirectoryOf6685811_ReadsALargeBody(t *testing.T) {
	entries, err := start(t, unpackFixture(t, "large"), "large").Journal("large", 2)
	if err != nil {
		t.Fatal(err)
	}
	var body record.Body
	if err := json.Unmarshal(entries[0].Body, &body); err != nil || len(entries[0].Body) < 1<<20 || len(body.Approved.Plan.Steps[0].Diffs) != 400 {
		t.Errorf("the approval has %d bytes: %v", len(entries[0].Body), err)
	}
}
