package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// Replace plans the replacement of one failed voter, w.Node, by the controller w.With,
// which may have the same ID. Other failed controllers are left as they are.
func Replace(s Survey, w Options) (Plan, error) {
	if err := s.guardHistory(w); err != nil {
		return Plan{}, err
	}
	health := quorum.Judge(s.Observation)
	if err := checkReplaceable(s, w, health); err != nil {
		return Plan{}, err
	}
	// The disk contents of other failed controllers must not block this plan.
	s.Machines = slices.Clone(s.Machines)
	for i, m := range s.Machines {
		if m.Role == cluster.Controller && m.ID != w.With && !health.IsAlive(m.ID) {
			s.Machines[i] = Host{Node: m.Node, Unread: "it is not part of this plan"}
		}
	}
	b, err := newLiveBuilder(VerbReplace, s, w, health)
	if err != nil {
		return Plan{}, err
	}
	var members []Host
	var absent []cluster.Node
	for _, v := range b.voters {
		switch m := s.Machine(v.ID); {
		case v.ID == w.Node:
		case !health.IsAlive(v.ID):
			absent = append(absent, v)
			b.Left = append(b.Left, fmt.Sprintf("%s has also failed, and this plan does not touch it. Run %s next.", v.Name(), w.command("status")))
		case m.Unread != "" || m.File == nil:
			b.refuse("%s is a live voter, but its host was not read (%s). Check its entry in migrations.yaml", v.Name(), cmp.Or(m.Unread, "it has no "+m.Properties))
		default:
			members = append(members, m)
		}
	}
	if len(members) < quorum.Majority(len(b.voters)) {
		b.refuse("fewer than a majority of the voters follow the leader. Run %s", w.command("status"))
	}
	if b.err != nil {
		return b.build()
	}
	b.template, b.Replaces = members[0], []int32{w.Node, w.With}
	joiner := s.Machine(w.With)
	b.retire(b.voters[slices.Index(cluster.IDs(b.voters), w.Node)], joiner)
	all := append(slices.Clone(members), joiner)
	list := b.voterListWith(all, absent)
	relist := b.changesVoters(list)
	if relist && !b.Dynamic && len(absent) > 0 {
		b.refuse("a new ID or address changes the voter list, which all voters of a static quorum must take together, and %s is also down. Run %s to see whether it may be started. If it is permanently lost too, run %s",
			absent[0].Name(), w.command("status"), w.command("rejoin", "--lost", fmt.Sprint(absent[0].ID)))
	}
	b.awaitCatchUp(members)
	for _, v := range b.log.Voters() {
		if v.ID == w.Node {
			b.Steps = append(b.Steps, Step{Kind: Remove, Node: v.ID, Directory: v.DirectoryID(), Text: fmt.Sprintf("remove the failed voter %d from the quorum", v.ID)})
		}
	}
	b.growQuorum(members, []Host{joiner}, relist, list)
	b.propagateVoters(all, list)
	return b.build()
}

// checkReplaceable refuses a replacement that is the wrong action, and names the right one.
func checkReplaceable(s Survey, w Options, health quorum.Health) error {
	listed := func(id int32) bool { return slices.Contains(idsOf(s.hostsWithRole(cluster.Controller)), id) }
	voters := health.VoterIDs()
	switch {
	case len(s.Observation.Leaders()) > 1:
		return Refuse("more than one controller claims to be the leader. Run %s", w.command("status"))
	case len(s.Observation.Leaders()) == 0 || !s.Observation.Moves:
		return Refuse("replace needs a working majority, and no leader commits metadata. Run %s to find out why. If the majority is permanently lost, run %s", w.command("status"), w.command("recover"))
	case !slices.Contains(voters, w.Node) && listed(w.Node):
		return Refuse("controller %d is not a voter, so there is nothing to replace. To add it, run %s", w.Node, w.command("rejoin"))
	case !slices.Contains(voters, w.Node):
		return Refuse("node %d is not a voter. The voters are %s. Run %s to see which one has failed", w.Node, humanize.Numbers(voters), w.command("status"))
	case health.IsAlive(w.Node):
		return RefuseAs(VoterHealthy, "controller %d is healthy. Run %s to see which controller has failed. To move a healthy controller to another host, check that all other voters are healthy, stop it, and repeat this command", w.Node, w.command("status"))
	case w.With != w.Node && slices.Contains(voters, w.With):
		return Refuse("controller %d is already a voter. Pass an unused ID to --with, or omit --with to keep ID %d", w.With, w.Node)
	case !listed(w.With):
		return Refuse("migrations.yaml has no controller %d. Add the replacement host under `controllers` with that ID, or name its ID with --with", w.With)
	case w.With != w.Node && listed(w.Node):
		return Refuse("migrations.yaml still lists controller %d. Remove its entry, because %d takes its place", w.Node, w.With)
	case s.Machine(w.With).Unread != "":
		return Refuse("the host of controller %d was not read (%s). Repair it, or put the replacement host into its entry in migrations.yaml", w.With, s.Machine(w.With).Unread)
	}
	return nil
}

// retire makes sure that the failed voter cannot come back next to its replacement.
func (b *builder) retire(old cluster.Node, joiner Host) {
	address := configgen.HostPort(old)
	switch {
	case joiner.ID == old.ID && joiner.Intact(b.log):
		b.Found = append(b.Found, fmt.Sprintf("%s still has its metadata log, so it may not need a replacement. Check %s first.", old.Name(), b.opts.command("status")))
		b.Sentences = append(b.Sentences, fmt.Sprintf("set aside the metadata log of %d", old.ID))
	case strings.EqualFold(address, joiner.Address()):
		b.Found = append(b.Found, fmt.Sprintf("%s has failed: %s.", old.Name(), joiner.Unfit()))
	default:
		if slices.ContainsFunc(b.survey.Observation.Controllers, func(c quorum.Controller) bool { return strings.EqualFold(c.Address, address) && !c.Reach.Gone() }) {
			b.refuseAs(LostNodeRunning, "%s still accepts connections at %s. Stop it and disable its service, then repeat this command", old.Name(), address)
		}
		b.Found = append(b.Found, fmt.Sprintf("%s at %s has failed. Its replacement is %s at %s.", old.Name(), address, joiner.Name(), joiner.Address()))
		b.Off = append(b.Off, address)
		b.Sentences = append(b.Sentences, fmt.Sprintf("%d is off and stays off", old.ID))
	}
	if joiner.ID != old.ID {
		b.Price = append(b.Price, b.registrationCost(old.ID))
	}
}

// unregisterLevel is metadata version 4.4-IV2, the first that can unregister a controller (KIP-1312).
const unregisterLevel = 33

// registrationCost explains what the leftover registration of a replaced ID costs.
func (b *builder) registrationCost(id int32) string {
	text := fmt.Sprintf("A new ID leaves controller %d registered, and Kafka rejects every metadata version upgrade that its last Kafka version did not support. ", id)
	if image, err := b.log.ImageWithoutACLs(); err == nil && image.Features[cluster.MetadataVersion] >= unregisterLevel {
		return text + "This cluster can remove the registration: after the replacement, run `kafka-cluster.sh unregister-controller` for that ID."
	}
	return text + fmt.Sprintf("Unregistering a controller needs metadata version 4.4-IV2, and the registration can block that upgrade too. To avoid this, give the new host ID %d and omit --with.", id)
}
