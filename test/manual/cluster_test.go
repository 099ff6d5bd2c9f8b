package manual

import (
	"os"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"migrator/internal/config"
	"migrator/internal/rehearse/simcluster"
	"migrator/test/simnodes"
	"migrator/test/simwire"
)

// startCluster exposes a simulated cluster through local sockets, files and commands, for the
// manual's sessions.
func startCluster(t *testing.T) config.Migration {
	t.Helper()
	c := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Speed: 20, Soak: time.Second})
	front, err := simwire.Serve(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(front.Close)
	nodes, err := simnodes.Make(c, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := nodes.Close(); err != nil {
			t.Error(err)
		}
	})
	m := c.Migration()
	front.Describe(&m)
	if err := nodes.Describe(&m); err != nil {
		t.Fatal(err)
	}
	return m
}

// writeConfig writes a complete migrations.yaml for the simulated cluster.
func writeConfig(t *testing.T, m config.Migration, path string) {
	t.Helper()
	text, err := yaml.Marshal(map[string]any{"migrations": []any{simnodes.ConfigEntry(m)}})
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
