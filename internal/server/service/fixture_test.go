package service

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/mirror"
	"migrator/internal/datadir/schema"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// The data directories in testdata/datadirs-COMMIT.zip were written by that commit:
// each by pauseInRoll with these options, and "large" by resting with 400 brokers.
// In "incidents", ZooKeeper was then down for 40 s, and the service stopped while a controller was down.
// In "overrides", broker 3 then crashed, three gates were overridden, and the broker recovered.
var pausedFixtures = []struct {
	commit, dir, plan string
	options           simcluster.Options
}{
	{"6685811", "migration", "hybrid", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second}},
	{"ad08a1c9", "migration", "hybrid", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second}},
	{"ad08a1c9", "mirror", "hybrid", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second}},
	{"4da5cd6d", "incidents", "hybrid", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second}},
	{"dee25b82", "overrides", "hybrid", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second}},
	{"6685811", "upgrade", "upgrade", simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second, From: "3.7.2", To: "4.1.1", Route: config.Express}},
}

// reaction is called with each status.
type reaction = func(*orchestrate.Machine, status.Status) (done bool)

// serveUntil runs the service on a simulated cluster, approving every plan, until react
// reports that it is done. A block fails the test.
func serveUntil(t *testing.T, sim *simcluster.Cluster, dir string, react reaction) status.Status {
	t.Helper()
	return serveUntilEvenBlocked(t, sim, dir, func(m *orchestrate.Machine, st status.Status) bool {
		if st.RunStatus == status.Blocked {
			t.Fatalf("%s: %s", st.RunStatus, st.Detail)
		}
		return react(m, st)
	})
}

func serveUntilEvenBlocked(t *testing.T, sim *simcluster.Cluster, dir string, react reaction) status.Status {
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
		if time.Now().After(deadline) {
			t.Fatalf("%s: %s", st.RunStatus, st.Story.Headline)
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

// asProvisionedByRelease10 prepares the cluster for a fixture, whose release did not tune the controllers.
func asProvisionedByRelease10(t *testing.T, sim *simcluster.Cluster) {
	t.Helper()
	asProvisionedBy(t, sim, regexp.MustCompile(`(?m)^(# Temporary|zookeeper\.max\.in\.flight\.requests=|leader\.imbalance\.check\.interval\.seconds=).*\n`))
}

// asProvisionedBy removes the lines that a release did not write from the controllers' files.
func asProvisionedBy(t *testing.T, sim *simcluster.Cluster, tuning *regexp.Regexp) {
	t.Helper()
	sim.ForgetJournal()
	for _, n := range sim.Migration().Inventory().Controllers {
		if file := sim.FileOf(n.ID); tuning.Match(file) {
			if err := sim.PutFile(n.ID, tuning.ReplaceAll(file, nil)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func unpackFixture(t *testing.T, commit, name string) string {
	t.Helper()
	archive, err := zip.OpenReader("testdata/datadirs-" + commit + ".zip")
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

// restoreIfMirror returns a data directory, after a takeover if dir is a mirror.
func restoreIfMirror(t *testing.T, dir string) string {
	t.Helper()
	if !mirror.Is(dir) {
		return dir
	}
	data := t.TempDir()
	if _, err := TakeOver(t.Context(), dir, data, nil); err != nil {
		t.Fatal(err)
	}
	return data
}

// In the fixture "scheduled", load was approved for 70 minutes after the start of virtual time.
// That plan did not hold the takeover, so its digest is not today's.
func TestReleasedDataDirectory_OffersItsOutdatedScheduledPlanAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		due := time.Now().Add(70 * time.Minute)
		sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second})
		serveUntil(t, sim, t.TempDir(), offers("load"))
		asProvisionedByRelease10(t, sim)
		time.Sleep(time.Until(due) - time.Minute) // virtual
		dir := unpackFixture(t, "ad08a1c9", "scheduled")
		next := serveUntil(t, sim, dir, func(_ *orchestrate.Machine, st status.Status) bool {
			if st.Step != nil {
				t.Fatalf("a plan started without its approval: %s", st.Story.Headline)
			}
			return st.RunStatus == status.NeedsApproval
		})
		if next.Plan.Name != "load" || next.Canceled == nil {
			t.Errorf("%s needs approval; canceled: %+v", next.Plan.Name, next.Canceled)
		}
		serveUntil(t, sim, dir, offers("hybrid"))
	})
}

func TestReleasedDataDirectory_ContinuesToTheEnd(t *testing.T) {
	for _, f := range pausedFixtures {
		t.Run(f.commit+"/"+f.dir, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				// A scratch directory takes the cluster to where the old release left it.
				sim := simcluster.New(f.options)
				pauseInRoll(t, sim, t.TempDir(), f.plan)
				asProvisionedByRelease10(t, sim)
				time.Sleep(time.Hour) // virtual: past the fixture's last entry

				resumeToTheEnd(t, sim, restoreIfMirror(t, unpackFixture(t, f.commit, f.dir)), f.plan)
			})
		})
	}
}

func resumeToTheEnd(t *testing.T, sim *simcluster.Cluster, dir, running string) {
	t.Helper()
	first := true
	serveUntil(t, sim, dir, func(m *orchestrate.Machine, st status.Status) bool {
		if first {
			if first = false; st.Plan == nil || st.Plan.Name != running || !st.Plan.Running {
				t.Fatalf("the plan %s is not running: %s", running, st.Story.Headline)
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
}

func TestDataDirectoryOf6685811_ReadsALargeBody(t *testing.T) {
	entries, err := start(t, unpackFixture(t, "6685811", "large"), "large").Journal("large", 2)
	if err != nil {
		t.Fatal(err)
	}
	var body record.Body
	if err := json.Unmarshal(entries[0].Body, &body); err != nil || len(entries[0].Body) < 1<<20 || len(body.Approved.Plan.Steps[0].Diffs) != 400 {
		t.Errorf("the approval has %d bytes: %v", len(entries[0].Body), err)
	}
}

func TestDataDirectoryOf4da5cd6d_KeepsItsIncidents(t *testing.T) {
	entries, err := start(t, unpackFixture(t, "4da5cd6d", "incidents"), "payments").Journal("payments", 0)
	if err != nil {
		t.Fatal(err)
	}
	events, err := schema.Events(entries)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range events {
		if c := e.Body.Condition; c != nil {
			got = append(got, fmt.Sprintf("%s %s %v critical=%t %s", e.Kind, c.ID, c.Nodes, c.Critical, max(c.Until.Sub(c.Since), 0)))
		}
	}
	want := []string{"raised zookeeper-unavailable [] critical=true 0s", "cleared zookeeper-unavailable [] critical=true 40s", "raised node-down [3003] critical=false 0s"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReleasedDataDirectory_EndsItsOutdatedOverrides(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second})
		pauseInRoll(t, sim, t.TempDir(), "hybrid")
		asProvisionedByRelease10(t, sim)
		time.Sleep(5 * time.Minute) // virtual: the fixture's last entry is in the past
		opened := 0
		polled := serveUntil(t, sim, unpackFixture(t, "dee25b82", "overrides"), func(_ *orchestrate.Machine, st status.Status) bool {
			opened = max(opened, len(st.Overrides))
			return st.ObservedAt != nil
		})
		if opened != 2 || len(polled.Overrides) > 0 { // the third one had declared the broker lost
			t.Errorf("%d overrides were read, and %+v are left on a healthy cluster", opened, polled.Overrides)
		}
	})
}
