package recovery

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// epochMargin keeps the recovered quorum ahead of lost nodes that return. An isolated Kafka 3.9
// candidate increments its epoch every two seconds.
const epochMargin = 1_000_000

// recoveredSince reports whether a recovery occurred between two epochs. It assumes that elections
// alone do not produce such a large gap.
func recoveredSince(earlier, later int32) bool { return later-earlier >= epochMargin/2 }

// IsRecoveredEpoch reports whether a leader epoch is the result of a recovery.
func IsRecoveredEpoch(epoch int32) bool { return recoveredSince(0, epoch) }

// Recover plans the recovery of a quorum that has lost its majority. One node, the seed, starts
// alone with the newest log, and the others join it.
func Recover(s Survey, opts Options) (Plan, error) {
	if err := s.guardHistory(opts); err != nil {
		return Plan{}, err
	}
	if leaders := s.Observation.Leaders(); len(leaders) > 0 {
		return Plan{}, RefuseAs(HasLeader, "controller %s is the leader, so there is nothing to recover: run %s to see what is missing", leaders[0].Name(), opts.command("status"))
	}
	if witnesses := s.Observation.Witnesses; len(witnesses) > 0 {
		return Plan{}, Refuse("broker %d still receives new metadata, so the quorum works and only this host cannot reach it: check the network from this host", witnesses[0])
	}
	s = s.WithoutUnreplayable()
	if err := s.guardBlockers(); err != nil {
		return Plan{}, err
	}
	voters, err := s.Voters()
	if err != nil {
		return Plan{}, Refuse("%v", err)
	}
	source, _ := s.Newest()
	b := newBuilder(VerbRecover, s, opts, source, voters)
	seed, survivors := b.classifyNodes()
	if b.err != nil {
		return b.build()
	}
	if seed.Folder.Position() == b.Position {
		source, b.Source = seed, seed.ID
	}
	b.template = seed
	b.describeSource(source)
	if !s.Observation.Stalled {
		b.Found = append(b.Found, "NO KRaft BROKER RESPONDED, so only your confirmation shows that the lost controllers are not running behind a network partition.")
	}
	b.assessLoss(b.assessReplay(source))
	b.assessWipe()
	b.raiseEpochs()
	joiners := slices.DeleteFunc(slices.Clone(survivors), func(m Host) bool { return m.ID == seed.ID })
	joiners = append(joiners, b.joiningNodes()...)
	all := append([]Host{seed}, joiners...)
	b.requireSpace(seed)
	b.forceLeader(seed, source, all)
	b.growQuorum([]Host{seed}, joiners, len(joiners) > 0, b.voterList(all))
	b.propagateVoters(all, b.voterList(all))
	return b.build()
}

func (s Survey) describeUnreadable() string {
	var text strings.Builder
	for _, m := range s.hostsWithRole(cluster.Controller) {
		if why := cmp.Or(m.Unread, m.Folder.Damage); why != "" {
			fmt.Fprintf(&text, "\n  %s: %s", m.Name(), why)
		}
	}
	return text.String()
}

// classifyNodes separates the survivors from the lost voters and chooses the seed.
func (b *builder) classifyNodes() (seed Host, survivors []Host) {
	var rebuilt []Host
	lost := map[int32]string{}
	for _, v := range b.voters {
		switch m := b.survey.Machine(v.ID); {
		case slices.Contains(b.opts.Lost, v.ID):
			lost[v.ID] = "you listed it in --lost"
		case m.Unread != "":
			lost[v.ID] = m.Unread
		case m.Intact(b.log):
			survivors = append(survivors, m)
		default:
			lost[v.ID] = m.Unfit()
			rebuilt = append(rebuilt, m)
		}
	}
	if len(survivors) >= quorum.Majority(len(b.voters)) {
		b.refuseAs(MajorityIntact, "the majority is not lost: controllers %s of %d still have their metadata logs. Never force such a quorum. Run %s for the next step, or list the controllers that can never run again in --lost", humanize.Numbers(idsOf(survivors)), len(b.voters), b.opts.command("status"))
	}
	candidates := survivors
	if len(survivors) == 0 {
		candidates = rebuilt
	}
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(m Host) bool { return m.File == nil })
	if len(candidates) == 0 {
		b.refuse("no controller is left to start. Brokers look for the quorum only at its old addresses. Set up one of %s again at its old address, with Kafka and its properties file, do not start it, and repeat this command%s", humanize.Numbers(cluster.IDs(b.voters)), b.survey.describeUnreadable())
		return Host{}, nil
	}
	// Any candidate can receive the newest log, but a running broker can only find a controller
	// listed in its properties file.
	seed = slices.MaxFunc(candidates, func(x, y Host) int {
		return cmp.Or(len(b.brokersNotListing(y))-len(b.brokersNotListing(x)), x.Folder.Position().Compare(y.Folder.Position()), cmp.Compare(y.ID, x.ID))
	})
	if ids := b.brokersNotListing(seed); len(ids) > 0 {
		b.Price = append(b.Price, fmt.Sprintf("The properties files of brokers %s do not list %s. Unless they reach it under another name, these brokers are fenced until they restart.", humanize.Numbers(ids), seed.Name()))
	}
	for _, v := range b.voters {
		if why, gone := lost[v.ID]; gone && v.ID != seed.ID {
			b.requireShutdownConfirmation(v, why)
			if m := b.survey.Machine(v.ID); m.Unread != "" {
				b.Left = append(b.Left, fmt.Sprintf("Powering on the host of %s may start that controller. To boot it safely, %s", v.Name(), quorum.BootAdvice(m.Node)))
			}
		}
	}
	return seed, survivors
}

