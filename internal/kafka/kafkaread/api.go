package kafkaread

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/cluster"
)

// API is what one process says of itself in ApiVersions.
type API struct {
	// HasDescribeQuorum is true for KRaft brokers and controllers only,
	// HasUpdateMetadata for brokers in ZooKeeper mode only, migrating or not.
	HasDescribeQuorum bool
	HasUpdateMetadata bool
	// ZkMigrationReady repeats the process's own zookeeper.metadata.migration.enable.
	ZkMigrationReady bool
	// Finalized are feature levels in force, such as metadata.version; empty
	// for brokers in ZooKeeper mode.
	Finalized map[string]int16
	Supported map[string]Levels
	// Applied is the offset after the newest metadata record that a KRaft broker has applied. Of other nodes it says nothing.
	Applied int64
	// Broker is false at a controller's listener.
	Broker   bool
	requests *kmsg.ApiVersionsResponse
}

// Release is the minor release, such as "3.9", told by the requests it serves;
// empty when they fit none. It takes long to find out, and few ask for it.
func (a API) Release() string {
	if a.requests == nil {
		return ""
	}
	if series := a.Series(); series != "" && series != cluster.Series4 {
		return series
	}
	return releaseOf(a.requests)
}

// Series is the software's as cluster.Series names it, by the newest versions that it
// knows of a few requests and of the metadata; empty before 2.4.
// Unlike Release it is cheap, and the same in every mode.
func (a API) Series() string {
	if a.requests == nil {
		return ""
	}
	newest := func(key kmsg.Key) int16 {
		for _, k := range a.requests.ApiKeys {
			if k.ApiKey == key.Int16() {
				return k.MaxVersion
			}
		}
		return 0
	}
	switch fetch := newest(kmsg.Fetch); {
	case fetch >= 18:
		return cluster.Series4
	case a.Supported[cluster.MetadataVersion].Max >= 25:
		return "4.0"
	case fetch == 17:
		return cluster.Bridge
	case fetch == 16 && (newest(kmsg.Produce) >= 11 || a.Supported[cluster.MetadataVersion].Max >= 20):
		return "3.8"
	case fetch == 16:
		return "3.7"
	case fetch == 15 && (!a.HasUpdateMetadata || newest(kmsg.AddPartitionsToTxn) >= 4):
		return "3.6"
	}
	for _, r := range olderReleases {
		if newest(r.key) >= r.version {
			return r.release
		}
	}
	return ""
}

// olderReleases names, newest first, a request version that each release introduced.
var olderReleases = []struct {
	release string
	key     kmsg.Key
	version int16
}{
	{"3.5", kmsg.Fetch, 15}, {"3.4", kmsg.UpdateMetadata, 8}, {"3.3", kmsg.DescribeACLs, 3}, {"3.2", kmsg.JoinGroup, 9},
	{"3.1", kmsg.Fetch, 13}, {"3.0", kmsg.ListOffsets, 7}, {"2.8", kmsg.Produce, 9}, {"2.7", kmsg.Fetch, 12},
	{"2.6", kmsg.ListGroups, 4}, {"2.5", kmsg.JoinGroup, 7}, {"2.4", kmsg.Produce, 8},
}

// Levels is the range of levels of a feature that a process supports.
type Levels struct {
	Min int16
	Max int16
}

// api asks one node. The software name and version must not be empty: Kafka
// then answers with an error code and no flags, which reads like a missing flag.
func (n *node) api(ctx context.Context) (API, error) {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "migrator", "1"
	resp, err := ask[*kmsg.ApiVersionsResponse](ctx, n, req)
	if err != nil {
		return API{}, err
	}
	if err := codeErr(resp.ErrorCode); err != nil {
		return API{}, fmt.Errorf("ApiVersions at %s: %w", n.addr, err)
	}
	// Below version 3 the answer has no room for flags and features.
	if resp.Version < 3 || len(resp.ApiKeys) == 0 {
		return API{}, fmt.Errorf("ApiVersions at %s: the version %d response with %d keys has no feature information", n.addr, resp.Version, len(resp.ApiKeys))
	}
	return apiOf(resp), nil
}

func apiOf(resp *kmsg.ApiVersionsResponse) API {
	api := API{ZkMigrationReady: resp.ZkMigrationReady, Applied: resp.FinalizedFeaturesEpoch + 1, requests: resp, Finalized: map[string]int16{}, Supported: map[string]Levels{}}
	for _, key := range resp.ApiKeys {
		switch key.ApiKey {
		case kmsg.Produce.Int16():
			api.Broker = true
		case keyDescribeQuorum:
			api.HasDescribeQuorum = true
		case keyUpdateMetadata:
			api.HasUpdateMetadata = true
		}
	}
	for _, f := range resp.FinalizedFeatures {
		api.Finalized[f.Name] = f.MaxVersionLevel
	}
	for _, f := range resp.SupportedFeatures {
		api.Supported[f.Name] = Levels{Min: f.MinVersion, Max: f.MaxVersion}
	}
	return api
}
