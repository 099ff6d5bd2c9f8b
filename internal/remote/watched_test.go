package remote

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"migrator/internal/remote/sshtest"
)

// countingNode counts the reads that bypass the watcher.
type countingNode struct {
	Node
	n atomic.Int32
}

func (c *countingNode) ReadFile(ctx context.Context, path string) ([]byte, error) {
	c.n.Add(1)
	return c.Node.ReadFile(ctx, path)
}

func (c *countingNode) Tail(ctx context.Context, path string, from Cursor) (Tailed, error) {
	c.n.Add(1)
	return c.Node.Tail(ctx, path, from)
}

// watchedNode wraps a node in a Watched and counts its direct reads.
func watchedNode(t *testing.T, node Node) (*Watched, *countingNode) {
	t.Helper()
	w, ok := Watch(node).(*Watched)
	if !ok {
		t.Fatalf("%T is not watched", node)
	}
	t.Cleanup(func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	c := &countingNode{Node: w.Node}
	w.Node = c
	return w, c
}

// shells returns a wrapper for each installed shell that runs that shell as sh.
func shells(t *testing.T) map[string]*Wrapper {
	t.Helper()
	out := map[string]*Wrapper{}
	for name, program := range map[string]string{"dash": "dash", "bash": "bash", "busybox": "busybox"} {
		at, err := exec.LookPath(program)
		if err != nil {
			t.Logf("%s is not installed", name)
			continue
		}
		dir := t.TempDir()
		if err := os.Symlink(at, filepath.Join(dir, "sh")); err != nil {
			t.Fatal(err)
		}
		out[name] = NewWrapper([]string{"env", "PATH=" + dir + ":" + os.Getenv("PATH")}, nil)
	}
	return out
}

func TestWatched_CachesUnchangedFile(t *testing.T) {
	for name, node := range shells(t) {
		t.Run(name, func(t *testing.T) {
			w, c := watchedNode(t, node)
			testWatchedFile(t, w, c)
		})
	}
}

func testWatchedFile(t *testing.T, w *Watched, c *countingNode) {
	path := filepath.Join(t.TempDir(), "server.properties")
	assertRead := func(name, want string, directReads int32) {
		t.Helper()
		readFiveTimes := func() int32 {
			c.n.Store(0)
			for range 5 {
				data, err := w.ReadFile(t.Context(), path)
				if want == "" && !errors.Is(err, fs.ErrNotExist) || want != "" && (err != nil || string(data) != want) {
					t.Fatalf("%s: %q, %v", name, data, err)
				}
			}
			return c.n.Load()
		}
		n := readFiveTimes()
		if n < directReads {
			t.Errorf("%s: %d direct reads, want %d", name, n, directReads)
		}
		// On a busy host, the watcher may time out, which causes additional direct reads.
		for tries := 0; n > directReads && tries < 20; tries++ {
			n = readFiveTimes()
		}
		if n > directReads {
			t.Errorf("%s: %d direct reads after retries, want %d", name, n, directReads)
		}
	}
	assertRead("no file", "", 1)
	const text = "a=1\n# \\u00fc ü *\t $x `y` \\\n\n  b = 2 \nno end"
	put(t, path, text, 0o640)
	assertRead("a new file", text, 1)
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	edited := strings.Replace(text, "a=1", "a=9", 1)
	put(t, path, edited, 0o640)
	if err := os.Chtimes(path, info.ModTime(), info.ModTime()); err != nil {
		t.Fatal(err)
	}
	assertRead("edited in place with the same size and time", edited, 1)
	put(t, path+".new", text+"\n", 0o640)
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
	assertRead("replaced by rename, with a trailing newline", text+"\n", 1)
	put(t, path, strings.Repeat("x=1\n", 20_000), 0o640)
	assertRead("too large to cache", strings.Repeat("x=1\n", 20_000), 5)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	assertRead("removed", "", 1)
}

func TestWatched_TailsLogThroughShell(t *testing.T) {
	for name, node := range shells(t) {
		t.Run(name, func(t *testing.T) {
			w, c := watchedNode(t, node)
			testWatchedLog(t, w, c)
		})
	}
}

func testWatchedLog(t *testing.T, w *Watched, c *countingNode) {
	path := filepath.Join(t.TempDir(), "server.log")
	put(t, path, "[1] INFO first\n[2] INFO second\n", 0o640)
	at, err := w.Tail(t.Context(), path, Cursor{FromEnd: true})
	if err != nil {
		t.Fatal(err)
	}
	next := at.Next
	assertTail := func(name, want string, directReads int32) Tailed {
		t.Helper()
		c.n.Store(0)
		var got string
		var all Tailed
		for range 4 {
			r, err := w.Tail(t.Context(), path, next)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			next, got = r.Next, got+string(r.Data)
			all.Truncated, all.Lost, all.Rotated = all.Truncated || r.Truncated, all.Lost || r.Lost, all.Rotated || r.Rotated
		}
		if got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
		if n := c.n.Load(); n > directReads {
			t.Errorf("%s: %d direct reads, want at most %d", name, n, directReads)
		}
		return all
	}
	add := func(at, text string) {
		t.Helper()
		f, err := os.OpenFile(at, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o640)
		if err == nil {
			_, err = f.WriteString(text)
			err = errors.Join(err, f.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	assertTail("nothing new", "", 0)
	add(path, "[3]  ERROR \\n ü 'x' \n[4] half")
	assertTail("a line and a half", "[3]  ERROR \\n ü 'x' \n", 0)
	add(path, " a line\n")
	assertTail("the other half", "[4] half a line\n", 0)
	add(path, "[5] last\n")
	if err := os.Rename(path, path+".1"); err != nil {
		t.Fatal(err)
	}
	add(path+".1", "[6] late\n")
	add(path, "[7] new file\n[8] b\n")
	if r := assertTail("renamed", "[5] last\n[6] late\n[7] new file\n[8] b\n", 3); r.Lost || r.Truncated {
		t.Errorf("renamed: %+v, want nothing lost", r)
	}
	add(path, "[9] c\n")
	assertTail("after the rename", "[9] c\n", 0)
	put(t, path, "[10] cut\n[11] and written to, until it is longer than before\n", 0o640)
	if r := assertTail("truncated in place", "[10] cut\n[11] and written to, until it is longer than before\n", 2); !r.Truncated {
		t.Errorf("truncated in place: %+v", r)
	}
	many := strings.Repeat("[12] many lines come at once\n", 700)
	add(path, many)
	assertTail("many lines", many, 1)
	mid := next
	if r, err := w.Node.Tail(t.Context(), path, mid); err != nil || len(r.Data) > 0 || r.Truncated || r.Lost {
		t.Errorf("the cursor is not valid for a direct read: %+v, %v", r, err)
	}
}

func TestFind_MatchesPropertiesFile(t *testing.T) {
	type finder interface {
		Find(context.Context, string) (Process, error)
		Lives(context.Context, Process) bool
	}
	nodes := map[string]finder{"local": NewLocal()}
	for name, node := range shells(t) {
		nodes[name], _ = watchedNode(t, node)
	}
	for name, w := range nodes {
		t.Run(name, func(t *testing.T) {
			properties := filepath.Join(t.TempDir(), "server.properties")
			if p, err := w.Find(t.Context(), properties); err == nil {
				t.Fatalf("found %+v before the process was started", p)
			}
			cmd := sshtest.Kafka(t, properties)
			var p Process
			eventually(t, func() (ok bool) { // the process name changes only after exec
				var err error
				p, err = w.Find(t.Context(), properties)
				return err == nil
			})
			if p.PID != fmt.Sprint(cmd.Process.Pid) || !w.Lives(t.Context(), p) {
				t.Errorf("found %+v, want running process %d", p, cmd.Process.Pid)
			}
			if w.Lives(t.Context(), Process{PID: p.PID, Born: "1"}) {
				t.Error("a process with the same PID and a different start time was matched")
			}
			_ = cmd.Process.Kill()
			eventually(t, func() bool { return !w.Lives(t.Context(), p) }) // a zombie counts as exited
			sshtest.Kafka(t, properties)
			eventually(t, func() bool { _, err := w.Find(t.Context(), properties); return err == nil })
			sshtest.Kafka(t, properties)
			eventually(t, func() bool { _, err := w.Find(t.Context(), properties); return err != nil }) // two matches are ambiguous
		})
	}
}

// If the shell exits, hangs or returns invalid output, reads fall back to the node.
func TestWatched_FallsBackWhenShellFails(t *testing.T) {
	for name, node := range shells(t) {
		t.Run(name, func(t *testing.T) {
			w, c := watchedNode(t, node)
			path := filepath.Join(t.TempDir(), "a")
			put(t, path, "a=1\n", 0o640)
			if _, err := w.ReadFile(t.Context(), path); err != nil {
				t.Fatal(err)
			}
			if _, err := w.Tail(t.Context(), path, Cursor{FromEnd: true}); err != nil {
				t.Fatal(err)
			}
			pid := findShellPID(t, path)
			_ = syscall.Kill(pid, syscall.SIGSTOP)
			put(t, path, "a=2\n", 0o640)
			begun := time.Now()
			if data, err := w.ReadFile(t.Context(), path); err != nil || string(data) != "a=2\n" {
				t.Errorf("%q, %v", data, err)
			}
			t.Logf("the read took %s", time.Since(begun))
			_ = syscall.Kill(pid, syscall.SIGCONT)
			c.n.Store(0)
			if _, err := w.ReadFile(t.Context(), path); err != nil || c.n.Load() != 1 {
				t.Errorf("%d direct reads, %v; want one without a watcher", c.n.Load(), err)
			}
			eventually(t, func() bool { return syscall.Kill(pid, 0) != nil }) // the shell exits when its input is closed
		})
	}
}

// findShellPID returns the PID of the watcher shell that has path open.
func findShellPID(t *testing.T, path string) int {
	t.Helper()
	found, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range found {
		argv, err := os.ReadFile(at)
		if err != nil || !strings.HasPrefix(string(argv), "sh\x00-c\x00") || !strings.Contains(string(argv), "\ntop() {") {
			continue
		}
		pid, _ := strconv.Atoi(strings.Split(at, "/")[2])
		if open, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)); slices.ContainsFunc(open, func(fd string) bool {
			to, _ := os.Readlink(fd)
			return to == path
		}) {
			return pid
		}
	}
	t.Fatalf("no shell has %s open", path)
	return 0
}

func TestWatched(t *testing.T) {
	w := Watch(NewWrapper([]string{"env"}, nil)).(*Watched)
	testNode(t, w)
	if err := w.Close(); err != nil {
		t.Error(err)
	}
}
