package plan

import (
	"fmt"
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestJoin_StaysWithinTheApproval(t *testing.T) {
	var p Plan
	for id := range int32(5) {
		p.Steps = append(p.Steps, Step{ID: fmt.Sprint(id), Kind: Roll, Batch: []int32{id}, MaxBatch: 2,
			Actions: []Action{{Kind: Stop, Node: &id}, {Kind: ReturnLeaders, Stage: 1}}})
	}
	p.Steps[3].MaxBatch, p.Steps[4].Mode = 0, cluster.KRaft
	for _, with := range [][]string{{"1", "2"}, {"3"}, {"4"}, {"0"}, {"9"}} {
		if _, err := p.Join("0", with); err == nil {
			t.Errorf("steps %v have joined", with)
		}
	}
	joined, err := p.Join("0", []string{"2"})
	if s := joined.Steps[0]; err != nil || len(joined.Steps) != 4 || len(s.Actions) != 3 || !s.Stops(2) || p.Steps[0].Stops(2) {
		t.Errorf("%+v, %v", joined, err)
	}
	before, _ := p.Seal()
	p.Steps[0].MaxBatch++
	if after, _ := p.Seal(); after.Digest == before.Digest {
		t.Error("the digest does not cover the maximum")
	}
}
