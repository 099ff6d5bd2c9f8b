package recovery

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// joiningNodes returns the reachable controllers in migrations.yaml that are not voters.
func (b *builder) joiningNodes() []Host {
	var out []Host
	for _, m := range b.survey.hostsWithRole(cluster.Controller) {
		switch {
		case b.isVoter(m.ID) || slices.Contains(b.opts.Lost, m.ID):
		case m.Unread != "":
			b.Left = append(b.Left, fmt.Sprintf("%s does not join: %s.", m.Name(), m.Unread))
		case slices.Contains(b.Off, m.Address()):
			b.Left = append(b.Left, m.Name()+" has the address of a lost controller. Add it afterward with "+b.opts.command("rejoin")+".")
		default:
			out = append(out, m)
		}
	}
	return out
}

func (b *builder) backUp(m Host) {
	b.addStep(Backup, m, fmt.Sprintf("back up the metadata directory of %s to %s", m.Name(), b.backupDir(m)))
}

func (b *builder) setAside(m Host) {
	b.addStep(SetAside, m, fmt.Sprintf("prevent %s from starting, and move any metadata log that it has to %s", m.Name(), b.backupDir(m)))
}

// growQuorum adds joiners to a quorum whose members are running and have the complete log. relist
// indicates that the members of a static quorum need the new voter list.
// Empty nodes could elect one of themselves, and the members would then truncate their logs to
// match. To prevent this, no joiner can start before its turn, and at most a bare majority runs
// until there is a leader. A candidate then needs every vote, and a member never votes for a
// shorter log.
func (b *builder) growQuorum(members, joiners []Host, relist bool, list []cluster.Node) {
	for _, m := range joiners {
		b.requireSpace(m)
		b.setAside(m)
		if (m.Folder.HasLog() || m.Wiped != nil) && b.Verb != VerbRecover {
			b.Held = append(b.Held, OnlyIn(m.ID, cmp.Or(m.Folder.Log, m.Wiped), b.log))
		}
	}
	for _, m := range joiners {
		b.addConfigStep(Configure, m, list, b.Dynamic, "update the properties file of "+m.Name())
	}
	if relist && !b.Dynamic {
		b.restartWithVoterList(members, list)
	}
	members = slices.Clone(members)
	for _, m := range joiners {
		b.addStep(Format, m, "give "+m.Name()+" its meta.properties, so that it can start")
		b.addStep(Start, m, "start "+m.Name())
		members = append(members, m)
		if b.Dynamic || len(members) >= quorum.Majority(len(list)) {
			b.awaitCatchUp(members)
		}
		if b.Dynamic {
			b.addStep(Add, m, "make "+m.Name()+" a voter")
		}
	}
	if relist || len(joiners) > 0 {
		b.addStep(Verify, members[0], "check that the leader still has all metadata")
	}
}

// restartWithVoterList restarts all members of a static quorum together, because two different
// voter lists could produce two majorities.
func (b *builder) restartWithVoterList(members []Host, list []cluster.Node) {
	b.Price = append(b.Price, fmt.Sprintf("A static quorum applies a new voter list only when its controllers restart (%s). There is no leader during that restart.", humanize.Numbers(idsOf(members))))
	for _, m := range members {
		b.addStep(Stop, m, "stop "+m.Name())
	}
	for _, m := range members {
		if b.Verb != VerbRecover {
			b.backUp(m)
		}
		b.addConfigStep(Configure, m, list, false, "update the properties file of "+m.Name())
	}
	for _, m := range members {
		b.addStep(Start, m, "start "+m.Name())
	}
	if len(members) >= quorum.Majority(len(list)) {
		b.awaitCatchUp(members)
	}
}

// propagateVoters updates the controllers and brokers with the final voter list.
func (b *builder) propagateVoters(members []Host, list []cluster.Node) {
	dynamic := b.Dynamic || b.opts.Dynamic
	if dynamic {
		b.fixAddresses(members, list)
	}
	for _, m := range members {
		if dynamic {
			b.addConfigStep(Write, m, list, true, "update the properties file of "+m.Name()+", for its next start")
		}
		if m.Combined() && slices.ContainsFunc(b.Steps, func(s Step) bool { return s.Node == m.ID && (s.Kind == Stop || s.Kind == SetAside && m.Running) }) {
			b.Price = append(b.Price, m.Name()+" is also a broker, so its partitions are not served while it is stopped. It cannot shut down cleanly without an active controller, so its `kill` command is used if one is configured.")
		}
	}
	b.updateBrokers(members, list, dynamic)
	b.checkOrphanedMetadata(list)
	if len(list) < 3 {
		b.Left = append(b.Left, "The quorum has no voter to spare. Add new hosts under `controllers` in migrations.yaml, or repair the lost ones. Then run "+b.opts.command("rejoin")+".")
	}
}

