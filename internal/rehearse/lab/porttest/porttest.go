// Package porttest provides addresses for servers that a test starts later, or restarts.
package porttest

import (
	"fmt"
	"testing"

	"migrator/internal/rehearse/lab"
)

// Reserve returns a loopback address that no other test and no outgoing connection takes.
func Reserve(t testing.TB) string {
	t.Helper()
	port, release, err := lab.ReservePort()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = release() })
	return fmt.Sprintf("127.0.0.1:%d", port)
}