// brokersNotListing returns the brokers whose properties files list controllers, but not this
// voter.
func (b *builder) brokersNotListing(controller Host) []int32 {
	voter := b.voters[slices.Index(cluster.IDs(b.voters), controller.ID)]
	return idsOf(slices.DeleteFunc(b.survey.hostsWithRole(cluster.Broker), func(m Host) bool { return controllerListener(m.File) == "" || configgen.ListsVoters(m.File, voter) }))
}

func (b *builder) describeSource(source Host) {
	for _, m := range b.survey.Machines {
		if !m.Folder.HasLog() {
			continue
		}
		relation, at := m.Folder.Log.CompareLogs(b.log)
		if relation == kraftlog.Conflict {
			b.refuse("%s and %s have different metadata records at offset %d in the same epoch, so the newer log cannot be determined. Compare them with `migrator quorum inspect`, and move the wrong %s aside", m.Name(), source.Name(), at, kraftlog.Folder)
		}
		if relation == kraftlog.Forked {
			b.Held = append(b.Held, OnlyIn(m.ID, m.Folder.Log, b.log))
		}
		if m.ID != source.ID {
			b.Found = append(b.Found, fmt.Sprintf("%s has %s (%s).", m.Name(), m.Folder.Position(), relation))
		}
	}
	b.Found = append(b.Found, fmt.Sprintf("%s has the newest metadata log: %s%s.", source.Name(), b.Position, Content(b.log)))
}

// Content formats the log's topic and config counts as a suffix for a sentence.
func Content(log *kraftlog.Stored) string {
	image, err := log.ImageWithoutACLs()
	if err != nil {
		return "; its topics cannot be counted: " + sanitize.Cause(err.Error())
	}
	settings, _ := log.CountSettings() // fails only if the image does
	return fmt.Sprintf("; topics: %d, configs: %d", len(image.Topics), settings)
}

