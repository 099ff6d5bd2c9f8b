package execute

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

// hostDisk gives a recovery the commands of a fake host.
type hostDisk struct {
	remote.Disk
	host *host
}

func (d hostDisk) Run(ctx context.Context, argv []string) (remote.Result, error) {
	return d.host.Run(ctx, argv)
}

func TestRecoveryStop_LostConnection(t *testing.T) {
	for _, tt := range []struct {
		name      string
		role      cluster.Role
		lost      error
		wantStops []string
	}{
		{"broker, command not delivered", cluster.Broker, lostBefore, nil},
		{"broker, command delivered", cluster.Broker, lostAfter, []string{"stop"}},
		{"controller, command not delivered", cluster.Controller, lostBefore, []string{"stop"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &host{runs: true, breaks: map[string][]error{"stop": {tt.lost}}}
				m := member{Node: h.on().m.Nodes[0], disk: hostDisk{host: h}}
				m.Role = tt.role
				q := &Quorum{Cluster: config.Migration{Gates: config.Gates{StepTimeout: time.Hour}}}
				err := q.stop(t.Context(), m, func(bool) []check { return []check{func(context.Context) error { return nil }} })
				if !slices.Equal(h.heard, tt.wantStops) || (err != nil) != h.runs {
					t.Errorf("commands %v, want %v; running %t, error %v", h.heard, tt.wantStops, h.runs, err)
				}
			})
		})
	}
}
