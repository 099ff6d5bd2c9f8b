package schema

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// upgradeTo3 fills in what an entry of a release up to 1.2.0 may lack. It never invents a value
// that a check relies on: an approval without its grant or its rendering matches none, and a
// comparison without its offset must be repeated.
func upgradeTo3(kind record.Kind, b *record.Body) {
	switch {
	case b.Approved != nil:
		b.Approved.Plan = b.Approved.Plan.WithSections().WithFinalImage()
	case b.Outcome != nil:
		b.Outcome.Records = Records(b.Outcome.Records, b.Outcome.Detail)
	case b.Blocked != nil:
		upgradeBlock(b.Blocked)
	case b.Soak != nil:
		b.Soak.ResetBy = cmp.Or(b.Soak.ResetBy, parseReason(b.Soak.RestartedBecause))
		b.Soak.PausedBy = cmp.Or(b.Soak.PausedBy, parseReason(cmp.Or(b.Soak.Interruption, b.Soak.PausedBecause)))
	case b.SoakClock != nil:
		b.SoakClock.PausedBy = cmp.Or(b.SoakClock.PausedBy, parseReason(b.SoakClock.PausedBecause))
	case kind == record.KindRetried:
		b.Retried = cmp.Or(b.Retried, &record.Retried{})
	case kind == record.KindPlanVoid:
		b.Plan = cmp.Or(b.Plan, &record.PlanRef{})
	}
}

func upgradeBlock(b *record.Blocked) {
	gate, _ := gates.Describe(b.Gate)
	b.Headline = cmp.Or(b.Headline, gate.Fault, "A step was blocked.")
	b.Why = cmp.Or(b.Why, b.What)
	b.TimedOut = b.Awaited.Gate != "" || strings.HasPrefix(b.What, "no progress for ")
}

// parseReason reads a text of the form "gate: evidence".
func parseReason(text string) gates.Reason {
	name, evidence, _ := strings.Cut(text, ": ")
	if _, isGate := gates.Describe(name); !isGate {
		return gates.Reason{Summary: text}
	}
	if missing, unknown := strings.CutPrefix(evidence, "cannot determine: "); unknown {
		return gates.Reason{Gate: name, Unknown: true, Summary: missing}
	}
	return gates.Reason{Gate: name, Summary: cmp.Or(gates.ProfileOf(name).Summary, evidence)}
}

// Records returns the canary's counts of an action in a journal or an evidence pack, or nil if it
// has none. The first release stored them only in the action's detail.
func Records(stored *record.Records, detail string) *record.Records {
	var r record.Records
	if _, err := fmt.Sscanf(detail, "%d acknowledged, %d read back, %d lost", &r.Acked, &r.ReadBack, &r.Lost); err != nil {
		return stored
	}
	return cmp.Or(stored, &r)
}

// Image decodes the metadata image that a revert has saved. It returns nil for one from before
// 0.1.0, which lacks producer IDs and delegation tokens. The revert then reads the archived logs.
func Image(stored []byte) (*kraftlog.Image, error) {
	var saved struct {
		kraftlog.Image
		NextProducerID *int64
	}
	if err := json.Unmarshal(stored, &saved); err != nil || saved.NextProducerID == nil {
		return nil, err
	}
	saved.Image.NextProducerID = *saved.NextProducerID
	return &saved.Image, upgradeMoves(stored, &saved.Image)
}

// upgradeMoves reads the reassignments of an image up to 1.2.0, which has their lists in the partition itself.
func upgradeMoves(stored []byte, image *kraftlog.Image) error {
	var old struct {
		Topics map[string]struct{ Partitions map[int32]kraftlog.Move }
	}
	err := json.Unmarshal(stored, &old)
	for name, topic := range old.Topics {
		for number, move := range topic.Partitions {
			partition := image.Topics[name].Partitions[number]
			partition.Move = cmp.Or(partition.Move, kraftlog.NewMove(move.Adding, move.Removing))
			image.Topics[name].Partitions[number] = partition
		}
	}
	return err
}
