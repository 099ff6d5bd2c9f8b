package homedir

import (
	"os/user"
	"testing"
)

// Without the fallback, a systemd service would search /.ssh for known hosts.
func TestDir_FallsBackToPasswdEntry(t *testing.T) {
	current, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	for input, want := range map[string]string{"": current.HomeDir, "/": current.HomeDir, "/home/alice": "/home/alice"} {
		t.Setenv("HOME", input)
		if got, err := Dir(); got != want || err != nil {
			t.Errorf("HOME=%q: %q, %v; want %q", input, got, err, want)
		}
	}
}

func TestPath_ExpandsOrRejectsTilde(t *testing.T) {
	t.Setenv("HOME", "/home/alice")
	for input, want := range map[string]string{"~": "/home/alice", "~/mig": "/home/alice/mig", "~/": "/home/alice", "./~": "./~", "data": "data", "": "", "a~b": "a~b"} {
		if got, err := Path(input); got != want || err != nil {
			t.Errorf("%q: %q, %v; want %q", input, got, err, want)
		}
	}
	for _, input := range []string{"~bob/mig", "~~", "$HOME/mig", "${DATA}"} {
		if got, err := Path(input); err == nil {
			t.Errorf("%q became %q", input, got)
		}
	}
}
