package status

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/upgrade"
	"migrator/internal/revert"
)

// Leg is one plan of a journey.
type Leg struct {
	Plan  string `json:"plan"`
	State string `json:"state"` // done | skipped | here | ahead
}

// Goal is the word for the plan in "plan load" and "way back to load".
func (p Plan) Goal() string { return plan.Goal(p.Name, p.Phase) }

// Final says that the plan cannot be taken back: its approval names the migration.
func (p Plan) Final() bool {
	row, _ := catalog.Named(p.Goal())
	return row.Confirm && !p.Revert
}

// Skippable names the optional plan whose turn it is; empty: none.
func (s Status) Skippable() string {
	for _, leg := range s.Journey {
		if row, _ := catalog.Named(leg.Plan); leg.State == "here" && row.Optional && (s.Plan == nil || !s.Plan.Running || s.Abandonable) {
			return leg.Plan
		}
	}
	return ""
}

func upgradeOf(in Input) []Leg {
	if !in.Config.Journey() || !in.Seen {
		return nil
	}
	var out []Leg
	next := "here"
	for _, p := range catalog.All() {
		runs := in.State.Run != nil && in.State.Run.Plan.Called() == p.Name
		passed := !p.Journey && (p.To.Index() < in.State.Phase.Index() || in.State.Onward)
		switch {
		case p.OnDemand:
		case in.State.Completed[p.Name].Skipped:
			out = append(out, Leg{p.Name, "skipped"})
		case !runs && (passed || in.State.Did(p.Name)):
			out = append(out, Leg{p.Name, "done"})
		case runs || !p.Journey || slices.Contains(in.Course.Journey, p.Name):
			out, next = append(out, Leg{p.Name, next}), "ahead"
		}
	}
	return out
}

// upgradeRevert is the way back where it is not that of the migration: before it and
// after it only software goes back.
func upgradeRevert(in Input, r Revert) Revert {
	if !in.Config.Journey() || !in.Seen || in.State.Phase == "" {
		return r
	}
	c := revert.ChooseSoftware(upgrade.Cluster{Migration: in.Config, State: in.State, Snapshot: in.Snapshot})
	if c.Refused == "" {
		r.Software = in.Config.Before(catalog.Downgrade(in.State.Phase).Installs)
	}
	switch run := in.State.Run; {
	case in.State.Member() != nil: // it belongs to the migration, although it has a name of its own
		return r
	case in.State.Onward && r.Software != "":
		return Revert{Routes: []string{}, Safe: new(false), Why: "the upgrade can be reverted to Kafka " + r.Software + ", but the cluster stays on KRaft", Software: r.Software}
	case in.State.Onward:
		return Revert{Routes: []string{}, Safe: new(false), Why: "the migration is finalized and past the point of no return", Software: r.Software}
	case run != nil && run.Plan.Of != "" && c.Refused != "":
		return Revert{Routes: []string{}, Unknown: c.Unknown, Why: c.Refused}
	case run != nil && run.Plan.Of != "":
		return Revert{Possible: true, Targets: []cluster.Phase{c.To}, Routes: []string{fmt.Sprintf("%s (to %s)", c.Route, c.To)}, Why: c.Why, Software: r.Software}
	default:
		return r
	}
}