// updateBrokers restarts the brokers whose list omits a controller, because they would lose contact
// with the quorum if it became the leader. In a dynamic quorum, brokers learn the voters from the
// log and only need enough bootstrap addresses.
func (b *builder) updateBrokers(members []Host, list []cluster.Node, dynamic bool) {
	var running []Host
	for _, m := range b.survey.hostsWithRole(cluster.Broker) {
		switch {
		case m.Unread != "" || m.File == nil:
			line, _ := configgen.WithVoters(nil, list, dynamic) // cannot fail on an empty file
			b.Left = append(b.Left, fmt.Sprintf("%s was not read (%s). Run %s when it is reachable, or make sure that it runs with %s", m.Name(), cmp.Or(m.Unread, "it has no "+m.Properties), b.opts.command("rejoin"), bytes.TrimSpace(line)))
		case controllerListener(m.File) == "": // in plain ZooKeeper mode
		case !b.convertsToDynamic() && !slices.ContainsFunc(list, func(n cluster.Node) bool { return !configgen.ListsVoters(m.File, n) }):
		case !m.Running:
			b.addConfigStep(Write, m, list, dynamic, "update the properties file of "+m.Name()+", which is not running")
			b.Left = append(b.Left, m.Name()+" is not running. Start it afterward, or earlier if another broker's restart is waiting for it.")
		case dynamic && b.findsLeader(m, members, len(list)):
			b.addConfigStep(Write, m, list, dynamic, "update the properties file of "+m.Name()+" for its next start (no restart)")
		default:
			running = append(running, m)
		}
	}
	for _, m := range running { // restart last: a restart may wait for a stopped broker, which needs its new list first
		b.addConfigStep(Restart, m, list, dynamic, "restart "+m.Name()+" with the new voter list, once its partitions can spare it")
	}
	if len(running) > 0 {
		b.Price = append(b.Price, fmt.Sprintf("Finally, brokers restart one at a time (%d in all). Partitions with one replica, or with min.insync.replicas equal to the replication factor, are unavailable during the restart. Until it has restarted, a broker loses contact with the quorum if a new controller becomes the leader.", len(running)))
	}
}

// checkOrphanedMetadata adds the warnings that depend on the metadata log: unlisted brokers, stale
// controller registrations, and a migration in progress.
func (b *builder) checkOrphanedMetadata(list []cluster.Node) {
	image, err := b.log.ImageWithoutACLs()
	if err != nil {
		return // already reported in Found
	}
	b.state, b.metadataLevel = image.State, image.Features[cluster.MetadataVersion]
	for _, id := range slices.Sorted(maps.Keys(image.Brokers)) {
		if !image.Brokers[id].Fenced && !b.isVoter(id) && !slices.Contains(idsOf(b.survey.Machines), id) {
			b.Left = append(b.Left, fmt.Sprintf("broker %d is not in migrations.yaml, so its metadata log is not read and its voter list is not updated. Add it to the file.", id))
		}
	}
	if slices.ContainsFunc(list, func(n cluster.Node) bool { _, known := image.Controllers[n.ID]; return !known }) && len(image.Controllers) > 0 && len(b.Off) > 0 && b.Verb != VerbReplace {
		b.Price = append(b.Price, "Kafka keeps the ID of a lost controller registered, and later rejects any metadata version that this controller did not support. To avoid that, give the new hosts the lost IDs, and add them with `migrator quorum rejoin`.")
	}
	if migrating := image.State == cluster.StateMigration || image.State == cluster.StatePreMigration; migrating && len(b.Steps) > 0 {
		b.Price = append(b.Price, "The cluster is being migrated. Stop `migrator serve` first, or both would restart nodes.")
		b.Sentences = append(b.Sentences, ServiceStopped)
		b.Left = append(b.Left, "Once the quorum is healthy, start `migrator serve` with this migrations.yaml. Then continue or revert the migration.")
	}
}

// OnlyIn lists the changes in a node's old log that the surviving history lacks.
func OnlyIn(node int32, old, history *kraftlog.Stored) Held {
	changes, exact, err := old.Beyond(history)
	held := Held{Node: node, Changes: changes}
	switch {
	case err != nil:
		held.Note = "its old metadata log cannot be compared: " + sanitize.Cause(err.Error())
	case len(changes) == 0:
		held.Note = "its old metadata log has no topic or config that the cluster lacks"
	case exact:
		held.Note = "only its old metadata log has these changes; repeat them if you need them"
	default:
		held.Note = "its old metadata log differs in these items; because of a snapshot, lost changes cannot be distinguished from later ones"
	}
	return held
}
