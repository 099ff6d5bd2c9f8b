package simwire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/kafka/facts"
)

// Requests by Kafka's numbers.
const (
	apiVersions       = 18
	newestApiVersions = 4 // in 3.9
)

// versionsOf is a node's answer to ApiVersions, made of what the cluster says of it.
func versionsOf(req *kmsg.ApiVersionsRequest, api facts.API, served map[int16]int16) body {
	resp := req.ResponseKind().(*kmsg.ApiVersionsResponse)
	if req.Version > newestApiVersions {
		resp.Version, resp.ErrorCode = 0, kerr.UnsupportedVersion.Code
		served = map[int16]int16{apiVersions: newestApiVersions}
	}
	for key, newest := range served {
		k := kmsg.NewApiVersionsResponseApiKey()
		k.ApiKey, k.MaxVersion = key, newest
		resp.ApiKeys = append(resp.ApiKeys, k)
	}
	resp.ZkMigrationReady = api.ZkMigrationReady
	if api.MetadataVersion != nil {
		feature := kmsg.NewApiVersionsResponseFinalizedFeature()
		feature.Name, feature.MaxVersionLevel, feature.MinVersionLevel = "metadata.version", *api.MetadataVersion, 1
		resp.FinalizedFeatures, resp.FinalizedFeaturesEpoch = append(resp.FinalizedFeatures, feature), 1
	}
	return encoded(resp)
}

// Only brokers of a mode serve these.
var (
	ofZooKeeper = []int16{4, 5, 6, 7} // LeaderAndIsr, StopReplica, UpdateMetadata, ControlledShutdown
	ofKRaft     = map[int16]int16{55: 2, 64: 0}
)

// brokerServes is what a broker of 3.9 serves, by its mode.
func brokerServes(kraft bool) map[int16]int16 {
	out := map[int16]int16{}
	kversion.V3_9_0().EachMaxKeyVersion(func(key, newest int16) { out[key] = newest })
	if kraft {
		for _, key := range ofZooKeeper {
			delete(out, key)
		}
		for key, newest := range ofKRaft {
			out[key] = newest
		}
	}
	return out
}

// controllerServes is what we ask of a controller.
func controllerServes() map[int16]int16 {
	return map[int16]int16{1: 17, apiVersions: newestApiVersions, 55: 2, 59: 1, 60: 1}
}
