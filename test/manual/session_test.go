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

// The test runs the commands of each page in order, in a terminal, against a simulated cluster.
// Commands in sh blocks must succeed, and commands in console blocks must print the documented
// output.
func TestSessions_MatchManual(t *testing.T) {
	program := build(t)
	// The value is the number of plans to run before the page starts. With -1, no service is
	// started.
	replies := []string{"yes", "yes", "yes", "yes", "payments"}
	for path, plans := range map[string]int{"test/manual/testdata/session.md": -1, "docs/first-hour.md": -1, "docs/migration.md": 0,
		"docs/decommission.md": len(replies), "docs/revert.md": 3} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			page, err := docgen.ReadPage(root, path)
			if err != nil {
				t.Fatal(err)
			}
			s := newSession(t, program)
			if plans >= 0 {
				writeConfig(t, s.cluster, filepath.Join(s.dir, "migrations.yaml"))
				s.serve(path)
			}
			for i := range plans {
				command := "migrator advance payments --wait && migrator migration wait payments --for needs-approval,finished"
				if output, err := s.runInTerminal(command, replies[i]); err != nil {
					t.Fatalf("approve a plan: %v\n%s", err, output)
				}
			}
			for _, b := range page.Blocks {
				for _, ex := range parseExchanges(b) {
					if !s.play(page.At(ex.line), ex) {
						return // later commands depend on this one
					}
				}
			}
			if s.played == 0 {
				t.Error("no sh or console block contains a migrator command")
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
	if output, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, root+"/cmd/migrator").CombinedOutput(); err != nil {
		t.Fatalf("build migrator: %v\n%s", err, output)
	}
	return program
}

// exchange is a command and its documented output.
type exchange struct {
	line        int
	command     string
	output      []string
	mustSucceed bool
}

func parseExchanges(b docgen.Part) []exchange {
	var out []exchange
	switch b.Kind {
	case "sh":
		for i, line := range strings.Split(strings.ReplaceAll(b.Text, "\\\n", "  "), "\n") {
			out = append(out, exchange{line: b.Line + i, command: line, mustSucceed: true})
		}
		return out
	case "console":
	default:
		return nil
	}
	for i, line := range strings.Split(strings.TrimRight(b.Text, "\n"), "\n") {
		command, isCommand := strings.CutPrefix(line, "$ ")
		more, isContinuation := strings.CutPrefix(line, "> ")
		switch last := len(out) - 1; {
		case isCommand:
			out = append(out, exchange{line: b.Line + i, command: command})
		case last < 0: // output without a command
		case isContinuation && len(out[last].output) == 0:
			out[last].command += "\n" + more
		default:
			out[last].output = append(out[last].output, line)
		}
	}
	return out
}

// session is a user's terminal session against a simulated cluster.
type session struct {
	t       *testing.T
	cluster config.Migration
	program string
	server  string // the service's address
	dir     string
	played  int
}

func newSession(t *testing.T, program string) *session {
	return &session{t: t, cluster: startCluster(t), program: program, server: porttest.Reserve(t), dir: t.TempDir()}
}

// configureCmd sets a command's working directory and environment for the session.
func (s *session) configureCmd(cmd *exec.Cmd) *exec.Cmd {
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "TERM=xterm", "NO_COLOR=1", "MIGRATOR_TOKEN=", "PATH="+filepath.Dir(s.program)+":"+os.Getenv("PATH"),
		"MIGRATOR_LISTEN="+s.server, "MIGRATOR_SERVER=http://"+s.server)
	return cmd
}

var (
	startCommand  = regexp.MustCompile(`^(migrator serve\b|migrator service install\b|systemctl .*\b(start|restart|enable --now) migrator\b)`)
	zookeeperFlag = regexp.MustCompile(`--zookeeper[= ]\S+`)
	// The simulated nodes have no sshd, and the test must not connect to the host's sshd.
	sshFlag = regexp.MustCompile(` --ssh\b([= ][A-Za-z]\S*)?`)
	// prompt matches a confirmation prompt and captures the documented reply, which is empty while
	// a command waits for input.
	prompt = regexp.MustCompile(`(?m)(?:Type yes|name to start it): (\S*)$`)
	// localPaths removes sudo and maps the package's paths into the session directory.
	localPaths = strings.NewReplacer("sudo -u migrator ", "", "sudo ", "", "/etc/migrator/", "", "/var/lib/migrator", "data")
)

