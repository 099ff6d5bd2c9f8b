package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/upgrade"
	"migrator/internal/revert"
)

// Leg is one plan of an upgrade.
type Leg struct {
	Plan  string `json:"plan"`
	State string `json:"state"` // done | skipped | here | ahead
}

// Goal returns the name used for the plan in phrases such as "plan load" and "revert to load".
func (p Plan) Goal() string { return plan.Goal(p.Name, p.Phase) }

// Final reports whether the plan is irreversible. Approving such a plan requires the name of the
// migration.
func (p Plan) Final() bool {
	return !p.Revert && catalog.Irreversible(p.Goal())
}

func upgradeOf(in Input) []Leg {
	if !in.Config.Journey() || !in.Seen {
		return nil
	}
	var out []Leg
	next := "here"
	for _, p := range catalog.All() {
		running := in.State.Run != nil && in.State.Run.Plan.Called() == p.Name
		passed := !p.Journey && (p.To.Index() < in.State.Phase.Index() || in.State.Onward)
		switch {
		case p.OnDemand:
		case in.State.Completed[p.Name].Skipped:
			out = append(out, Leg{p.Name, "skipped"})
		case !running && (passed || in.State.Did(p.Name)):
			out = append(out, Leg{p.Name, "done"})
		case running || !p.Journey || slices.Contains(in.Course.Journey, p.Name):
			out, next = append(out, Leg{p.Name, next}), "ahead"
		}
	}
	return out
}

// upgradeRevert adjusts the revert options for an upgrade. Before and after the migration, only the
// Kafka version can be reverted.
func upgradeRevert(in Input, r Revert) Revert {
	if !in.Config.Journey() || !in.Seen || in.State.Phase == "" {
		return r
	}
	c := revert.ChooseSoftware(upgrade.Cluster{Migration: in.Config, State: in.State, Snapshot: in.Snapshot})
	if c.Refused == "" {
		r.Software = in.Config.Before(catalog.Downgrade(in.State.Phase).Installs)
	}
	switch run := in.State.Run; {
	case in.State.Suspended != nil && !in.State.Onward, in.State.Adopting(): // these plans have their own names but are part of the migration
		return r
	case in.State.Onward && r.Software != "":
		why := "the upgrade can be reverted to Kafka " + r.Software + ", but the cluster stays on KRaft"
		return Revert{Safe: new(false), Why: why, Software: r.Software}
	case in.State.Onward && c.Unknown:
		why := "the migration is finalized, and it is unknown whether the Kafka upgrade can be reverted: " + c.Refused
		return Revert{Safe: new(false), Why: why}
	case in.State.Onward:
		return Revert{Safe: new(false), Why: "the migration is finalized and past the point of no return", Software: r.Software}
	case run != nil && run.Plan.Of != "" && c.Refused != "":
		return Revert{Unknown: c.Unknown, Why: c.Refused}
	case run != nil && run.Plan.Of != "":
		return Revert{Possible: true, Targets: []cluster.Phase{c.To}, Why: c.Why, Software: r.Software}
	default:
		return r
	}
}

// describeUpgradeOffer adds the details of an upgrade plan to the generic offer summary.
func describeUpgradeOffer(in Input, entry catalog.Plan, cost string, out Story) Story {
	software := [2]string{fmt.Sprintf("Ready to upgrade to Kafka %s: %s.", in.Config.Installs(entry.Installs), cost), out.Why}
	texts := map[string][2]string{
		catalog.Software:        software,
		catalog.Upgrade:         software,
		catalog.Protocol:        {"Ready to raise inter.broker.protocol.version: " + cost + ".", "the previous Kafka version cannot run after this"},
		catalog.MetadataVersion: {"Ready to raise metadata.version to 3.9. No node is restarted.", "it cannot be lowered again"},
		catalog.Features: {"Ready to raise the Kafka 4 feature levels. No node is restarted.",
			"you cannot revert to Kafka " + in.Config.Bridge() + " after this"},
		catalog.DynamicQuorum: {"Ready to convert the quorum from static to dynamic (optional).",
			"you can then add and replace controllers without restarts; the conversion cannot be reverted"},
		catalog.Retire: {"Ready to decommission ZooKeeper.", "the plan lists the changes that remain outside Kafka"},
	}[entry.Name]
	out.Headline, out.Why = cmp.Or(texts[0], out.Headline), cmp.Or(texts[1], out.Why)
	if entry.Confirm {
		out.ToDo = "Review the plan, then confirm it with the name of the migration."
		out.Act = act("advance", catalog.Summary(entry.Name), cmdline.For(in.Name, "migrator advance"))
	}
	if entry.Optional {
		out.Skip = act("skip", "Skip this plan", cmdline.For(in.Name, "migrator migration skip --plan %v", entry.Name))
	}
	return out
}

// describeUpgradeStep summarizes a step that occurs only in upgrade plans.
func describeUpgradeStep(in Input, step plan.Step) Story {
	if step.AwaitsPerson() {
		return Story{State: StoryYourTurn, Headline: "Stop ZooKeeper permanently.", Why: "zookeeper.retire.stop is not set",
			ToDo: "Stop every server of " + in.Config.ZooKeeper.Connect + ". migrator detects when they are stopped."}
	}
	out := map[plan.StepKind]Story{
		plan.Watch:  {Headline: "Watching for clients that Kafka 4.x would drop. No node has been stopped.", Why: waitingFor(in)},
		plan.Retire: {Headline: "Stopping ZooKeeper."},
		plan.Raise:  {Headline: "Raising feature levels.", Why: step.Sentence},
		plan.Edit:   {Headline: "Updating properties files. No node is restarted."},
	}[step.Kind]
	findsSoftware := textIf(step.ID == catalog.FindSoftware, "Checking that every node would start with the new Kafka version.")
	out.State, out.ToDo, out.Headline = StoryWorking, nothing, cmp.Or(out.Headline, findsSoftware, "Checking the cluster before the next rolling restart.")
	return out
}

// withOldClients marks the problem as needing an operator if an incompatible client was found or a
// request log cannot be watched.
func (p Problem) withOldClients(in *Input) Problem {
	switch seen, _ := in.Snapshot.OldClients.Get(); {
	case len(seen.Clients) > 0:
		p.Headline, p.needsOperator = humanize.Count(len(seen.Clients), "client uses", "clients use")+" requests that Kafka 4.x rejects.", true
	case len(seen.Blind) > 0:
		p.Headline, p.needsOperator = "The request log of "+nodeList(*in, slices.Sorted(maps.Keys(seen.Blind)))+" cannot be watched.", true
	}
	return p
}

func hasLaterPlans(in Input) bool { return in.Config.Journey() || in.State.Onward }

// isUnplannable reports whether the next plan cannot be built although its gates pass.
func isUnplannable(in Input) bool { return in.OfferFault != "" && in.Decision.Why == in.OfferFault }

// isZooKeeperRetired reports whether the upgrade has decommissioned ZooKeeper.
func isZooKeeperRetired(in Input) bool {
	return in.State.Did(catalog.Retire) && !in.State.Completed[catalog.Retire].Skipped
}

// abandonAct returns the skip or abandon action to offer as an alternative to a retry, or nil.
func abandonAct(in Input) *Act {
	if !in.table.Get(commands.Abandon, "").Suggested {
		return nil
	}
	if skip := in.table.Targets(commands.Skip); len(skip) > 0 {
		return act("skip", skip[0].Label, cmdline.For(in.Name, "migrator migration skip --plan %v", skip[0].On))
	}
	return act("abandon", "Abandon this plan", cmdline.For(in.Name, "migrator migration abandon"))
}
