package service

import (
	"bytes"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/history/evidence"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// Release 1.1 wrote both fixtures with pauseInRoll. In "hold", the takeover is on hold. In "decisions",
// an edit of broker 1 was then accepted, and the gates of a stopped group and a lagging broker were overridden.
const acceptedEdit = "num.io.threads=16"

func TestDataDirectoryOf1c683936_ContinuesToTheEnd(t *testing.T) {
	for dir, name := range map[string]string{"hold": "load", "decisions": "hybrid"} {
		t.Run(dir, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second})
				pauseInRoll(t, sim, t.TempDir(), name)
				asProvisionedBy(t, sim, regexp.MustCompile(`(?m)^# Temporary.*\n`))
				if dir == "decisions" {
					sim.EditLine(1, acceptedEdit)
				}
				time.Sleep(time.Hour) // virtual: past the fixture's last entry

				resumeToTheEnd(t, sim, unpackFixture(t, "1c683936", dir), name)
				if kept := bytes.Contains(sim.FileOf(1), []byte(acceptedEdit)); kept != (dir == "decisions") {
					t.Errorf("broker 1 has this file:\n%s", sim.FileOf(1))
				}
			})
		})
	}
}

func TestDataDirectoryOf1c683936_KeepsItsDecisions(t *testing.T) {
	entries, err := start(t, unpackFixture(t, "1c683936", "decisions"), "payments").Journal("payments", 0)
	if err != nil {
		t.Fatal(err)
	}
	pack, err := evidence.Build(entries, simcluster.New(simcluster.Options{Name: "payments"}).Migration())
	if err != nil {
		t.Fatal(err)
	}
	for _, gate := range []string{gates.Applications, gates.ISRFull} {
		if !slices.ContainsFunc(pack.Accepted, func(a evidence.Accepted) bool { return a.Gate == gate }) {
			t.Errorf("the override of %s is missing from %+v", gate, pack.Accepted)
		}
	}
}