// play runs a command and reports whether the result matches the page. It skips the commands of
// other programs.
func (s *session) play(location string, ex exchange) bool {
	command := sshFlag.ReplaceAllString(localPaths.Replace(ex.command), "")
	command = zookeeperFlag.ReplaceAllString(command, "--zookeeper "+s.cluster.ZooKeeper.Connect)
	if startCommand.MatchString(command) {
		s.serve(location)
		return true
	}
	if !strings.HasPrefix(command, "migrator ") || strings.HasPrefix(command, "migrator demo") { // the demo has its own cluster and never exits
		return true
	}
	s.played++
	reply := ""
	if m := prompt.FindStringSubmatch(strings.Join(ex.output, "\n")); m != nil {
		reply = m[1]
	}
	output, err := s.runInTerminal(command, reply)
	if strings.HasPrefix(command, "migrator init ") {
		writeConfig(s.t, s.cluster, filepath.Join(s.dir, "migrations.yaml")) // a user would complete the file at this point
	}
	if ex.mustSucceed && err != nil {
		s.t.Errorf("%s: %s fails (%v):\n%s", location, ex.command, err, output)
		return false
	}
	if len(ex.output) > 0 && !docgen.Shows(ex.output, output) {
		s.t.Errorf("%s: $ %s\nThe page shows:\n%s\n\nmigrator prints:\n%s\n\nNumbers may differ. An ellipsis (...) matches any text; on its own line, it matches any number of lines.",
			location, ex.command, strings.Join(ex.output, "\n"), output)
		return false
	}
	return true
}

func TestShows_IgnoresNumbersAndElisions(t *testing.T) {
	const output = "plan initial of payments\n\n  about 2.5 s, digest 3f2a91\nlast line"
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
		if got := docgen.Shows(strings.Split(c.page, "\n"), output); got != c.same {
			t.Errorf("%q: %t", c.page, got)
		}
	}
}

// runInTerminal runs a command in a pseudo-terminal, answers its prompt with reply, and returns the
// output. The error reports the exit status.
func (s *session) runInTerminal(command, reply string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	cmd := s.configureCmd(exec.CommandContext(ctx, "sh", "-c", command))
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 200})
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = terminal.Close() }()
	var output []byte
	for chunk, replied := make([]byte, 4096), false; ; {
		n, err := terminal.Read(chunk)
		output = append(output, chunk[:n]...)
		if errors.Is(err, syscall.EIO) || errors.Is(err, io.EOF) { // a closed pseudo-terminal returns either error
			break
		}
		if err == nil && !replied && prompt.Match(output) {
			replied = true
			_, err = terminal.WriteString(reply + "\n")
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
	return docgen.OnScreen(string(output)), cmd.Wait()
}

// serve starts the service for the rest of the session, and waits until it offers a plan.
func (s *session) serve(location string) {
	cmd := s.configureCmd(exec.CommandContext(s.t.Context(), s.program, "serve", "--config", "migrations.yaml", "--data", "data"))
	cmd.Stderr = s.t.Output()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context stops the process
	ticker, timeout := time.NewTicker(50*time.Millisecond), time.After(3*time.Minute)
	defer ticker.Stop()
	for {
		select {
		case <-timeout:
			s.t.Fatalf("%s: the service did not offer a plan within three minutes", location)
		case <-ticker.C:
			resp, err := http.Get("http://" + s.server + "/api/v1/migrations/" + s.cluster.Name + "/wait?for=needs-approval,action-required&timeout=30s")
			if err != nil {
				continue // not listening yet
			}
			var waited struct{ Reached bool }
			err = json.NewDecoder(resp.Body).Decode(&waited)
			if err = errors.Join(err, resp.Body.Close()); err != nil {
				s.t.Fatal(err)
			}
			if waited.Reached {
				return
			}
		}
	}
}
