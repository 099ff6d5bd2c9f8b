package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

func TestRecoveryStop_LostConnection(t *testing.T) {
	for _, tt := range []struct {
		name      string
		role      cluster.Role
		lost      error
		wantStops []string
	}{
		{"broker, command not delivered", cluster.Broker, errLostBefore, nil},
		{"broker, command delivered", cluster.Broker, errLostAfter, []string{"stop"}},
		{"controller, command not delivered", cluster.Controller, errLostBefore, []string{"stop"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &host{runs: true, breaks: map[string]error{"stop": tt.lost}}
				m := h.controller()
				m.Role = tt.role
				q := &Runner{Cluster: config.Migration{Gates: config.Gates{StepTimeout: time.Hour}}}
				err := q.stop(t.Context(), m, func(bool) []check { return []check{func(context.Context) error { return nil }} })
				if !slices.Equal(h.heard, tt.wantStops) || (err != nil) != h.runs {
					t.Errorf("commands %v, want %v; running %t, error %v", h.heard, tt.wantStops, h.runs, err)
				}
			})
		})
	}
}

func TestQuorumStop_WaitsWhileABrokerWouldStopToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		units := map[string]string{"own.service": "RequiredBy=broker.service", "broker.service": "ExecStart=kafka-server-start.sh"}
		h := &host{runs: true, units: units}
		m := h.controller()
		m.Commands.Start, m.Commands.Stop = strings.Fields("systemctl start own.service"), strings.Fields("systemctl stop own.service")
		q := &Runner{Waits: func(string) {}}
		q.Cluster = config.Migration{Nodes: []config.Node{m.Node}, Gates: config.Gates{StepTimeout: time.Minute}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := q.stop(ctx, m, func(bool) []check { return nil })
		if !strings.Contains(fmt.Sprint(err), "also stops broker") || len(h.heard) > 0 {
			t.Errorf("got %v after the commands %v", err, h.heard)
		}
	})
}
