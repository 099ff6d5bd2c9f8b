package survey

import (
	"slices"
	"testing"

	"migrator/internal/preflight/findings"
)

func TestTopicsThatChangedDuringTheWalkAreLeftOut(t *testing.T) {
	before := map[string]topicState{"orders": topicPresent, "stuck": topicDeleting, "deleted": topicPresent, "marked": topicPresent}
	after := map[string]topicState{"orders": topicPresent, "stuck": topicDeleting, "created": topicPresent, "marked": topicDeleting}
	kept := []string{"/brokers/topics", "/brokers/topics/orders/partitions", "/brokers/topics/stuck", "/admin/delete_topics/stuck", "/config/topics/orphan", "/admin/delete_topics/leftover"}
	dropped := []string{"/brokers/topics/deleted/partitions/0", "/config/topics/deleted", "/brokers/topics/created", "/brokers/topics/marked", "/brokers/topics/short-lived"}
	var nodes []findings.Znode
	for _, path := range slices.Concat(dropped, kept) {
		nodes = append(nodes, findings.Znode{Path: path})
	}
	var got []string
	for _, z := range withoutChangedTopics(nodes, before, after) {
		got = append(got, z.Path)
	}
	if !slices.Equal(got, kept) {
		t.Errorf("kept %v", got)
	}
}
