package manual

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"

	"migrator/internal/config"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/test/docgen"
)

// TestSessionsGoAsTheManualShowsThem plays all that a page has people type, one after the
// other, at a terminal and on a simulated cluster. Each command of a block of the kind sh
// must succeed; in one of the kind console the answers that are shown must come.
func TestSessionsGoAsTheManualShowsThem(t *testing.T) {
	program := build(t)
	// The number is how many plans have run before the page begins; -1 is no service at all.
	for path, plans := range map[string]int{"test/manual/testdata/session.md": -1, "docs/first-hour.md": -1, "docs/migration.md": 0, "docs/revert.md": 3} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			page, err := docgen.ReadPage(root, path)
			if err != nil {
				t.Fatal(err)
			}
			s := begin(t, program)
			if plans >= 0 {
				write(t, s.cluster, filepath.Join(s.dir, "migrations.yaml"))
				s.serve(path)
			}
			for range plans {
				if said, err := s.typed("migrator advance payments --wait", "yes"); err != nil {
					t.Fatalf("approve a plan: %v\n%s", err, said)
				}
			}
			for _, b := range page.Blocks {
				for _, one := range exchanges(b) {
					if !s.play(page.At(one.line), one) {
						return // what follows rests on it
					}
				}
			}
			if s.played == 0 {
				t.Error("no block of the kind sh or console has a command of migrator")
			}
		})
	}
}

func build(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("builds the program and runs a migration: runs in `make test`")
	}
	program := filepath.Join(t.TempDir(), "migrator")
	if said, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, root+"/cmd/migrator").CombinedOutput(); err != nil {
		t.Fatalf("build migrator: %v\n%s", err, said)
	}
	return program
}

// exchange is a command with the answer that the page shows.
type exchange struct {
	line    int
	command string
	answer  []string
	works   bool // it must succeed
}

func exchanges(b docgen.Part) []exchange {
	var out []exchange
	switch b.Kind {
	case "sh":
		for i, line := range strings.Split(strings.ReplaceAll(b.Text, "\\\n", "  "), "\n") {
			out = append(out, exchange{line: b.Line + i, command: line, works: true})
		}
		return out
	case "console":
	default:
		return nil
	}
	for i, line := range strings.Split(strings.TrimRight(b.Text, "\n"), "\n") {
		command, typed := strings.CutPrefix(line, "$ ")
		more, goesOn := strings.CutPrefix(line, "> ")
		switch last := len(out) - 1; {
		case typed:
			out = append(out, exchange{line: b.Line + i, command: command})
		case last < 0: // an answer to nothing
		case goesOn && len(out[last].answer) == 0:
			out[last].command += "\n" + more
		default:
			out[last].answer = append(out[last].answer, line)
		}
	}
	return out
}

// session is a person's terminal, and the cluster that they look at.
type session struct {
	t       *testing.T
	cluster config.Migration
	program string
	server  string // the service's address
	dir     string
	played  int
}

func begin(t *testing.T, program string) *session {
	return &session{t: t, cluster: stage(t), program: program, server: porttest.Reserve(t), dir: t.TempDir()}
}

// at places a program where the session is.
func (s *session) at(cmd *exec.Cmd) *exec.Cmd {
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "TERM=xterm", "NO_COLOR=1", "MIGRATOR_TOKEN=", "PATH="+filepath.Dir(s.program)+":"+os.Getenv("PATH"),
		"MIGRATOR_LISTEN="+s.server, "MIGRATOR_SERVER=http://"+s.server)
	return cmd
}

var (
	starts = regexp.MustCompile(`^(migrator serve\b|systemctl .*\b(start|restart|enable --now) migrator\b)`)
	looks  = regexp.MustCompile(`--zookeeper[= ]\S+`)
	// The simulated nodes have no sshd, and this machine's own is nobody's node.
	logsIn = regexp.MustCompile(` --ssh\b([= ][A-Za-z]\S*)?`)
	// prompt ends with the reply that a page shows, or with nothing while a command waits.
	prompt = regexp.MustCompile(`(?m)(?:Type yes|name to start it): (\S*)$`)
	// Where the package has its files, and a session its own.
	places = strings.NewReplacer("sudo -u migrator ", "", "sudo ", "", "/etc/migrator/", "", "/var/lib/migrator", "data")
)

