package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// verifyAddresses waits until the voter records in the leader's log have the wanted addresses.
func (q *Runner) verifyAddresses(ctx context.Context, want map[int32]string) error {
	return q.retryUntil(ctx, func() error {
		log, err := q.leaderLog(ctx)
		if err != nil {
			return err
		}
		for id, address := range want {
			matches := func(e kraftlog.Endpoint) bool {
				return strings.EqualFold(configgen.HostPort(cluster.Node{Host: e.Host, Port: int(e.Port)}), address)
			}
			if !slices.ContainsFunc(log.Voters(), func(v kraftlog.Voter) bool { return v.ID == id && slices.ContainsFunc(v.Endpoints, matches) }) {
				return fmt.Errorf("the voter record of controller %d does not have the address %s. If the controller was started before its file was last edited, restart it", id, address)
			}
		}
		return nil
	})
}
