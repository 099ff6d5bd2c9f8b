package evidence

import (
	"encoding/json"
	"fmt"
	"testing"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func TestWrites_IncludeAJoinedStepOfAResumedPlan(t *testing.T) {
	var roll plan.Plan
	for id := range int32(2) {
		roll.Steps = append(roll.Steps, plan.Step{ID: fmt.Sprint(id), Batch: []int32{id}, MaxBatch: 2, Actions: []plan.Action{{ID: fmt.Sprint("write-", id), Kind: plan.Write, Node: &id}}})
	}
	var entries []journal.Entry
	add := func(kind record.Kind, b record.Body) {
		body, err := json.Marshal(b)
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, journal.Entry{Kind: string(kind), Body: body})
	}
	add(record.KindApproved, record.Body{Approved: &record.Approved{Plan: roll}})
	add(record.KindApproved, record.Body{Approved: &record.Approved{Plan: plan.Plan{Member: &plan.Member{}}}})
	add(record.KindPlanDone, record.Body{})
	add(record.KindOpened, record.Body{Opened: &record.Opened{Step: "0", With: []string{"1"}}})
	add(record.KindIntent, record.Body{Intent: &record.Intent{Step: "0", Action: "write-1"}})
	add(record.KindOutcome, record.Body{Outcome: &record.Outcome{Step: "0", Action: "write-1", OK: true}})
	if pack, err := Build(entries, config.Migration{}); err != nil || len(pack.Files) != 1 || pack.Files[0].Node != 1 {
		t.Errorf("%+v, %v", pack.Files, err)
	}
}
