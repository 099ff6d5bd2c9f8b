package planner

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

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
		b.Steps = append(b.Steps, b.whole(plan.Step{ID: fmt.Sprintf("topic-id-%s-%s-%s", t.Topic, t.Stored, id), Kind: plan.Repair,
			Sentence: sentence + ", if no replica has a different ID", Undo: "nothing to undo: the brokers already use this ID"}))
	}
	return plan.Plan{Name: name, ClusterID: clusterID, Phase: phase, Of: string(plan.Repair), Steps: b.Steps}.Seal()
}

// BuildConfigRepair describes, for review, the configs that are copied from ZooKeeper to the metadata log.
func BuildConfigRepair(name, clusterID string, phase cluster.Phase, direct []gates.DirectConfigs) (plan.Plan, error) {
	var b Builder
	for _, d := range direct {
		values := sha256.Sum256(fmt.Appendf(nil, "%q %q", d.Znode, d.Differences)) // the digest covers the ID
		b.Steps = append(b.Steps, b.whole(plan.Step{ID: fmt.Sprintf("configs-%x", values[:8]), Kind: plan.Repair,
			Sentence: "make the metadata log match ZooKeeper, through the brokers: " + strings.Join(d.Differences, "; "),
			Warnings: []string{"A config that only the metadata log has is deleted. The values apply at once, so a shorter retention deletes records."},
			Undo:     "set the previous values with kafka-configs.sh --bootstrap-server"}))
	}
	return plan.Plan{Name: name, ClusterID: clusterID, Phase: phase, Of: string(plan.Repair), Steps: b.Steps}.Seal()
}

// BuildAllowance describes repairs for review. Its digest covers their kinds, because an approval
// lasts for the attempt.
func BuildAllowance(name, clusterID string, phase cluster.Phase, offers []changes.Offer) (plan.Plan, error) {
	var b Builder
	for _, offer := range offers {
		c := changes.Named(offer.ID)
		step := plan.Step{ID: string(c.ID), Kind: plan.Repair, Undo: c.Undo, Warnings: []string{c.Why},
			Sentence: "allow " + offer.Describe() + ", now and whenever this attempt needs it again"}
		b.Steps = append(b.Steps, b.whole(step))
	}
	return plan.Plan{Name: name, ClusterID: clusterID, Phase: phase, Of: string(plan.Repair), Steps: b.Steps}.Seal()
}
