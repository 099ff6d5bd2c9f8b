package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote/noderead"
)

// RestoreTopicIDs writes the IDs of t.TopicIDs to the topics' znodes. It reads the replicas'
// disks again first, because a topic may have been deleted and created since the approval.
func (e *Executor) RestoreTopicIDs(ctx context.Context, t Task) error {
	z, err := e.deps.ZNodes()
	if err != nil {
		return err
	}
	md, ok := t.Snapshot.Metadata.Get()
	if !ok {
		return fmt.Errorf("the replicas are unknown: %s", t.Snapshot.Metadata.Cause())
	}
	onDisk, err := e.replicaTopicIDs(ctx, t, md)
	if err != nil {
		return err
	}
	served := md.TopicIDs()
	for _, approved := range t.TopicIDs {
		want, _ := approved.Lost()
		now := facts.TopicIDs{Stored: approved.Stored, Served: served[approved.Topic], OnDisk: onDisk[approved.Topic]}
		if id, _ := now.Lost(); id != want {
			return fmt.Errorf("the brokers use %q for topic %s instead of only %s, so its znode was not changed", sanitize.Line(strings.Join(now.InUse(), ", ")), sanitize.Line(approved.Topic), want)
		}
		if err := z.setTopicID(ctx, approved.Topic, approved.Stored, want); err != nil {
			return err
		}
	}
	return nil
}

// replicaTopicIDs are the IDs on the disks of the replicas of t.TopicIDs, by topic.
func (e *Executor) replicaTopicIDs(ctx context.Context, t Task, md facts.Metadata) (map[string][]string, error) {
	wanted := map[string]bool{}
	for _, topic := range t.TopicIDs {
		wanted[topic.Topic] = true
	}
	hosted := map[int32][]facts.Partition{}
	for _, p := range md.Partitions {
		for _, id := range p.Replicas {
			if wanted[p.Topic] {
				hosted[id] = append(hosted[id], p)
			}
		}
	}
	var reading errgroup.Group
	reading.SetLimit(maxConcurrentProbes)
	var mu sync.Mutex
	out := map[string][]string{}
	for _, n := range e.m.Without(t.Lost).Nodes {
		if n.Role != cluster.Broker || len(hosted[n.ID]) == 0 || n.Access.IsManual() {
			continue
		}
		reading.Go(func() error {
			defer panics.Contain(ctx)
			dirs, ok := t.Snapshot.Meta[n.ID].Get()
			if !ok {
				return fmt.Errorf("the log directories of %s are unknown: %s", nodectl.Label(n), t.Snapshot.Meta[n.ID].Cause())
			}
			for _, d := range dirs {
				ids, err := noderead.TopicIDs(ctx, e.nodes[n.ID], d.Dir)
				if err != nil {
					return fmt.Errorf("read the topic IDs in %s on %s: %w; allow migrator to read that directory, or compare the replicas' partition.metadata files and write topic_id manually", d.Dir, nodectl.Label(n), err)
				}
				mu.Lock()
				for _, p := range hosted[n.ID] {
					if id := ids[fmt.Sprintf("%s-%d", p.Topic, p.Partition)]; id != "" && id != facts.NoTopicID && !slices.Contains(out[p.Topic], id) {
						out[p.Topic] = append(out[p.Topic], id)
					}
				}
				mu.Unlock()
			}
			return nil
		})
	}
	return out, reading.Wait()
}

// setTopicID changes nothing else in the znode, and fails if another client changes it meanwhile.
func (z *ZNodes) setTopicID(ctx context.Context, topic, was, id string) error {
	path := "/brokers/topics/" + topic
	_, err := call(ctx, func() (*zk.Stat, error) {
		data, stat, err := z.conn.Get(z.full(path))
		if err != nil {
			return nil, err
		}
		if data, err = withTopicID(data, was, id); err != nil || data == nil {
			return nil, err
		}
		return z.conn.Set(z.full(path), data, stat.Version)
	})
	if err != nil {
		return z.failed("write the topic ID to "+sanitize.Line(path), err)
	}
	return nil
}

// withTopicID is nil if the znode has the ID already.
func withTopicID(data []byte, was, id string) ([]byte, error) {
	var fields map[string]json.RawMessage
	var now struct {
		ID string `json:"topic_id"`
	}
	if json.Unmarshal(data, &fields) != nil || json.Unmarshal(data, &now) != nil || fields["partitions"] == nil {
		return nil, errors.New("it is not a replica assignment")
	}
	switch now.ID {
	case id:
		return nil, nil
	case was:
		fields["topic_id"], _ = json.Marshal(id) // a string always encodes
		fields["version"] = json.RawMessage("3")
		return json.Marshal(fields)
	default:
		return nil, fmt.Errorf("it has been given the ID %q since the approval", sanitize.Line(now.ID))
	}
}
