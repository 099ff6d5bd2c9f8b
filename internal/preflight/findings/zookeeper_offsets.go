package findings

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

var offsetsInZooKeeper = row{Row{Code: "MIG470", Severity: Block, Kind: gates.Availability, Start: true, Title: "A consumer group stores its offsets in ZooKeeper.",
	Why:       "KRaft brokers reject version 0 of OffsetCommit and OffsetFetch, so the consumer loses its position and reads records again or skips them.",
	Reference: "KafkaApis.handleOffsetCommitRequest"}, func(l *look) { l.findZKCommits(facts.ZKCommitsActive, 0) }}

var earlierOffsetsInZooKeeper = row{Row{Code: "MIG472", Severity: Warn, UntilFinalized: true, Title: "A consumer group has stored offsets in ZooKeeper in the last month.",
	Why:       "If it is a batch job or its topics are idle, it loses its position when it next uses a KRaft broker.",
	Reference: "KafkaApis.handleOffsetCommitRequest"}, func(l *look) { l.findZKCommits(32*24*time.Hour, facts.ZKCommitsActive) }}

// findZKCommits reports the groups by the age of their last commit.
func (l *look) findZKCommits(oldest, newest time.Duration) {
	tree, ok := l.tree()
	if !ok {
		return
	}
	commits, now := facts.ZKCommits{}, l.s.Tree.Begun()
	var unreadable []string
	for path, z := range tree.nodes {
		if z.Readable {
			commits.Add(path, z.ModifiedMs)
		} else if strings.HasPrefix(path+"/", "/consumers/") {
			unreadable = append(unreadable, path)
		}
	}
	if slices.Sort(unreadable); len(unreadable) > 0 {
		l.unsure("migrator may not read "+humanize.List(unreadable, 5),
			"Give migrator's ZooKeeper identity the READ permission on all znodes under /consumers. Keep their existing ACL entries, because setAcl replaces the whole list.")
	}
	for _, group := range commits.Since(now.Add(-oldest)) {
		seen := "last commit at " + at(commits[group].UnixMilli())
		if newest == 0 {
			l.found("group "+group, seen, gates.MoveOffsets+" "+gates.AfterMovingOffsets)
		} else if now.Sub(commits[group]) > newest {
			l.found("group "+group, seen, gates.MoveOffsets)
		}
	}
}
