package recovery

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
)

// minFreeKiB is room for the largest batch that Kafka appends to the metadata log.
const minFreeKiB = 8 << 10

// Assess decides whether a controller may be started as it is. A problem that needs
// the operator's attention is reported before one that a plan could repair.
func (s Survey) Assess(id int32) quorum.Assessment {
	m := s.Machine(id)
	if m.Unread != "" {
		return quorum.Assessment{Problem: quorum.NotInspected, Reason: m.Unread}
	}
	for _, check := range []func(Host) quorum.Assessment{s.identityCheck(), checkSpace, s.checkLog, s.checkMembership, s.checkFiles} {
		if a := check(m); !a.MayStart() {
			return a
		}
	}
	return quorum.Assessment{}
}

// Blockers returns the findings that prevent any plan, each with its remedy.
func (s Survey) Blockers() []quorum.Blocker {
	var out []quorum.Blocker
	checkIdentity := s.identityCheck()
	for _, m := range s.Machines {
		if a := checkIdentity(m); !a.MayStart() {
			out = append(out, blockerOf(m, a))
		}
	}
	source, found := s.referenceHost()
	if len(out) > 0 || !found {
		return out
	}
	var err error
	if leaders := s.Observation.Leaders(); len(leaders) == 0 {
		_, err = s.Voters()
	} else if source.ID == leaders[0].ID {
		if a := s.checkVoterList(source); !a.MayStart() {
			return []quorum.Blocker{blockerOf(source, a)}
		}
		_, err = source.voters()
	}
	if err != nil {
		out = append(out, quorum.Blocker{Text: err.Error() + "."})
	}
	return out
}

func blockerOf(m Host, a quorum.Assessment) quorum.Blocker {
	return quorum.Blocker{Text: describeAssessment(m, a), Problem: a.Problem, Node: m.ID}
}

func (s Survey) guardBlockers() error {
	if blockers := s.Blockers(); len(blockers) > 0 {
		return Refuse("%s", strings.TrimSuffix(strings.Join(quorum.BlockerTexts(blockers), "\n"), "."))
	}
	return nil
}

func describeAssessment(m Host, a quorum.Assessment) string {
	return fmt.Sprintf("%s: %s. %s", m.Name(), a.Reason, a.Remedy)
}

// Assessed returns the observation with host findings added for each controller that does not
// follow a leader.
func (s Survey) Assessed() quorum.Observation {
	o := s.Observation
	o.Controllers, o.Dropped, o.Blockers = slices.Clone(o.Controllers), cmp.Or(s.Dropped(), o.Dropped), s.Blockers()
	health := quorum.Judge(o)
	for i := range o.Controllers {
		c := &o.Controllers[i]
		if health.Verdict.Commits() && health.IsAlive(c.ID) {
			continue
		}
		m, a := s.Machine(c.ID), s.Assess(c.ID)
		c.Assessment, c.Cause, c.LogUnread = &a, m.Cause, m.LogUnread
		if a.MayStart() {
			c.StartHazard, c.NoIdleRecords = s.startHazard(m), m.writesNoIdleRecords()
		}
		if !c.Reach.Gone() {
			continue
		}
		c.Evidence = a.Reason
		switch {
		case m.Running: // possibly in a crash loop on a full or empty disk
			c.Disk = quorum.Runs
		case m.Unread != "", !s.identityCheck()(m).MayStart():
			// The correct disk may just be unmounted, so the log counts as neither present nor
			// lost.
		case s.checkLog(m).MayStart():
			c.Disk = quorum.HasLog
		default:
			c.Disk = quorum.NoLog
		}
		if a.MayStart() && m.FreeKiB != nil {
			c.Evidence = fmt.Sprintf("%d MiB free in %s", *m.FreeKiB>>10, m.Folder.Dir)
		}
	}
	return o
}

// leader returns the host of the leader with the highest epoch.
func (s Survey) leader() (m Host, found bool) {
	leaders := s.Observation.Leaders()
	if len(leaders) == 0 {
		return m, false
	}
	return s.Machine(leaders[0].ID), true
}

// clusterID returns the leader's cluster ID, or else the most common one. It returns "" on a tie.
func (s Survey) clusterID() string {
	if m, _ := s.leader(); m.Folder.ClusterID != "" {
		return m.Folder.ClusterID
	}
	counts := map[string]int{}
	for _, m := range s.Machines {
		counts[m.Folder.ClusterID]++
	}
	delete(counts, "")
	ids := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return counts[b] - counts[a] })
	if len(ids) == 0 || len(ids) > 1 && counts[ids[0]] == counts[ids[1]] {
		return ""
	}
	return ids[0]
}

// referenceHost returns the node whose metadata log the others are compared with: the leader, or
// else the node with the cluster's newest log.
func (s Survey) referenceHost() (Host, bool) {
	if m, _ := s.leader(); m.Folder.HasLog() {
		return m, true
	}
	checkIdentity := s.identityCheck()
	return Survey{Machines: slices.DeleteFunc(slices.Clone(s.Machines), func(m Host) bool { return !checkIdentity(m).MayStart() })}.Newest()
}

