package manual

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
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
	"migrator/test/docgen"
)

// TestSessionsGoAsTheManualShowsThem plays all that a page has people type, one after the
// other, at a terminal and on a simulated cluster. Each command of a block of the kind sh
// must succeed; in one of the kind console the answers that are shown must come.
func TestSessionsGoAsTheManualShowsThem(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the program and runs a migration: runs in `make test`")
	}
	program := filepath.Join(t.TempDir(), "migrator")
	if said, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, root+"/cmd/migrator").CombinedOutput(); err != nil {
		t.Fatalf("build migrator: %v\n%s", err, said)
	}
	for _, path := range []string{"test/manual/testdata/session.md", "docs/first-hour.md"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			page, err := docgen.ReadPage(root, path)
			if err != nil {
				t.Fatal(err)
			}
			s := begin(t, program)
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
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := socket.Addr().String()
	if err := socket.Close(); err != nil {
		t.Fatal(err)
	}
	return &session{t: t, cluster: stage(t), program: program, server: address, dir: t.TempDir()}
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
	said, err := s.typed(command)
	if strings.HasPrefix(command, "migrator init ") {
		write(s.t, s.cluster, filepath.Join(s.dir, "migrations.yaml")) // the reader fills it in now
	}
	if one.works && err != nil {
		s.t.Errorf("%s: %s fails (%v):\n%s", at, one.command, err, said)
		return false
	}
	if len(one.answer) > 0 && !shows(one.answer, said) {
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
		if got := shows(strings.Split(c.page, "\n"), said); got != c.same {
			t.Errorf("%q: %t", c.page, got)
		}
	}
}

// typed is what a command prints at a terminal at which nobody answers. The error is its
// exit code.
func (s *session) typed(command string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	cmd := s.at(exec.CommandContext(ctx, "sh", "-c", command))
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 200})
	if err != nil {
		s.t.Fatal(err)
	}
	defer terminal.Close()
	if _, err := terminal.Write([]byte{4}); err != nil { // the end of what is typed
		s.t.Fatal(err)
	}
	said, err := io.ReadAll(terminal)
	if err != nil && !errors.Is(err, syscall.EIO) { // which is how a terminal ends
		s.t.Fatal(err)
	}
	return clean(string(said)), cmd.Wait()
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

var (
	control = regexp.MustCompile(`\x1b\[[0-9;?]*[A-Za-z]|\^D\x08\x08`)
	figure  = regexp.MustCompile(`[0-9]+(?:[.,:][0-9]+)*`)
	blanks  = regexp.MustCompile(`\s+`)
)

// clean leaves what stays on a screen.
func clean(said string) string {
	var out []string
	for line := range strings.Lines(control.ReplaceAllString(said, "")) {
		line = strings.TrimRight(line, "\r\n ")
		out = append(out, line[strings.LastIndexByte(line, '\r')+1:]) // progress is written over
	}
	return strings.Trim(strings.Join(out, "\n"), "\n")
}

// shows compares a page's answer with the real one, line by line.
func shows(page []string, said string) bool {
	var pattern strings.Builder
	pattern.WriteString(`^`)
	for _, line := range page {
		line = strings.TrimSpace(line)
		if line == "..." {
			pattern.WriteString(`(?:.*\n)*`)
			continue
		}
		for i, part := range strings.Split(line, "...") {
			if i > 0 {
				pattern.WriteString(`.*`)
			}
			part = blanks.ReplaceAllString(figure.ReplaceAllString(part, "0"), " ")
			pattern.WriteString(regexp.QuoteMeta(part))
		}
		pattern.WriteString(`\n`)
	}
	pattern.WriteString(`$`)
	var real strings.Builder
	for line := range strings.Lines(said) {
		real.WriteString(blanks.ReplaceAllString(figure.ReplaceAllString(strings.TrimSpace(line), "0"), " ") + "\n")
	}
	return regexp.MustCompile(pattern.String()).MatchString(real.String())
}
