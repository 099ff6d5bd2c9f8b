package survey

import (
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// If Kafka runs as a dedicated user, a missing permission causes a crash loop with
// AccessDeniedException during the first plan.
func TestTryAs_ReportsDeniedPaths(t *testing.T) {
	dir, err := os.MkdirTemp("/tmp", "service-user-") // other users cannot traverse the parents of t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	create := func(name string, mode os.FileMode) string {
		at := filepath.Join(dir, name)
		if strings.HasSuffix(name, ".jks") {
			err = os.WriteFile(at, nil, mode)
		} else {
			err = os.Mkdir(at, mode)
		}
		if err == nil {
			err = os.Chmod(at, mode)
		}
		if err != nil {
			t.Fatal(err)
		}
		return at
	}
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	open, closed := create("open", 0o777), create("closed", 0o700)
	uses := []struct {
		findings.Usage
		denied string // for a user other than the owner
	}{
		{findings.Usage{Use: findings.Enter, Path: open}, ""}, {findings.Usage{Use: findings.Enter, Path: closed}, closed},
		{findings.Usage{Use: findings.Read, Path: create("open.jks", 0o644)}, ""}, {findings.Usage{Use: findings.Read, Path: create("closed.jks", 0o600)}, filepath.Join(dir, "closed.jks")},
		{findings.Usage{Use: findings.Read, Path: closed + "/sub/x.jks"}, closed}, {findings.Usage{Use: findings.Read, Path: open + "/absent.jks"}, ""},
		{findings.Usage{Use: findings.Write, Path: open + "/a/b"}, ""}, {findings.Usage{Use: findings.Write, Path: dir + "/it's new"}, dir},
		{findings.Usage{Use: findings.Write, Path: closed + "/data"}, closed},
	}
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	var usages []findings.Usage
	for _, u := range uses {
		usages = append(usages, u.Usage)
	}
	for _, name := range []string{me.Username, "nobody"} {
		if name == "nobody" && me.Uid != "0" {
			t.Log("not running as root: skipping the check for another user")
			continue
		}
		got, err := looker{machine: remote.NewLocal()}.tryAs(t.Context(), name, usages)
		if err != nil {
			t.Fatal(err)
		}
		for i, u := range uses {
			want := u.denied
			if name == me.Username {
				want = ""
			}
			if got[i].Denied != want {
				t.Errorf("%s to %s %s: denied at %q, want %q", name, u.Use, u.Path, got[i].Denied, want)
			}
		}
	}
	if _, err := (looker{machine: remote.NewLocal()}).tryAs(t.Context(), "no-such-user", usages); err == nil {
		t.Error("got no error for a nonexistent user")
	}
}

func TestParseAccessResults_RejectsIncompleteOutput(t *testing.T) {
	uses := []findings.Usage{{Use: findings.Read, Path: "/a"}, {Use: findings.Write, Path: "/b"}}
	for _, malformed := range []string{"", "ok\nok\n", "ok\nend\n", "ok\nno \nend\n", "ok\nmaybe\nend\n", "Welcome\nok\nok\nend\n"} {
		if _, ok := parseAccessResults(malformed, uses); ok {
			t.Errorf("malformed output %q was accepted", malformed)
		}
	}
	if got, ok := parseAccessResults("ok\nno /\nend\n", uses); !ok || got[1].Denied != "/" || got[0].Denied != "" {
		t.Errorf("%v, %v", got, ok)
	}
}
