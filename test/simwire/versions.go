package simwire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/kafka/facts"
)

// The API key and highest version of ApiVersions.
const (
	apiVersions       = 18
	newestApiVersions = 4 // in 3.9
)

// apiVersionsResponse builds a node's ApiVersions response from its simulated state.
func apiVersionsResponse(req *kmsg.ApiVersionsRequest, api facts.API, served map[int16]int16) body {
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
	return encodeResponse(resp)
}

// APIs that brokers serve in only one mode.
var (
	zooKeeperOnlyAPIs = []int16{4, 5, 6, 7} // LeaderAndIsr, StopReplica, UpdateMetadata, ControlledShutdown
	kraftOnlyAPIs     = map[int16]int16{55: 2, 64: 0}
)

// brokerAPIs returns the APIs that a 3.9 broker serves in its mode.
func brokerAPIs(kraft bool) map[int16]int16 {
	out := map[int16]int16{}
	kversion.V3_9_0().EachMaxKeyVersion(func(key, newest int16) { out[key] = newest })
	if kraft {
		for _, key := range zooKeeperOnlyAPIs {
			delete(out, key)
		}
		for key, newest := range kraftOnlyAPIs {
			out[key] = newest
		}
	}
	return out
}

// controllerAPIs returns the controller APIs that migrator uses.
func controllerAPIs() map[int16]int16 {
	return map[int16]int16{1: 17, apiVersions: newestApiVersions, 32: 4, 44: 1, 55: 2, 59: 1, 60: 1}
}
