package status

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/zksync"
	"migrator/internal/phases/gates"
)

// longSync describes work of Kafka that takes long, and makes progress.
func longSync(in *Input) []Problem {
	s := in.Judgement.Sync
	spent := in.Now.Sub(s.Begun)
	if !s.Noticeable() || failing(in, gates.NoControllerFault) {
		return nil
	}
	p := Problem{ID: MetadataSync, causeID: string(MetadataSync), Transient: true, Nodes: []int32{s.Controller}, Since: s.Begun,
		Gates:    gates.FullSync.Gates(),
		Headline: fmt.Sprintf("Controller %d is syncing all metadata to ZooKeeper.", s.Controller),
		Cause:    fmt.Sprintf("Kafka does this after the metadata migration and after each election. Progress: %s writes in %s", humanize.Thousands(s.Writes), formatDuration(spent)),
		Action:   "Wait. Do not restart the controller, because its successor would start over. migrator alerts after " + formatDuration(s.Limits.Silence) + " without progress."}
	estimate := fmt.Sprintf("; the estimate is up to %s writes in %s", humanize.Thousands(s.Cost.Writes()), formatDuration(s.Cost.Sync()))
	if s.State == gates.Migrating {
		p.ID, p.causeID = MetadataMigration, string(MetadataMigration)
		p.Headline = fmt.Sprintf("Controller %d is migrating the metadata from ZooKeeper.", s.Controller)
		p.Cause = fmt.Sprintf("it has written %s metadata records in %s", humanize.Thousands(s.Writes), formatDuration(spent))
		estimate = "; the estimate is " + formatDuration(s.Cost.WithoutController()) + ", including the full sync that follows"
	}
	if s.Cost != (zksync.Cost{}) { // otherwise, the size is unknown
		p.Cause += estimate
	}
	if s.ZKBrokers {
		p.Gates = append(p.Gates, gates.With(gates.AboutISR)...)
		p.Action += " Do not stop a broker either: the ZooKeeper-mode brokers have no controller until this ends."
	}
	return []Problem{p}
}

// delayedBySync reports that whatever has waited for a long sync is not overdue yet.
func delayedBySync(in *Input) bool {
	s := in.Judgement.Sync
	return s.State != gates.SyncStalled && !failing(in, gates.NoControllerFault) && in.Now.Sub(s.Noticed) < minSlowDuration
}

// catchingUp describes a backlog that dual write is working off, as after a change of thousands of topics.
func catchingUp(in *Input) (Problem, bool) {
	b := in.Judgement.Backlog
	if b.Records == 0 || in.Now.Sub(b.Since) > in.StepTimeout {
		return Problem{}, false
	}
	return Problem{Transient: true, Gates: gates.DualWriteLag.Gates(), Headline: "Dual write to ZooKeeper is catching up.",
		Cause:  "the active controller is writing " + humanize.Thousands(int(b.Records)) + " metadata records to ZooKeeper, one topic at a time",
		Action: "Wait, and do not restart the controller. migrator alerts if dual write stops."}, true
}

// behindDualWrite explains a write outage by the controller's work in ZooKeeper.
func (p Problem) behindDualWrite(in *Input) Problem {
	if !in.Judgement.Sync.ZKBrokers {
		return p
	}
	if sync := longSync(in); len(sync) > 0 && len(exited(in, cluster.IDs(in.Inventory.Brokers))) == 0 {
		p = p.remediedLike(sync[0])
		p.Gates = slices.Concat(p.Gates, sync[0].Gates)
		p.Cause = humanize.Sentences("the ZooKeeper-mode brokers have no controller, so they get no new leaders and may get no producer IDs", sync[0].Headline+" "+humanize.Capitalize(sync[0].Cause)+".")
	} else if backlog, ok := catchingUp(in); ok {
		p.Gates = slices.Concat(p.Gates, backlog.Gates)
		p.Cause += "; " + backlog.Cause + ", and only then tells the ZooKeeper-mode brokers of new leaders"
		p.Action = "Do not restart the controller. If writes do not resume when it has caught up: " + uncapitalize(p.Action)
	}
	return p
}
