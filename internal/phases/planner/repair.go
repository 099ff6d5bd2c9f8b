package planner

import (
	"fmt"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// writeSeconds estimates one step, including its share of the check of the disks.
const writeSeconds = 0.5

// BuildRepair describes the repair of lost topic IDs for review. It never becomes the running
// plan, so that it is also possible while another plan waits for it.
func BuildRepair(name, clusterID string, phase cluster.Phase, lost []facts.TopicIDs) (plan.Plan, error) {
	var b Builder
	for _, t := range lost {
		id, _ := t.Lost()
		sentence := fmt.Sprintf("write topic_id %s to /brokers/topics/%s", sanitize.Line(id), sanitize.Line(t.Topic))
		if t.Stored != "" {
			sentence += " in place of " + sanitize.Line(t.Stored)
		}
		b.Steps = append(b.Steps, b.whole(plan.Step{ID: fmt.Sprintf("topic-id-%s-%s-%s", t.Topic, t.Stored, id), Kind: plan.Repair, Expected: new(writeSeconds),
			Sentence: sentence + ", if no replica has a different ID", Undo: "nothing to undo: the brokers already use this ID"}))
	}
	return plan.Plan{Name: name, ClusterID: clusterID, Phase: phase, Of: string(plan.Repair), Steps: b.Steps}.Seal()
}
