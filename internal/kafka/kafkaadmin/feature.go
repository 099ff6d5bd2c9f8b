package kafkaadmin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/base/sanitize"
)

// RaiseFeature upgrades a feature to the given level. It succeeds if the feature is already at that
// level, and never downgrades.
func RaiseFeature(ctx context.Context, cluster Cluster, feature string, level int16) error {
	if err := updateFeatures(ctx, cluster, map[string]int16{feature: level}, false); err != nil {
		return fmt.Errorf("raise %s to level %d: %w", feature, level, err)
	}
	return nil
}

// ValidateFeatures checks that the cluster would accept all of these upgrades, without applying
// them.
func ValidateFeatures(ctx context.Context, cluster Cluster, levels map[string]int16) error {
	return updateFeatures(ctx, cluster, levels, true)
}

func updateFeatures(ctx context.Context, cluster Cluster, levels map[string]int16, validateOnly bool) error {
	options := cluster.ClientOptions()
	if validateOnly { // version 0 has no such field, and would apply the change
		oldest := new(kversion.Versions)
		oldest.SetMaxKeyVersion(kmsg.UpdateFeatures.Int16(), 1)
		options = append(options, kgo.MinVersions(oldest))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	defer client.Close()
	const upgrade = 1
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.ValidateOnly = validateOnly
	for _, feature := range slices.Sorted(maps.Keys(levels)) {
		update := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
		update.Feature, update.MaxVersionLevel, update.UpgradeType = feature, levels[feature], upgrade
		req.FeatureUpdates = append(req.FeatureUpdates, update)
	}
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	code, message := resp.ErrorCode, resp.ErrorMessage
	for _, r := range resp.Results { // until 4.0
		if code == 0 {
			code, message = r.ErrorCode, r.ErrorMessage
		}
	}
	if code != 0 && message != nil {
		return errors.New(sanitize.Cause(*message))
	}
	return kerr.ErrorForCode(code)
}
