package recovery

import (
	"cmp"
	"fmt"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// ExcludeWiped marks logs that were started by empty controllers as missing, so that no plan uses
// them as its source.
func ExcludeWiped(hosts []Host) {
	var dirs []quorum.Folder
	for _, m := range hosts {
		m.Folder.Log = cmp.Or(m.Folder.Log, m.Wiped) // a known wiped log identifies the nodes that replicated it
		dirs = append(dirs, m.Folder)
	}
	for i, original := range quorum.Wiped(dirs) {
		m := &hosts[i]
		m.Wiped, m.Folder.Log = dirs[i].Log, nil
		m.Folder.Damage = "its metadata log was started again from empty, without the topics that " + hosts[original].Name() + " has"
	}
}

// Dropped returns evidence that the running controllers have lost the cluster's metadata history,
// or "" if there is none.
func (s Survey) Dropped() string {
	_, evidence := s.findDropped()
	return evidence
}

func (s Survey) findDropped() (code RefusalCode, evidence string) {
	leaders := s.Observation.Leaders()
	for _, m := range s.hostsWithRole(cluster.Controller) {
		switch {
		case m.Wiped != nil && (len(leaders) == 0 && m.Running || len(leaders) > 0 && leaders[0].ID == m.ID):
			return QuorumWiped, m.Name() + " runs, and " + m.Folder.Damage
		case len(leaders) > 0 && recoveredSince(leaders[0].Answer.Epoch, m.Folder.Position().Epoch): // the leader predates a recovery
			return StaleLeader, fmt.Sprintf("%s has the metadata log of a later recovery (%s) than the leader", m.Name(), m.Folder.Position())
		}
	}
	return "", ""
}

func (s Survey) guardHistory(opts Options) error {
	if code, dropped := s.findDropped(); dropped != "" {
		return RefuseAs(code, "%s. Do not start any node. Run %s for the next step", dropped, opts.command("status"))
	}
	return nil
}

// assessWipe requires the operator to confirm that the changes made since a wipe are discarded.
func (b *builder) assessWipe() {
	var longest Host
	for _, m := range b.survey.Machines {
		if m.Wiped != nil && (longest.Wiped == nil || m.Wiped.Compare(longest.Wiped.Position) > 0) {
			longest = m
		}
	}
	if longest.Wiped == nil {
		return
	}
	b.Price = append(b.Price, fmt.Sprintf("THE QUORUM WAS WIPED. This plan restores the metadata from before the wipe, and drops all changes since then: %s has %s%s.", longest.Name(), longest.Wiped.Position, Content(longest.Wiped)),
		"If a broker was started since the wipe, first stop it and move its "+kraftlog.Folder+" aside. Partitions that it has renamed to -stray are not restored.")
	b.Held = append(b.Held, OnlyIn(longest.ID, longest.Wiped, b.log))
	b.addLoss(Loss{LossSinceWipe, longest.Wiped.End}, fmt.Sprintf("lose the %d metadata records since the wipe", longest.Wiped.End))
}
