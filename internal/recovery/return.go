package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// Return plans the reconciliation of a working quorum with the controllers in migrations.yaml.
// Controllers that were lost, have a new disk or are new join the quorum. Dead voters that the file
// no longer lists are removed. A plan without steps means that nothing can be done.
func Return(s Survey, opts Options) (Plan, error) {
	if err := s.guardHistory(opts); err != nil {
		return Plan{}, err
	}
	health := quorum.Judge(s.Observation)
	leaders := s.Observation.Leaders()
	if len(leaders) == 0 || !s.Observation.Moves {
		return Plan{}, Refuse("controllers can join only a working quorum, and this one is %s: run %s for the next step", health.Verdict, opts.command("status"))
	}
	for _, other := range leaders[1:] {
		// Only a recovery leaves a second leader that is not a voter and is this many epochs
		// behind.
		if slices.Contains(health.VoterIDs(), other.ID) || !recoveredSince(other.Answer.Epoch, health.Leader.Epoch) {
			return Plan{}, Refuse("controllers %d and %d both claim to be the leader, and it is unclear which history is valid: compare them with `migrator quorum inspect`, stop the side that was lost, and repeat this command", health.Leader.ID, other.ID)
		}
	}
	b, err := newLiveBuilder(VerbReturn, s, opts, health)
	if err != nil {
		return Plan{}, err
	}
	members, joiners, absent := b.classifyControllers(health)
	if b.err != nil {
		return b.build()
	}
	b.template = members[0]
	joiners = append(joiners, b.joiningNodes()...)
	all := slices.Concat(members, joiners)
	list := b.voterListWith(all, absent)
	relist := b.changesVoters(list)
	if len(absent) > 0 && (relist && !b.Dynamic || b.convertsToDynamic()) {
		b.refuse("all voters of a static quorum must take the change together, and %s does not follow: run %s to see why, or pass --lost %d", absent[0].Name(), opts.command("status"), absent[0].ID)
	}
	b.setForksAside(members)
	for _, v := range b.log.Voters() {
		if !slices.Contains(idsOf(members), v.ID) && !slices.Contains(cluster.IDs(absent), v.ID) {
			b.Steps = append(b.Steps, Step{Kind: Remove, Node: v.ID, Directory: v.DirectoryID(), Text: fmt.Sprintf("remove the failed voter %d from the quorum", v.ID)})
		}
	}
	b.growQuorum(members, joiners, relist, list)
	b.propagateVoters(all, list)
	return b.build()
}

// newLiveBuilder starts a plan for a working quorum, from the log of its leader.
func newLiveBuilder(verb string, s Survey, opts Options, health quorum.Health) (*builder, error) {
	if err := s.guardBlockers(); err != nil {
		return nil, err
	}
	leader := s.Machine(health.Leader.ID)
	if !leader.Folder.HasLog() {
		return nil, Refuse("the metadata log of the leader, %s, was not read (%s): check its access and paths in migrations.yaml", leader.Name(), cmp.Or(leader.Unread, leader.Folder.Damage, "it is not in "+leader.Folder.Dir))
	}
	voters, err := leader.voters()
	if err != nil {
		return nil, Refuse("%v", err)
	}
	b := newBuilder(verb, s, opts, leader, voters)
	if listed := cluster.IDs(voters); !sameIDs(listed, health.VoterIDs()) {
		b.refuse("%s runs with the voters %s, but its files list %s: restore the list that it runs with, and repeat this command", leader.Name(), humanize.Numbers(health.VoterIDs()), humanize.Numbers(listed))
	}
	b.Position = kraftlog.Position{Epoch: health.Leader.Epoch, End: health.Leader.HighWatermark}
	b.Found = append(b.Found, fmt.Sprintf("%s is the leader: %s%s.", leader.Name(), health.Counts(), Content(b.log)))
	return b, nil
}

// classifyControllers splits the voters into members that follow the leader, joiners that must
// rejoin, and absent voters that are left unchanged.
func (b *builder) classifyControllers(health quorum.Health) (members, joiners []Host, absent []cluster.Node) {
	for _, v := range b.voters {
		m := b.survey.Machine(v.ID)
		alive := health.IsAlive(v.ID)
		switch lost := slices.Contains(b.opts.Lost, v.ID); {
		case alive && lost:
			b.refuseAs(VoterHealthy, "%s is not lost: it follows the leader", v.Name())
		case alive && (m.Unread != "" || m.File == nil):
			b.refuse("%s is a voter, but its host was not read (%s): check its entry in migrations.yaml", v.Name(), cmp.Or(m.Unread, "it has no "+m.Properties))
		case alive:
			members = append(members, m)
		case lost:
			b.requireShutdownConfirmation(v, "you listed it in --lost")
		case !slices.Contains(idsOf(b.survey.Machines), v.ID):
			b.requireShutdownConfirmation(v, m.Unread)
		case m.Unread != "":
			absent, b.Left = append(absent, v), append(b.Left, fmt.Sprintf("%s is unreachable (%s) and stays a voter. If it is permanently lost, add --lost %d.", v.Name(), m.Unread, v.ID))
		case m.Intact(b.log):
			text := v.Name() + " is a voter and has its metadata log. Run " + b.opts.command("status") + " to see whether it may be started."
			if a := b.survey.Assess(v.ID); !a.MayStart() {
				text = "Do not start " + describeAssessment(m, a)
			}
			absent, b.Left = append(absent, v), append(b.Left, text)
		default:
			joiners = append(joiners, m)
		}
	}
	if len(members) < quorum.Majority(len(b.voters)) {
		b.refuse("fewer than a majority of the voters follow the leader: run %s to see which are missing", b.opts.command("status"))
	}
	return members, joiners, absent
}
