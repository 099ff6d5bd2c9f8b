package secrets_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// A vault's client that needed two seconds was killed with each connection,
// which had one, so the cluster was never reached.
func TestACommandThatIsSlowerThanAConnectionServesTheNextOne(t *testing.T) {
	dir := t.TempDir()
	vault, runs := filepath.Join(dir, "vault"), filepath.Join(dir, "runs")
	if err := syscall.Mkfifo(vault, 0o600); err != nil {
		t.Fatal(err)
	}
	source := &config.SecretSource{Command: []string{"sh", "-c", "echo run >> " + runs + "; cat " + vault}}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := secrets.Read(over, source); err == nil || !strings.Contains(err.Error(), "the command is still running") {
		t.Errorf("a connection without time: %v", err)
	}
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			if got, err := secrets.Read(t.Context(), source); err != nil || got.Reveal() != "slow one" {
				t.Errorf("got %q, %v", got.Reveal(), err)
			}
		})
	}
	if err := os.WriteFile(vault, []byte("slow one\n"), 0); err != nil { // waits for the reader
		t.Fatal(err)
	}
	wg.Wait()
	if got, err := secrets.Read(over, source); err != nil || got.Reveal() != "slow one" {
		t.Errorf("what was said does not count: %q, %v", got.Reveal(), err)
	}
	if got, err := os.ReadFile(runs); err != nil || string(got) != "run\n" {
		t.Errorf("22 who ask are one run: %q, %v", got, err)
	}
}

func TestARenewedSecretCountsAfterAMinuteAndALostOneDoesNotLockUsOut(t *testing.T) {
	kept := filepath.Join(t.TempDir(), "kept")
	source := &config.SecretSource{Command: []string{"cat", kept}}
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(kept, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		says := func(want, when string) {
			t.Helper()
			if got, err := secrets.Read(t.Context(), source); err != nil || got.Reveal() != want {
				t.Errorf("%s: got %q, %v", when, got.Reveal(), err)
			}
		}
		write("old")
		says("old", "at first")
		write("new")
		says("old", "a moment later")
		time.Sleep(61 * time.Second)
		says("new", "after a minute")
		if err := os.Remove(kept); err != nil {
			t.Fatal(err)
		}
		time.Sleep(61 * time.Second)
		says("new", "while the source is gone")
		write("newest")
		time.Sleep(6 * time.Second)
		says("newest", "when it is back")
	})
}

func TestACommandDoesNotGetTheServicesToken(t *testing.T) {
	t.Setenv("MIGRATOR_TOKEN", "t0ken")
	t.Setenv("VAULT_ADDR", "https://vault")
	got, err := secrets.Read(t.Context(), &config.SecretSource{Command: []string{"env"}})
	if err != nil || strings.Contains(got.Reveal(), "t0ken") || !strings.Contains(got.Reveal(), "VAULT_ADDR=https://vault") {
		t.Errorf("the command's environment is %q, %v", got.Reveal(), err)
	}
}