// upgradeOffer says what such a plan would do, on top of what is said of any.
func upgradeOffer(in Input, row catalog.Plan, cost string, out Story) Story {
	switch row.Name {
	case catalog.Software, catalog.Upgrade:
		out.Headline = fmt.Sprintf("Ready to upgrade to Kafka %s: %s.", in.Config.Installs(row.Installs), cost)
	case catalog.Protocol:
		out.Headline, out.Why = "Ready to raise inter.broker.protocol.version: "+cost+".", "the previous Kafka version cannot run after this"
	case catalog.MetadataVersion:
		out.Headline, out.Why = "Ready to raise metadata.version to 3.9. No node is restarted.", "it cannot be lowered again"
	case catalog.Features:
		out.Headline, out.Why = "Ready to raise the Kafka 4 feature levels. No node is restarted.", "you cannot revert to Kafka "+in.Config.Bridge()+" after this"
	case catalog.DynamicQuorum:
		out.Headline, out.Why = "Ready to convert the quorum from static to dynamic (optional).", "you can then add and replace controllers without restarts; the conversion cannot be reverted"
	case catalog.Retire:
		out.Headline, out.Why = "Ready to decommission ZooKeeper.", "the plan lists the changes that remain outside Kafka"
	}
	if row.Confirm {
		out.ToDo = "Review the plan, then confirm it with the name of the migration."
		out.Act = act("advance", catalog.Summary(row.Name), "migrator advance "+in.Name+" --confirm "+in.Name)
	}
	if row.Optional {
		out.Skip = act("skip", "Skip this plan", "migrator migration skip "+in.Name+" --plan "+row.Name)
	}
	return out
}

// upgradeProgress says what a step does that only a journey has.
func upgradeProgress(in Input, step plan.Step) Story {
	out := Story{State: StoryWorking, ToDo: nothing}
	switch {
	case step.AwaitsPerson():
		return Story{State: StoryYourTurn, Headline: "Stop ZooKeeper permanently.", Why: "zookeeper.retire.stop is not set", ToDo: "Stop every server of " + in.Config.ZooKeeper.Connect + ". migrator detects when they are stopped."}
	case step.Kind == plan.Watch:
		out.Headline = "Watching for clients that Kafka 4.x would drop. No node has been stopped."
		out.Why = waitingFor(in)
	case step.Kind == plan.Retire:
		out.Headline = "Stopping ZooKeeper."
	case step.Kind == plan.Raise:
		out.Headline, out.Why = "Raising feature levels.", step.Sentence
	case step.Kind == plan.Edit:
		out.Headline = "Updating properties files. No node is restarted."
	case step.ID == catalog.FindSoftware:
		out.Headline = "Checking that every node would start with the new Kafka version."
	default:
		out.Headline = "Checking the cluster before the next rolling restart."
	}
	return out
}

// aboutOldClients asks for the operator once a client or a silent log has been found.
func (p Problem) aboutOldClients(in *Input) Problem {
	switch seen, _ := in.Snapshot.OldClients.Get(); {
	case len(seen.Clients) > 0:
		p.Headline, p.needsOperator = humanize.Count(len(seen.Clients), "client uses", "clients use")+" requests that Kafka 4.x rejects.", true
	case len(seen.Blind) > 0:
		p.Headline, p.needsOperator = "The request log of "+nodeList(*in, slices.Sorted(maps.Keys(seen.Blind)))+" cannot be watched.", true
	}
	return p
}

// unplannable is a plan whose gates pass and that cannot be made.
func unplannable(in Input) bool { return in.OfferFault != "" && in.Decision.Why == in.OfferFault }

// retired says that the journey has stopped ZooKeeper.
func retired(in Input) bool {
	return in.State.Did(catalog.Retire) && !in.State.Completed[catalog.Retire].Skipped
}

// abandonable offers `migrator abandon` where a plan does not continue by itself.
func abandonable(in Input) bool {
	step, _ := in.State.OpenStep()
	held := in.State.Blocked != nil || step.Kind == plan.Watch
	return held && in.Broken == "" && phases.WhyNotAbandon(in.State, in.Snapshot) == ""
}

// abandonAct is the alternative to a retry.
func abandonAct(in Input) *Act {
	if !abandonable(in) {
		return nil
	}
	if row, _ := catalog.Named(in.State.Run.Plan.Called()); row.Optional && !in.State.Run.Plan.CleansUp() {
		return act("skip", "Skip this plan", "migrator migration skip "+in.Name+" --plan "+row.Name)
	}
	return act("abandon", "Abandon this plan", "migrator migration abandon "+in.Name)
}
