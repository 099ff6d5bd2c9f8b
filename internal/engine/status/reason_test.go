package status

import (
	"strings"
	"testing"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

func TestBlocked_NamesItsGateOrStep(t *testing.T) {
	for _, b := range []record.Blocked{{Gate: gates.FilesOurs}, {Step: "roll-broker-1"}} {
		in := resting()
		in.State.Blocked = &record.BlockedState{Blocked: b, At: moment}
		if got := Build(in).Blocked; got.Gate != b.Gate || got.Step != b.Step {
			t.Errorf("%+v is shown as %+v", b, *got)
		}
	}
}

func TestWindow_ReportsWhetherAWriteEndedIt(t *testing.T) {
	for _, written := range []bool{true, false} {
		in := resting()
		in.State.Window = &record.Window{Begun: moment, Ended: in.Now, Written: written}
		if got := Build(in).Window; got.Written != written {
			t.Errorf("%+v, want written %t", *got, written)
		}
	}
}

func TestWording_EpochMargin(t *testing.T) {
	for epoch, want := range map[int]string{6: "the epoch margin is 0", 5: "needs one extra step: the epoch margin is -1, so /controller_epoch is raised"} {
		in := resting()
		in.Snapshot.ZKEpoch = known(facts.ZKEpoch{Present: true, Value: epoch})
		if ok, why := safe(in); ok == nil || !*ok || !strings.HasPrefix(why, want) {
			t.Errorf("got %q, want a safe revert with %q", why, want)
		}
	}
}

func TestWording_StaleDataDirectory(t *testing.T) {
	in := resting()
	driver := facts.Driver{Owner: "ops-1 pid 7", Stale: "the cause"}
	in.Snapshot.Driver = known(driver)
	if s := Build(in).Story; s.Headline != "The data directory is out of date." || !strings.Contains(s.ToDo, "empty data directory") {
		t.Errorf("%+v", s)
	}
	if got := gates.WithoutLock(driver); got != "the cluster is managed by ops-1 pid 7, and this data directory is out of date: the cause" {
		t.Error(got)
	}
}
