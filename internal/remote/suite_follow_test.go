package remote

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"migrator/internal/remote/sshlink"
	"migrator/internal/remote/sshtest"
)

// follower is what every kind of node but a person's offers beside Node.
type follower interface {
	Follow(ctx context.Context, argv []string) (io.ReadCloser, error)
}

// tailArgv is the argv of a command that tells its process id, then follows a file.
func tailArgv(path string) []string {
	return []string{"sh", "-c", `echo "pid $$"; exec tail -n +1 -f "$1"`, "sh", path}
}

// follow opens a stream and gives its lines.
func follow(t *testing.T, node Node, argv []string) (*bufio.Reader, io.Closer) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	s, err := node.(follower).Follow(ctx, argv)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return bufio.NewReader(s), s
}

func nextLine(t *testing.T, r *bufio.Reader) string {
	t.Helper()
	type read struct {
		text string
		err  error
	}
	got := make(chan read, 1)
	go func() {
		text, err := r.ReadString('\n')
		got <- read{text, err}
	}()
	select {
	case g := <-got:
		if g.err != nil {
			t.Fatalf("read %q, %v", g.text, g.err)
		}
		return strings.TrimSuffix(g.text, "\n")
	case <-time.After(10 * time.Second):
		t.Fatal("no line came in 10 s")
		return ""
	}
}

func processOf(t *testing.T, r *bufio.Reader) int {
	t.Helper()
	pid, err := strconv.Atoi(strings.TrimPrefix(nextLine(t, r), "pid "))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
	return pid
}

func gone(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) || zombie(pid) }

// zombie: a container's or this test's first process may not have reaped it.
func zombie(pid int) bool {
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	_, rest, _ := strings.Cut(string(stat), ") ")
	return err == nil && strings.HasPrefix(rest, "Z")
}

func testFollow(t *testing.T, node Node) {
	t.Run("lines come one by one, each at once, and closing leaves nothing running", func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "log")
		put(t, path, "old\n", 0o600)
		lines, stream := follow(t, node, tailArgv(path))
		pid := processOf(t, lines)
		log, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer log.Close()
		for _, want := range []string{"old", "a line", strings.Repeat("long ", 50_000), "the last one"} {
			if want != "old" {
				if _, err := log.WriteString(want + "\n"); err != nil {
					t.Fatal(err)
				}
			}
			if got := nextLine(t, lines); got != want {
				t.Fatalf("line %.60q, want %.60q", got, want)
			}
		}
		if err := stream.Close(); err != nil {
			t.Error(err)
		}
		eventually(t, func() bool { return gone(pid) })
	})
	t.Run("children and who ignores a polite end do not stay either", func(t *testing.T) {
		lines, stream := follow(t, node, []string{"sh", "-c", `trap '' TERM; (echo "pid $$"; exec sleep 300) & echo "pid $!"; wait`})
		first, second := processOf(t, lines), processOf(t, lines)
		if err := stream.Close(); err != nil {
			t.Error(err)
		}
		eventually(t, func() bool { return gone(first) && gone(second) })
	})
	t.Run("nobody who reads does not hold up the end", func(t *testing.T) {
		_, stream := follow(t, node, []string{"sh", "-c", `while :; do echo "a line that nobody reads"; done`})
		if err := stream.Close(); err != nil {
			t.Error(err)
		}
	})
	t.Run("its end is told with its exit code and its complaint, after all that it printed", func(t *testing.T) {
		for _, argv := range [][]string{{"sh", "-c", "echo said; echo 'No journal files were opened' >&2; exit 7"}, {"sh", "-c", "echo said; sleep 0.3; echo 'No journal files were opened' >&2; exit 7"}} {
			lines, _ := follow(t, node, argv)
			if got := nextLine(t, lines); got != "said" {
				t.Errorf("line %q", got)
			}
			_, err := lines.ReadString('\n')
			if err == nil || errors.Is(err, io.EOF) || !strings.Contains(err.Error(), "exited with code 7") || !strings.Contains(err.Error(), "No journal files were opened") {
				t.Errorf("end %v", err)
			}
		}
	})
	t.Run("what cannot be started says so", func(t *testing.T) {
		s, err := node.(follower).Follow(t.Context(), []string{"/no/such/journalctl", "-f"})
		if err == nil {
			_, err = io.ReadAll(s)
		}
		var notStarted *NotStartedError
		if !errors.As(err, &notStarted) || !notStarted.NoProgram() || !strings.Contains(err.Error(), "/no/such/journalctl") {
			t.Errorf("error %v, want that the node has no such program", err)
		}
	})
	t.Run("a kill of the command is noticed", func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "log")
		put(t, path, "", 0o600)
		lines, _ := follow(t, node, tailArgv(path))
		if err := syscall.Kill(processOf(t, lines), syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		if _, err := lines.ReadString('\n'); err == nil || errors.Is(err, io.EOF) {
			t.Errorf("end %v", err)
		}
	})
}

