package remote

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"migrator/internal/remote/sshtest"
)

func eachTrialNode(t *testing.T, test func(*testing.T, files)) {
	eachFiles(t, test)
	t.Run("SSH", func(t *testing.T) { test(t, sshNode(t, sshtest.Start(t, "127.0.0.2")).on) })
	t.Run("BusyBox", func(t *testing.T) {
		test(t, argvFiles{on: process{prefix: []string{"sh", "-c", `[ "$1" = rmdir ] && exec busybox "$@"; exec "$@"`, "sh"}}})
	})
}

// agreesWithTheWrite runs the trial, and then the write whose result it must predict.
func agreesWithTheWrite(t *testing.T, on files, path string, fails bool) {
	t.Helper()
	before := contents(t, filepath.Dir(path))
	err := writeFile(t.Context(), on, path, nil, WriteOptions{Trial: true})
	if after := contents(t, filepath.Dir(path)); (err != nil) != fails || !maps.Equal(before, after) {
		t.Errorf("the trial returned %v, and left %.40q", err, after)
	}
	t.Log(err)
	if err := replace(t.Context(), on, path); (err != nil) != fails {
		t.Errorf("the write returned %v", err)
	}
}

func TestTrial_PredictsTheWrite(t *testing.T) {
	eachTrialNode(t, func(t *testing.T, on files) {
		agreesWithTheWrite(t, on, fileWith(t, nil), false)

		link := filepath.Join(t.TempDir(), "link")
		if err := os.Symlink(fileWith(t, nil), link); err != nil {
			t.Fatal(err)
		}
		agreesWithTheWrite(t, on, link, false)

		path := fileWith(t, nil)
		put(t, BackupPath(path, Sum([]byte("a=1\n"))), "other\n", 0o600)
		agreesWithTheWrite(t, on, path, true)

		empty := t.TempDir()
		if err := writeFile(t.Context(), on, empty+"/new", nil, WriteOptions{Trial: true}); err != nil || len(contents(t, empty)) > 0 {
			t.Errorf("a new file: %v, and left %.40q", err, contents(t, empty))
		}
	})
}

func TestTrial_PredictsARefusalByTheKernel(t *testing.T) {
	const inNamespace = "MIGRATOR_TEST_OWN_MOUNTS"
	if os.Getenv(inNamespace) == "" {
		if out, err := exec.CommandContext(t.Context(), "unshare", "--mount", "true").CombinedOutput(); err != nil {
			t.Skipf("no mount namespace: %s", out)
		}
		cmd := exec.CommandContext(t.Context(), "unshare", "--mount", os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
		cmd.Env = append(os.Environ(), inNamespace+"=1")
		out, err := cmd.CombinedOutput()
		if t.Logf("%s", out); err != nil {
			t.Error(err)
		}
		return
	}
	for name, script := range map[string][2]string{ // $1 is the file, and $2 its directory
		"immutable":             {`chattr +i "$1"`, `chattr -i "$1"`},
		"append-only":           {`chattr +a "$1"`, `chattr -a "$1"`},
		"append-only directory": {`chattr +a "$2"`, `chattr -a "$2"`},
		"mounted singly":        {`mount --bind "$1" "$1"`, `umount "$1"`},
		"read-only":             {`mount --bind "$2" "$2" && mount -o remount,ro,bind "$2"`, `umount "$2"`},
		"full":                  {`mount -t tmpfs -o size=4k none "$2" && echo a=1 >"$1"`, `umount "$2"`},
	} {
		t.Run(name, func(t *testing.T) {
			eachTrialNode(t, func(t *testing.T, on files) {
				path := fileWith(t, nil)
				run := func(script string) {
					if out, err := exec.Command("sh", "-c", script, "sh", path, filepath.Dir(path)).CombinedOutput(); err != nil {
						t.Fatal(errors.Join(err, errors.New(string(out))))
					}
				}
				run(script[0])
				defer run(script[1])
				agreesWithTheWrite(t, on, path, true)
			})
		})
	}
}
