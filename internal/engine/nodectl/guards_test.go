package nodectl

import (
	"errors"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/remote"
)

func TestStop_NeedsADryRunOfTheNextPod(t *testing.T) {
	t.Setenv("PATH", t.TempDir()) // without kubectl, the dry run fails
	n := config.Node{Node: cluster.Node{Role: cluster.Controller}, Commands: config.Commands{Running: []string{config.PodRunning}}}
	pod := remote.NewPod(config.Pod{Namespace: "kafka", Name: "kraft-0"}, nil)
	for waiver, refused := range map[string]bool{"": true, uninspectedFiles: true, rejectedPod: false} {
		err := RequireAdmissible(t.Context(), config.Migration{Waivers: []config.Waiver{{Code: waiver}}}, pod, n)
		if errors.Is(err, ErrNotBegun) != refused {
			t.Errorf("with the waiver %q: %v", waiver, err)
		}
	}
}

func TestRestart_NeedsReadableDirectoriesOfAController(t *testing.T) {
	for _, tt := range []struct {
		running, waiver string
		refused         bool
	}{{"true", "", true}, {"false", "", false}, {"true", uninspectedFiles, false}} {
		n := config.Node{Node: cluster.Node{Role: cluster.Controller}, Commands: config.Commands{Running: []string{tt.running}}}
		err := requireFormatted(t.Context(), config.Migration{Waivers: []config.Waiver{{Code: tt.waiver}}}, slowFiles{remote.NewLocal()}, n)
		if errors.Is(err, ErrNotBegun) != tt.refused {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}

func TestStartGuard_ARunningNodeNeedsNoReadableDisk(t *testing.T) {
	for running, allowed := range map[string]bool{"true": true, "false": false} {
		n := config.Node{Commands: config.Commands{Running: []string{running}}}
		if err := checkData(t.Context(), gates.StartPermit{}, slowFiles{remote.NewLocal()}, n); (err == nil) != allowed {
			t.Errorf("running %s: %v", running, err)
		}
	}
}