// play gives a command, unless it is another program's, and says whether the answer was
// the page's.
func (s *session) play(at string, one exchange) bool {
	command := logsIn.ReplaceAllString(places.Replace(one.command), "")
	command = looks.ReplaceAllString(command, "--zookeeper "+s.cluster.ZooKeeper.Connect)
	if starts.MatchString(command) {
		s.serve(at)
		return true
	}
	if !strings.HasPrefix(command, "migrator ") || strings.HasPrefix(command, "migrator demo") { // which has a cluster of its own, and no end
		return true
	}
	s.played++
	reply := ""
	if m := prompt.FindStringSubmatch(strings.Join(one.answer, "\n")); m != nil {
		reply = m[1]
	}
	said, err := s.typed(command, reply)
	if strings.HasPrefix(command, "migrator init ") {
		write(s.t, s.cluster, filepath.Join(s.dir, "migrations.yaml")) // the reader fills it in now
	}
	if one.works && err != nil {
		s.t.Errorf("%s: %s fails (%v):\n%s", at, one.command, err, said)
		return false
	}
	if len(one.answer) > 0 && !docgen.Shows(one.answer, said) {
		s.t.Errorf("%s: $ %s\nThe page shows:\n%s\n\nmigrator prints:\n%s\n\nNumbers may differ, and ... stands for any text, or as a line of its own for any lines.",
			at, one.command, strings.Join(one.answer, "\n"), said)
		return false
	}
	return true
}

func TestAnAnswerIsComparedButForItsFigures(t *testing.T) {
	const said = "plan initial of payments\n\n  about 2.5 s, digest 3f2a91\nlast line"
	for _, c := range []struct {
		page string
		same bool
	}{
		{"plan initial of payments\n\nabout 19 s, digest ...\nlast line", true},
		{"plan ... payments\n...", true},
		{"...\nlast line", true},
		{"plan initial of payments", false},
		{"plan initial of orders\n...", false},
		{"...\nlast", false},
	} {
		if got := docgen.Shows(strings.Split(c.page, "\n"), said); got != c.same {
			t.Errorf("%q: %t", c.page, got)
		}
	}
}

// typed is what a command prints at a terminal at which its prompt gets this reply. The
// error is its exit code.
func (s *session) typed(command, reply string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	cmd := s.at(exec.CommandContext(ctx, "sh", "-c", command))
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 200})
	if err != nil {
		s.t.Fatal(err)
	}
	defer terminal.Close()
	var said []byte
	for chunk, replied := make([]byte, 4096), false; ; {
		n, err := terminal.Read(chunk)
		said = append(said, chunk[:n]...)
		if errors.Is(err, syscall.EIO) || errors.Is(err, io.EOF) { // which is how a terminal ends
			break
		}
		if err == nil && !replied && prompt.Match(said) {
			replied = true
			_, err = terminal.WriteString(reply + "\n")
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
	return docgen.OnScreen(string(said)), cmd.Wait()
}

// serve runs the service until the session is over, and returns after its first look.
func (s *session) serve(at string) {
	cmd := s.at(exec.CommandContext(s.t.Context(), s.program, "serve", "--config", "migrations.yaml", "--data", "data"))
	cmd.Stderr = s.t.Output()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = cmd.Wait() }) // ended by the test's context
	every, limit := time.NewTicker(50*time.Millisecond), time.After(3*time.Minute)
	defer every.Stop()
	for {
		select {
		case <-limit:
			s.t.Fatalf("%s: the service offers nothing after three minutes", at)
		case <-every.C:
			answer, err := http.Get("http://" + s.server + "/api/v1/migrations/" + s.cluster.Name + "/wait?for=your-turn&timeout=30s")
			if err != nil {
				continue // it does not listen yet
			}
			var waited struct{ Reached bool }
			err = json.NewDecoder(answer.Body).Decode(&waited)
			if err = errors.Join(err, answer.Body.Close()); err != nil {
				s.t.Fatal(err)
			}
			if waited.Reached {
				return
			}
		}
	}
}
