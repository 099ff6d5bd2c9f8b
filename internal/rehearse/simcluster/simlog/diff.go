package simlog

import (
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/kraftlog"
)

// DiffNodes returns the records that turn one image into the other, except for topics.
func DiffNodes(old, now kraftlog.Image) [][]byte {
	var out [][]byte
	for name, level := range now.Features {
		if old.Features[name] != level {
			out = append(out, featureLevel(name, level))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(now.Controllers)) {
		if c, was := now.Controllers[id], old.Controllers[id]; c.Offset != was.Offset || c.Incarnation != was.Incarnation {
			out = append(out, registerController(c))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(now.Brokers)) {
		b, was := now.Brokers[id], old.Brokers[id]
		if b.Epoch != was.Epoch || b.Incarnation != was.Incarnation || b.Fenced != was.Fenced || b.InControlledShutdown != was.InControlledShutdown {
			out = append(out, registerBroker(b))
		}
	}
	for id, configs := range now.BrokerConfigs {
		out = append(out, diffBrokerConfigs(strconv.Itoa(int(id)), old.BrokerConfigs[id], configs)...)
	}
	if now.HasState && (!old.HasState || old.State != now.State) {
		out = append(out, migrationState(now.State))
	}
	return out
}

func diffBrokerConfigs(broker string, old, now map[string]string) (out [][]byte) {
	for key := range old {
		if _, kept := now[key]; !kept {
			out = append(out, configRecord(kmsg.ConfigResourceTypeBroker, broker, key, nil))
		}
	}
	for key, value := range now {
		if was, existed := old[key]; !existed || was != value {
			out = append(out, configRecord(kmsg.ConfigResourceTypeBroker, broker, key, &value))
		}
	}
	return out
}

// DiffTopics is DiffNodes for the topics and their configs.
func DiffTopics(old, now kraftlog.Image) [][]byte {
	var out [][]byte
	for name, t := range old.Topics {
		if now.Topics[name].ID != t.ID {
			out = append(out, removeTopic(t.ID))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(now.Topics)) {
		t, was := now.Topics[name], old.Topics[name]
		if was.ID != t.ID {
			was = kraftlog.Topic{}
			out = append(out, topicRecord(name, t.ID))
		}
		for i := range int32(len(t.Partitions)) {
			p, before := t.Partitions[i], was.Partitions[i]
			if len(before.Replicas) == 0 || p.PartitionEpoch != before.PartitionEpoch || p.LeaderEpoch != before.LeaderEpoch {
				out = append(out, partitionRecord(i, t.ID, p))
			}
		}
	}
	for name, settings := range now.TopicConfigs {
		for key, value := range settings {
			if was, ok := old.TopicConfigs[name][key]; !ok || was != value || old.Topics[name].ID != now.Topics[name].ID {
				out = append(out, configRecord(kmsg.ConfigResourceTypeTopic, name, key, &value))
			}
		}
	}
	return out
}