func (s Survey) identityCheck() func(Host) quorum.Assessment {
	const remedy = "Check that the right volume is mounted and that migrations.yaml names the right host and directory. If so, move that directory aside; do not edit its meta.properties."
	expected := s.clusterID()
	return func(m Host) quorum.Assessment {
		switch f := m.Folder; {
		case f.ClusterID != "" && f.ClusterID != expected:
			return quorum.Assessment{Problem: quorum.ForeignCluster, Remedy: remedy,
				Reason: fmt.Sprintf("%s belongs to cluster %s, not to %s", f.Dir, f.ClusterID, cmp.Or(expected, "the cluster of the other nodes"))}
		case f.NodeID != "" && f.NodeID != fmt.Sprint(m.ID):
			return quorum.Assessment{Problem: quorum.WrongNodeID, Remedy: remedy, Reason: fmt.Sprintf("%s belongs to node %s", f.Dir, f.NodeID)}
		}
		return quorum.Assessment{}
	}
}

func checkSpace(m Host) quorum.Assessment {
	if m.FreeKiB == nil || *m.FreeKiB >= minFreeKiB {
		return quorum.Assessment{}
	}
	return quorum.Assessment{Problem: quorum.DiskFull, Reason: fmt.Sprintf("its disk is full: %d MiB free in %s", *m.FreeKiB>>10, m.Folder.Dir),
		Remedy: "Free space on that file system or enlarge it. Do not delete anything in " + kraftlog.Folder + "."}
}

func (s Survey) checkLog(m Host) quorum.Assessment {
	source, found := s.referenceHost()
	leaders := s.Observation.Leaders()
	switch {
	case m.Folder.Damage != "":
		return quorum.Assessment{Problem: quorum.DamagedLog, Reason: m.Unfit()}
	case !m.Folder.HasLog():
		return quorum.Assessment{Problem: quorum.NoMetadataLog, Reason: m.Unfit()}
	case found && recoveredSince(m.Folder.Log.Epoch, source.Folder.Log.Epoch), len(leaders) > 0 && recoveredSince(m.Folder.Log.Epoch, leaders[0].Answer.Epoch):
		return quorum.Assessment{Problem: quorum.StaleLog, Reason: "its metadata log is from before a recovery, so it could form a second quorum"}
	case found && !m.Intact(source.Folder.Log):
		return quorum.Assessment{Problem: quorum.StaleLog, Reason: m.Unfit()}
	}
	return quorum.Assessment{}
}

// currentVoters returns the quorum's current or most recent voters, or nil if they are unknown.
func (s Survey) currentVoters() []int32 {
	if len(s.Observation.Leaders()) > 0 {
		return quorum.Judge(s.Observation).VoterIDs()
	}
	if voters, err := s.Voters(); err == nil {
		return cluster.IDs(voters)
	}
	source, _ := s.referenceHost()
	return source.Folder.Listed
}

func (s Survey) checkMembership(m Host) quorum.Assessment {
	if voters := s.currentVoters(); len(voters) > 0 && !slices.Contains(voters, m.ID) {
		return quorum.Assessment{Problem: quorum.NotVoter, Reason: "it is not one of the voters (" + humanize.Numbers(voters) + ")"}
	}
	return quorum.Assessment{}
}

func (s Survey) checkFiles(m Host) quorum.Assessment {
	if m.File == nil {
		return quorum.Assessment{Problem: quorum.NoConfig, Reason: m.Properties + " does not exist", Remedy: "Restore that file, with the same voters as before."}
	}
	if !slices.Equal(m.File.List("node.id"), []string{fmt.Sprint(m.ID)}) && !slices.Equal(m.File.List("broker.id"), []string{fmt.Sprint(m.ID)}) {
		return quorum.Assessment{Problem: quorum.WrongNodeID, Reason: fmt.Sprintf("%s does not set node.id=%d", m.Properties, m.ID), Remedy: "Correct node.id in that file."}
	}
	if a := s.checkVoterList(m); !a.MayStart() {
		return a
	}
	if m.Folder.ClusterID == "" {
		return quorum.Assessment{Problem: quorum.NoMetaProperties, Reason: path.Join(m.Folder.Dir, "meta.properties") + " is missing or has no cluster ID",
			Remedy: fmt.Sprintf("Restore that file, or create it with the three lines version=1, cluster.id=%s and node.id=%d. Do not empty the directory.", cmp.Or(s.clusterID(), "CLUSTER_ID"), m.ID)}
	}
	return quorum.Assessment{}
}

// checkVoterList compares controller.quorum.voters with the voters of a static quorum.
func (s Survey) checkVoterList(m Host) quorum.Assessment {
	if source, found := s.referenceHost(); m.File == nil || found && source.Folder.Log.Voters() != nil || s.Observation.Kind == configgen.DynamicQuorum {
		return quorum.Assessment{}
	}
	listed, err := configgen.StaticVoters(m.File)
	if err != nil {
		return quorum.Assessment{Problem: quorum.EditedVoters, Reason: m.Properties + " has an invalid controller.quorum.voters", Remedy: "Restore the previous value."}
	}
	wanted := [][]int32{s.currentVoters()}
	if len(s.Observation.Leaders()) == 0 {
		wanted = append(wanted, m.Folder.Listed)
	}
	for _, voters := range wanted {
		if len(voters) > 0 && !sameIDs(voters, cluster.IDs(listed)) {
			return quorum.Assessment{Problem: quorum.EditedVoters,
				Reason: fmt.Sprintf("controller.quorum.voters in %s lists %s, but the voters are %s", m.Properties, cmp.Or(humanize.Numbers(cluster.IDs(listed)), "no voter"), humanize.Numbers(voters)),
				Remedy: "Restore the previous list: starting a controller with an edited list can wipe every topic."}
		}
	}
	return quorum.Assessment{}
}
