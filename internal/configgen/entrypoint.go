package configgen

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// EntrypointFaults lists how the configs that an entrypoint has generated differ from the planned
// ones, without secrets. It compares Kafka's own configs and the keys in changed, because images
// also copy unrelated variables into the file.
func EntrypointFaults(planned, generated map[string]string, changed []string) []string {
	var faults []string
	if want, got := nodeID(planned), nodeID(generated); want != got && want != "" {
		faults = append(faults, fmt.Sprintf("the node ID is %q (planned: %q)", bounded(got), bounded(want)))
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(planned)), maps.Keys(generated))
	for _, key := range slices.Compact(slices.Sorted(slices.Values(keys))) {
		want, got := strings.TrimSpace(planned[key]), strings.TrimSpace(generated[key])
		switch {
		case key == "node.id" || key == "broker.id" || !kafkaKey(key) && !slices.Contains(changed, key) || sameValue(key, want, got):
		case got == "":
			faults = append(faults, bounded(key)+" is missing")
		case want == "":
			faults = append(faults, bounded(key)+" is set, but is not planned")
		case Redact(key, want) != want || Redact(key, got) != got:
			faults = append(faults, bounded(key)+" has a different value")
		default:
			faults = append(faults, fmt.Sprintf("%s is %q (planned: %q)", bounded(key), bounded(got), bounded(want)))
		}
	}
	return faults
}

// nodeID has both values if they differ, which Kafka rejects. An empty value is rejected too.
func nodeID(configs map[string]string) string {
	var ids []string
	for _, key := range []string{"node.id", "broker.id"} {
		if id, set := configs[key]; set {
			ids = append(ids, cmp.Or(strings.TrimSpace(id), "empty"))
		}
	}
	return strings.Join(slices.Compact(ids), " and ")
}

func sameValue(key, a, b string) bool {
	switch {
	case Secret(key):
		return a == b
	case key == "listener.security.protocol.map":
		return slices.Equal(slices.Sorted(slices.Values(list(a))), slices.Sorted(slices.Values(list(b))))
	}
	return Alike(a, b)
}

// IgnoredByKRaftBroker reports whether a config has no effect on a broker in KRaft mode with
// these configs. Charts set such configs as long as they deploy ZooKeeper.
func IgnoredByKRaftBroker(configs map[string]string, key string) bool {
	ofControllers := "listener.name." + strings.ToLower(strings.TrimSpace(configs["controller.listener.names"])) + "."
	return strings.HasPrefix(key, "zookeeper.") && key != migrationFlag ||
		key == ofControllers+"sasl.enabled.mechanisms" || key == ofControllers+"ssl.client.auth"
}
