package service

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
)

// The service was killed with a broker stopped and the vault down: it did not
// start again, and the broker stayed down.
func TestASecretThatCannotBeReadYetIsReadWhenItCan(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	synctest.Test(t, func(t *testing.T) {
		setting := config.Setting{Key: "ssl.key.password", Secret: &config.LateSecret{From: &config.SecretSource{File: path}}}
		var said bytes.Buffer
		s := &Service{log: slog.New(slog.NewTextHandler(&said, nil)),
			machines: []*running{{cfg: config.Migration{Name: "payments", Nodes: []config.Node{{Settings: []config.Setting{setting}}}}}}}
		end := s.fill(t.Context(), s.machines[0])
		defer end()
		time.Sleep(5*fillAgain + time.Second) // between two tries, so that none meets half a file
		if _, err := setting.Text(); err == nil || !strings.Contains(err.Error(), "no such file") {
			t.Errorf("who needs it is told %v", err)
		}
		if err := os.WriteFile(path, []byte("here\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		time.Sleep(fillAgain + time.Second)
		if text, err := setting.Text(); err != nil || text != "here" {
			t.Errorf("got %q, %v", text, err)
		}
		if got := strings.Count(said.String(), "cannot be built"); got != 1 {
			t.Errorf("said %d times:\n%s", got, said.String())
		}
	})
}
