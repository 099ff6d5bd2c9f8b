package recoveryrun

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"migrator/internal/recovery"
)

func TestOpen_FillsInTheLossesOfAnOldPlan(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "payments")
	if err := os.CopyFS(dir, os.DirFS("testdata/1.2.0")); err != nil {
		t.Fatal(err)
	}
	want := []recovery.Loss{{Kind: recovery.LossCommitted, Records: 7}}
	if run, err := Peek(dir); err != nil || !slices.Equal(run.Plan.Losses, want) {
		t.Errorf("got %+v, %v; want the losses %v", run, err, want)
	}
}

func TestUpgradePlan_KnowsEveryOldSentence(t *testing.T) {
	for sentence, want := range map[string][]recovery.Loss{
		"3 is off":                nil,
		"lose at least 3 records": {{Kind: recovery.LossCommitted, Records: 3}},
		"lose an unknown number of metadata records from offset 108": {{Kind: recovery.LossUnknown}},
		"lose up to 2 metadata records that cannot be replayed":      {{Kind: recovery.LossUnreplayable, Records: 2}},
		"lose the 40 metadata records since the wipe":                {{Kind: recovery.LossSinceWipe, Records: 40}},
	} {
		p := recovery.Plan{Sentences: []string{sentence}}
		if upgradePlan(0, &p); !slices.Equal(p.Losses, want) {
			t.Errorf("%q: got %v, want %v", sentence, p.Losses, want)
		}
	}
}

func TestApprove_StoresLossesAsValues(t *testing.T) {
	dir, losses := t.TempDir(), []recovery.Loss{{Kind: recovery.LossSinceWipe, Records: 9}}
	j, err := Open(dir, "operator")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(j.Approve(recovery.Plan{Sentences: []string{"lose at least 1 record"}, Losses: losses}), j.Close()); err != nil {
		t.Fatal(err)
	}
	if run, err := Peek(dir); err != nil || !slices.Equal(run.Plan.Losses, losses) {
		t.Errorf("got %+v, %v; want the losses %v", run, err, losses)
	}
}
