package orchestrate_test

import (
	"os"
	"runtime/debug"
	"testing"
)

// Thousands of short lives leave garbage and keep nothing.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	os.Exit(m.Run())
}

// skipLong leaves a simulation that takes seconds to `make test`.
func skipLong(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs in `make test`")
	}
}