// assessLoss reports which committed metadata records the newest log may lack. The operator must
// confirm any possible loss.
func (b *builder) assessLoss(dropsUnreplayable bool) {
	floors, sets := append([]Floor{{}}, b.survey.Floors...), [][]int32{cluster.IDs(b.voters)}
	for seen := b.survey.Seen; seen != nil; seen = seen.BeforeCut {
		if seen.Epoch < b.Position.Epoch { // superseded by a later leader
			continue
		}
		floors = append(floors, Floor{seen.HighWatermark, "`quorum watch`"})
		if seen.HighWatermark >= b.Position.End {
			sets = append(sets, seen.Voters)
		}
	}
	floor := slices.MaxFunc(floors, func(x, y Floor) int { return cmp.Compare(x.End, y.End) })
	// Unless the last voter change is known to be committed, the previous voter set may have
	// continued without it.
	if all := b.log.VoterSets; len(all) > 1 && all[len(all)-1].Offset >= floor.End {
		var ids []int32
		for _, v := range all[len(all)-2].Voters {
			ids = append(ids, v.ID)
		}
		sets = append(sets, ids)
	}
	const haltWarning = " A broker that has a longer metadata log halts. When it is started again, it renames the partitions of topics that no longer exist to -stray."
	switch unread := idsOf(slices.DeleteFunc(b.survey.hostsWithRole(cluster.Broker), func(m Host) bool { return m.Unread == "" && m.Folder.Damage == "" })); {
	case floor.End > b.Position.End:
		lost := floor.End - b.Position.End
		b.Price = append(b.Price, fmt.Sprintf("AT LEAST %d COMMITTED METADATA RECORDS WILL BE LOST (changes to topics, configs, ACLs or leaders): %s saw them committed up to end offset %d. An idle quorum writes two empty records per second.%s", lost, floor.Source, floor.End, haltWarning))
		b.addLoss(Loss{LossCommitted, lost}, fmt.Sprintf("lose at least %d metadata records", lost))
	case !slices.ContainsFunc(sets, b.couldCommitUnseen):
		if !dropsUnreplayable {
			b.Price = append(b.Price, "Nothing is lost: every committed metadata record is in a log that was read.")
		}
	default:
		text := "No other metadata record is known to be lost."
		if !dropsUnreplayable {
			text = "No metadata record is known to be lost."
		}
		text += " However, the lost voters could commit without the survivors. Their last changes are lost unless they reached a log that was read."
		if len(unread) > 0 {
			text += fmt.Sprintf(" The metadata logs of brokers %s were NOT read.%s", humanize.Numbers(unread), haltWarning)
		}
		b.Price = append(b.Price, text)
		b.addLoss(Loss{Kind: LossUnknown}, fmt.Sprintf("lose an unknown number of metadata records from offset %d", b.Position.End))
	}
}

// couldCommitUnseen reports whether the voters whose logs were not read completely form a majority.
func (b *builder) couldCommitUnseen(voters []int32) bool {
	unseen := slices.DeleteFunc(slices.Clone(voters), func(id int32) bool {
		m := b.survey.Machine(id)
		return m.Intact(b.log) && m.Folder.Log.Cut == nil
	})
	return quorum.Losing(len(unseen), len(voters)) == quorum.MayLose
}

// forceLeader adds the steps that make the seed the only voter and the leader.
func (b *builder) forceLeader(seed, source Host, all []Host) {
	b.chooseEpoch()
	b.recordPlace(source)
	b.Survivors = map[int32]kraftlog.Position{}
	for _, m := range all {
		b.addStep(Stop, m, "stop "+m.Name())
	}
	for _, m := range all {
		if m.Folder.HasLog() {
			b.Survivors[m.ID] = m.Folder.Position()
			b.backUp(m)
		}
	}
	if source.ID != seed.ID {
		b.setAside(seed)
		b.addStep(Copy, seed, fmt.Sprintf("give %s the metadata log of %s", seed.Name(), source.Name()))
	}
	b.addStep(Format, seed, "make sure that "+seed.Name()+" has its meta.properties")
	b.addStep(Force, seed, fmt.Sprintf("make %s the only voter, at epoch %d: irreversible once it commits", seed.Name(), b.Epoch))
	list := b.voterList([]Host{seed})
	if b.Dynamic { // the file lists only bootstrap servers
		list = b.voterList(all)
	}
	b.addConfigStep(Configure, seed, list, b.Dynamic, "update the properties file of "+seed.Name())
	b.addStep(Start, seed, "start "+seed.Name()+" alone")
	b.awaitCatchUp([]Host{seed})
	b.addStep(Verify, seed, "check that the leader has the newest metadata log")
	b.Price = append(b.Price, "Never start the lost controllers with their old metadata logs: they could form a second quorum. Use `migrator quorum rejoin` to bring them back.")
}

// chooseEpoch picks the recovery epoch. It rounds up, so that the digest stays stable while the
// survivors keep starting elections.
func (b *builder) chooseEpoch() {
	highest := b.Position.Epoch
	for _, m := range b.survey.Machines {
		highest = max(highest, m.Folder.Heard)
		if m.Unreplayable != nil {
			highest = max(highest, m.Unreplayable.Epoch)
		}
	}
	for seen := b.survey.Seen; seen != nil; seen = seen.BeforeCut {
		highest = max(highest, seen.Epoch)
	}
	if highest > math.MaxInt32-3*epochMargin {
		b.refuse("a node has seen epoch %d, which leaves no room for a higher one: run `migrator quorum inspect` to find that quorum-state file", highest)
	}
	b.Epoch = (highest/epochMargin + 2) * epochMargin
}
