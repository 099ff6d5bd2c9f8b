package survey

import (
	"context"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/zkread"
)

func tree(ctx context.Context, zk *zkread.Reader, progress func(done, seen int)) facts.Fact[findings.Tree] {
	const source = "all znodes"
	begun := time.Now()
	before, okBefore := listTopics(ctx, zk)
	var nodes []findings.Znode
	_, err := zk.Contents(ctx, "/", func(z zkread.Znode) error {
		nodes = append(nodes, surveyedZnode(z))
		return nil
	}, progress)
	if err != nil {
		return facts.Unknown[findings.Tree](sanitize.Cause(err.Error()), source, begun)
	}
	if after, ok := listTopics(ctx, zk); ok && okBefore {
		nodes = withoutChangedTopics(nodes, before, after)
	}
	return facts.Known(findings.NewTree(nodes), source, begun)
}

func surveyedZnode(z zkread.Znode) findings.Znode {
	return findings.Znode{Path: z.Path, Readable: z.Readable, Why: z.Why, Data: z.Data, Version: z.Version,
		EphemeralOwner: z.EphemeralOwner, CreatedMs: z.CreatedMs, ModifiedMs: z.ModifiedMs}
}

type topicState int

const (
	topicAbsent topicState = iota
	topicPresent
	topicDeleting
)

func listTopics(ctx context.Context, zk *zkread.Reader) (map[string]topicState, bool) {
	names, err := zk.TopicNames(ctx)
	if err != nil {
		return nil, false
	}
	out := make(map[string]topicState, len(names))
	for _, name := range names {
		out[name] = topicPresent
	}
	names, err = zk.PendingDeletions(ctx)
	for _, name := range names {
		out[name] = topicDeleting
	}
	return out, err == nil
}

// withoutChangedTopics drops the topics that were created or deleted during the walk. The walk
// may have seen only some of their znodes, which would look like damage.
func withoutChangedTopics(nodes []findings.Znode, before, after map[string]topicState) []findings.Znode {
	return slices.DeleteFunc(nodes, func(z findings.Znode) bool {
		for i, parent := range []string{"/brokers/topics/", "/config/topics/", "/admin/delete_topics/"} {
			if rest, ok := strings.CutPrefix(z.Path, parent); ok {
				topic, _, _ := strings.Cut(rest, "/")
				// Only the other two can outlive their topic, and findings report that.
				return before[topic] != after[topic] || i == 0 && before[topic] == topicAbsent
			}
		}
		return false
	})
}
