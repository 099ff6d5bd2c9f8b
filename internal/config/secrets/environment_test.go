package secrets_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/remote"
)

func TestVariable_ThatHasASecretIsNotInherited(t *testing.T) {
	t.Setenv("KAFKA_PASSWORD", "hunter2")
	t.Setenv("KAFKA_HEAP_OPTS", "-Xmx1G")
	path := filepath.Join(t.TempDir(), "migrations.yaml")
	yaml := "migrations:\n  - name: payments\n    kafka: {sasl: {mechanism: PLAIN, user: u, password: {env: KAFKA_PASSWORD}}}\n"
	if err := os.WriteFile(path, []byte(yaml), 0o600); err != nil {
		t.Fatal(err)
	}
	_, _ = config.Load(path) // even an incomplete file names its secrets
	r, err := remote.NewLocal().Run(t.Context(), []string{"env"})
	if err != nil || strings.Contains(r.Stdout, "KAFKA_PASSWORD") || !strings.Contains(r.Stdout, "KAFKA_HEAP_OPTS") {
		t.Errorf("the command's environment is %q, %v", r.Stdout, err)
	}
}
