// Package porttest provides addresses for servers that a test starts later, or restarts.
package porttest

import (
	"fmt"
	"testing"

	"migrator/internal/rehearse/lab"
)

// Port returns a port that no other reservation and no outgoing connection takes until the test ends.
func Port(t testing.TB) int {
	t.Helper()
	port, release, err := lab.ReservePort()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := release(); err != nil {
			t.Error(err)
		}
	})
	return port
}

// Reserve returns a loopback address with such a port.
func Reserve(t testing.TB) string {
	t.Helper()
	return fmt.Sprintf("127.0.0.1:%d", Port(t))
}
