package kafkaadmin

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/sanitize"
)

// RaiseFeature asks the cluster to raise a feature. The level that it has is no error,
// and nothing is ever lowered.
func RaiseFeature(ctx context.Context, cluster Cluster, feature string, level int16) error {
	client, err := cluster.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	const upgrade = 1
	update := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
	update.Feature, update.MaxVersionLevel, update.UpgradeType = feature, level, upgrade
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.FeatureUpdates = append(req.FeatureUpdates, update)
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return fmt.Errorf("raise %s to level %d: %w", feature, level, err)
	}
	code, message := resp.ErrorCode, resp.ErrorMessage
	for _, r := range resp.Results { // until 4.0
		if code == 0 {
			code, message = r.ErrorCode, r.ErrorMessage
		}
	}
	switch {
	case code == 0:
		return nil
	case message != nil:
		return fmt.Errorf("raise %s to level %d: %s", feature, level, sanitize.Line(*message))
	default:
		return fmt.Errorf("raise %s to level %d: %w", feature, level, kerr.ErrorForCode(code))
	}
}
