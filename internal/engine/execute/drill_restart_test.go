package execute

import (
	"context"
	"testing"

	"migrator/internal/config"
	"migrator/internal/remote"
)

func TestDrill_AcceptsARestartByTheSupervisor(t *testing.T) {
	alwaysRunning := config.Node{Commands: config.Commands{Running: []string{"true"}}}
	asked := 0
	err := awaitEndOfProcess(t.Context(), alwaysRunning, remote.NewLocal(), func(context.Context) bool { asked++; return asked == 2 })
	if err != nil || asked != 2 {
		t.Errorf("after %d checks of the epoch: %v", asked, err)
	}
}
