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

func isNightly() bool { return os.Getenv("MIGRATOR_NIGHTLY") != "" }

// nightly keeps an expensive test out of `make test`.
func nightly(t *testing.T) {
	t.Helper()
	if !isNightly() {
		t.Skip("runs in the suite simulation, or with MIGRATOR_NIGHTLY=1")
	}
}
