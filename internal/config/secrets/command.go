package secrets

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/childenv"
	"migrator/internal/base/limit"
)

const (
	commandLimit = 30 * time.Second
	// fresh is how long an answer counts: a changed secret is taken up after it
	// without a restart.
	fresh = time.Minute
	// pause is how long a command that failed is left alone: a vault that is down
	// must not hear from every connection that is tried.
	pause = 5 * time.Second
	// patience is how long the last answer is held back while a newer one is asked
	// for. The shortest time that a connection has for itself is a second.
	patience = 500 * time.Millisecond
)

// answers are what commands said, by argv. A connection has a second or five,
// the client of a vault may need more, and hundreds of brokers are hundreds of
// logins: a command runs beside them, in its own time, once for all who ask.
var answers struct {
	sync.Mutex
	of map[string]*answer
}

// answer is one run of a command, under way until ended is closed.
type answer struct {
	before string // what it said last; empty: never anything
	ended  chan struct{}

	// Set before ended is closed.
	text  string
	err   error
	until time.Time
}

// fromCommand is what a command says. One that fails now and said something
// before keeps its word: who was let in yesterday gets in while the vault is down.
func fromCommand(ctx context.Context, argv []string) (string, error) {
	a := ask(argv)
	select {
	case <-a.ended: // counts although the time of who asks may be over
		return a.text, a.err
	default:
	}
	var enough <-chan time.Time
	if a.before != "" {
		timer := time.NewTimer(patience)
		defer timer.Stop()
		enough = timer.C
	}
	select {
	case <-a.ended:
		return a.text, a.err
	case <-enough:
		return a.before, nil
	case <-ctx.Done():
		if a.before != "" {
			return a.before, nil
		}
		return "", fmt.Errorf("the command is still running and may take up to %s; the next attempt uses its output: %w", commandLimit, ctx.Err())
	}
}

// ask joins the run that is under way or counts still, or begins another one.
func ask(argv []string) *answer {
	key := strings.Join(argv, "\x00")
	answers.Lock()
	defer answers.Unlock()
	last := answers.of[key]
	next := &answer{ended: make(chan struct{})}
	if last != nil {
		select {
		case <-last.ended:
			if time.Now().Before(last.until) {
				return last
			}
			next.before = last.text
		default:
			return last
		}
	}
	if answers.of == nil {
		answers.of = map[string]*answer{}
	}
	answers.of[key] = next
	go next.run(argv)
	return next
}

func (a *answer) run(argv []string) {
	defer close(a.ended)
	a.text, a.err = runCommand(argv)
	a.until = time.Now().Add(fresh)
	if a.err == nil {
		return
	}
	a.until = time.Now().Add(pause)
	if a.before != "" {
		a.text, a.err = a.before, nil
	}
}

// runCommand shows no output of a command that fails: it could hold the secret.
func runCommand(argv []string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandLimit)
	defer cancel()
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Stdout = &capped{to: &out}
	cmd.WaitDelay = time.Second // a child that keeps the output open cannot hold us
	cmd.Env = childenv.Environ()
	err := cmd.Run()
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return "", fmt.Errorf("timed out after %s", commandLimit)
	case errors.As(err, &exit):
		return "", fmt.Errorf("the command exited with code %d; run it manually to see why", exit.ExitCode())
	case err != nil:
		return "", err
	}
	text, err := bounded(&out)
	if err != nil {
		return "", err
	}
	return filled(withoutEnd(text))
}

// capped keeps what fits and drops the rest, so that a flood costs no memory.
type capped struct{ to *bytes.Buffer }

func (c *capped) Write(p []byte) (int, error) {
	c.to.Write(p[:min(len(p), max(0, int(limit.Secret.Max)+1-c.to.Len()))])
	return len(p), nil
}