// A wrapper that does not pass standard input on would end the command again
// and again; the message must say what is missing.
func TestAFollowBehindAWrapperWithoutStandardInput(t *testing.T) {
	t.Parallel()
	lines, _ := follow(t, NewWrapper([]string{"sh", "-c", `exec "$@" </dev/null`, "-"}, nil), []string{"sleep", "300"})
	if _, err := lines.ReadString('\n'); err == nil || !strings.Contains(err.Error(), "need -i") {
		t.Errorf("error %v", err)
	}
}

// The next service must not find the commands of one that was killed.
func TestAFollowEndsWithAServiceThatIsKilled(t *testing.T) {
	t.Parallel()
	// A process that dies without a word while it holds the other end.
	sh := exec.Command("sh", "-c", `sleep 300 | sh -c "$@"`, "-", followScript, "sh", "MARK", "sh", "-c", `echo "pid $$"; exec sleep 300`)
	sh.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := sh.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := sh.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewReader(out)
	nextLine(t, lines) // the mark
	pid := processOf(t, lines)
	children, err := os.ReadFile("/proc/" + strconv.Itoa(sh.Process.Pid) + "/task/" + strconv.Itoa(sh.Process.Pid) + "/children")
	if err != nil {
		t.Fatal(err)
	}
	holder, err := strconv.Atoi(strings.Fields(string(children))[0])
	if err != nil {
		t.Fatal(err)
	}
	if gone(pid) {
		t.Fatal("it ended before")
	}
	if err := syscall.Kill(holder, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, func() bool { return gone(pid) })
	_ = sh.Wait() // by a signal
}

func TestAFollowOverALinkThatIsCut(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	node := sshNode(t, server)
	lines, _ := follow(t, node, []string{"sh", "-c", `echo "pid $$"; exec sleep 300`})
	pid := processOf(t, lines)
	server.Cut()
	if _, err := lines.ReadString('\n'); !errors.Is(err, ErrLost) {
		t.Errorf("error %v, want a lost connection", err)
	}
	eventually(t, func() bool { return gone(pid) })
	lines, _ = follow(t, node, []string{"sh", "-c", `echo "pid $$"; exec sleep 300`})
	processOf(t, lines) // the way is made anew
}

// A follow holds a session for hours: commands that start and stop nodes must
// get through however few sessions a host grants.
func TestFollowsLeaveSessionsToOtherCommands(t *testing.T) {
	for _, tt := range []struct {
		sessions, connections, follows int
		ended                          int // of them, for the sake of the commands
	}{
		{1, 1, 1, 1},
		{1, 2, 2, 1},
		{2, 1, 2, 1},
		{10, 1, 6, 2},
		{10, 2, 6, 0},
	} {
		t.Run(strconv.Itoa(tt.sessions)+" sessions of "+strconv.Itoa(tt.connections), func(t *testing.T) {
			server := sshtest.Start(t, "127.0.0.2", "MaxSessions "+strconv.Itoa(tt.sessions))
			var pool sshlink.Pool
			t.Cleanup(pool.Close)
			access := server.Access()
			access.SSH.MaxConnections = tt.connections
			node := newSSH(&pool, access)
			ended := make(chan error, tt.follows)
			for range tt.follows {
				s, err := node.Follow(t.Context(), []string{"sleep", "300"})
				if err != nil {
					ended <- err
					continue
				}
				t.Cleanup(func() { _ = s.Close() })
				go func() {
					_, err := io.ReadAll(s)
					ended <- err
				}()
			}
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			var all sync.WaitGroup
			for range 4 {
				all.Go(func() {
					if r, err := node.Run(ctx, []string{"sh", "-c", "sleep 0.1"}); err != nil || r.Exit != 0 {
						t.Errorf("%+v, %v", r, err)
					}
				})
			}
			all.Wait()
			for range tt.ended {
				select {
				case err := <-ended:
					if !errors.Is(err, sshlink.ErrFewSessions) {
						t.Errorf("a follow ended with %v", err)
					}
				case <-time.After(10 * time.Second):
					t.Fatalf("fewer than %d follows ended", tt.ended)
				}
			}
			select {
			case err := <-ended:
				t.Errorf("one more ended: %v", err)
			default:
			}
		})
	}
}
