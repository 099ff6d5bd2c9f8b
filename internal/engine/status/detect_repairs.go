package status

import (
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
)

// repairedGates fail until the repair is made.
var repairedGates = map[changes.ID][]string{
	changes.PartitionStates: {gates.Parity, gates.DualWrite, gates.Drained, gates.SomeoneActs},
	changes.ScramGuards:     {gates.ScramReplay},
}

func repairOffers(in *Input) []subject { return clusterIf(len(in.RepairOffers) > 0) }

func findRepairOffers(in *Input) reading { return reading{affected: repairOffers(in)} }

func describeRepairOffers(in *Input, _ []subject) Problem {
	p := Problem{causeID: string(RepairOffered), rank: urgent, needsOperator: true, Headline: "A repair needs your approval."}
	var causes []string
	for _, offer := range in.RepairOffers {
		causes = append(causes, changes.Named(offer.ID).Why+" migrator offers "+offer.Describe()+".")
		p.Gates = append(p.Gates, repairedGates[offer.ID]...)
	}
	p.Cause = strings.Join(causes, " ")
	return p.running("Review and approve it with %s.", repairAct(in))
}

func repairAct(in *Input) *Act {
	return act("repair", "Review the repair", cmdline.For(in.Name, "migrator migration repair"))
}

// staleTokens reports that the repair of the token notifications keeps failing.
func staleTokens(in *Input, _ []Problem) []Problem {
	if in.TokenFailure == nil {
		return nil
	}
	return []Problem{{rank: urgent, needsOperator: true, Headline: "ZooKeeper-mode brokers have outdated delegation tokens.",
		Cause:  humanize.Sentences("they reject new tokens and accept revoked ones, because migrator cannot notify them", sanitize.Cause(in.TokenFailure.Error())),
		Action: "Allow migrator to create znodes below /delegation_token/token_changes. It retries automatically."}}
}
