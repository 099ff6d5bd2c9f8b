package homedir

import (
	"os/user"
	"testing"
)

// Started as a unit, the service looked for known hosts in /.ssh.
func TestAServiceWithoutHomeHasItsUsers(t *testing.T) {
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	for said, want := range map[string]string{"": me.HomeDir, "/": me.HomeDir, "/home/alice": "/home/alice"} {
		t.Setenv("HOME", said)
		if got, err := Dir(); got != want || err != nil {
			t.Errorf("HOME=%q: %q, %v; want %q", said, got, err, want)
		}
	}
}

func TestATildeIsTheHomeFolderAndNeverAName(t *testing.T) {
	t.Setenv("HOME", "/home/alice")
	for said, want := range map[string]string{"~": "/home/alice", "~/mig": "/home/alice/mig", "~/": "/home/alice", "./~": "./~", "data": "data", "": "", "a~b": "a~b"} {
		if got, err := Path(said); got != want || err != nil {
			t.Errorf("%q: %q, %v; want %q", said, got, err, want)
		}
	}
	for _, said := range []string{"~bob/mig", "~~", "$HOME/mig", "${DATA}"} {
		if got, err := Path(said); err == nil {
			t.Errorf("%q became %q", said, got)
		}
	}
}
