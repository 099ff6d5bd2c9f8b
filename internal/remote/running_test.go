package remote

import "testing"

// A permission error also exits with code 1. It must not make a running broker count as stopped.
func TestRunning_IsUnknownAfterPermissionError(t *testing.T) {
	for _, tt := range []struct {
		stderr     string
		exit       int
		yes, known bool
	}{
		{"", 0, true, true},
		{"permission denied", 0, true, true},
		{"", 1, false, true},
		{"", 3, false, true},
		{"sh: 1: kill: No such process", 1, false, true},
		{"Error: No such container: kafka-1", 1, false, true},
		{"sudo: unable to resolve host b1: Name or service not known", 3, false, true},
		{"sudo: a password is required", 1, false, false},
		{"sudo: kafka-ctl: command not found", 1, false, false},
		{"permission denied while trying to connect to the Docker daemon socket", 1, false, false},
		{"sh: 1: kill: Operation not permitted", 1, false, false},
		{"Failed to connect to bus: No such file or directory", 1, false, false},
		{"", 9, false, false},
	} {
		if yes, known := (Result{Exit: tt.exit, Stderr: tt.stderr}).Running(); yes != tt.yes || known != tt.known {
			t.Errorf("exit %d, %q: %v, %v", tt.exit, tt.stderr, yes, known)
		}
	}
}
