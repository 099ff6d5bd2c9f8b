package noderead

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"migrator/internal/remote"
)

// MarkedByCommand is a baseline in the journal of a node whose logs a command
// brings: no cursor leads back to it.
const MarkedByCommand = "by command"

const (
	// startLimit is how long a poll waits for a command to begin.
	startLimit = 5 * time.Second
	// A command that fails soon is not started again at each poll.
	soon       = 10 * time.Second
	firstPause = 5 * time.Second
	longPause  = time.Minute
	markPause  = 2 * time.Second // between two attempts of AtEnd: who asks waits
	// listens is how long after its start a command that printed nothing counts as
	// one that follows: a journal of gigabytes is opened first.
	listens = 2 * time.Second
	// What was said before a mark may still be on its way: it has come when nothing
	// comes for quiet, or after busyLimit, for a busy node is never quiet.
	quiet     = 500 * time.Millisecond
	busyLimit = time.Second
)

// Streamer is what a Commanded needs of a node. Reading what Follow gives ends
// with an error that says how the command ended.
type Streamer interface {
	Follow(ctx context.Context, argv []string) (io.ReadCloser, error)
}

// fromEnd is how tail, journalctl, docker and kubectl are told to print nothing old.
var fromEnd = regexp.MustCompile(`(?:^|\s)(?:-\w*n ?|--lines[= ]|--tail[= ])0\b`)

// Commanded follows the logs of one node by a command that prints them and goes
// on, such as journalctl -f -n 0. Nothing leads back to what was missed while it
// did not run: from then until the next AtEnd each Poll says so. One that may
// begin with old lines is not run at all: nothing tells them from new ones, be it
// a pause (a large journal makes several) or a time (of which clock?), and an old
// "started" would prove a restart. It is not safe for use by two goroutines at once.
type Commanded struct {
	node Streamer
	argv []string
	old  bool // it may begin with old lines

	now   *printed // nil while the command does not run
	lost  string   // why lines since AtEnd are missing
	pause time.Duration
	next  time.Time // it is not started before by a poll
	again time.Time // nor by AtEnd
}

// NewCommanded follows nothing before the first Poll or AtEnd. Not every way to a
// node can follow a command.
func NewCommanded(node Tailer, argv []string) (*Commanded, error) {
	s, ok := node.(Streamer)
	if !ok {
		return nil, errors.New("this access kind cannot follow a log command")
	}
	return newCommanded(s, argv), nil
}

func newCommanded(node Streamer, argv []string) *Commanded {
	c := &Commanded{node: node, argv: argv, old: !fromEnd.MatchString(strings.Join(argv, " "))}
	if c.old {
		c.lost = fmt.Sprintf("%s may print old lines first: make it start at the end, with -n 0 or --tail=0", argv[0])
	}
	return c
}

// Poll brings what was printed since the last one, and starts the command again
// if it ended. It fails never: why nothing can be read is Polled.Lost.
func (c *Commanded) Poll(ctx context.Context) (Polled, error) {
	if c.old || c.now == nil && !c.startAgain(ctx) {
		return Polled{Lost: c.lost}, nil
	}
	ended := c.now.ended() // looked at first, so that nothing comes after the last lines
	out := c.now.take()
	if out.Lost != "" {
		c.lost = out.Lost
	}
	if ended {
		c.letGo()
	}
	out.Lost = c.lost
	return out, nil
}

// startAgain starts a command whose lines so far are missing.
func (c *Commanded) startAgain(ctx context.Context) bool {
	if time.Now().Before(c.next) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	if err := c.start(ctx); err != nil {
		c.failed(err)
		return false
	}
	if c.lost == "" {
		c.lost = "the log command was restarted, so earlier lines are unknown"
	}
	return true
}

func (c *Commanded) start(ctx context.Context) error {
	from, err := c.node.Follow(ctx, c.argv)
	if err != nil {
		return err
	}
	c.now = read(ctx, from, "the output of "+c.argv[0], strings.Contains(strings.Join(c.argv, " "), "journalctl"))
	return nil
}

// failed notes how the command ended, or why it did not begin.
func (c *Commanded) failed(err error) {
	now := time.Now()
	c.lost = err.Error()
	if c.now != nil && now.Sub(c.now.began) >= soon {
		c.pause = 0
		return
	}
	c.pause = min(max(firstPause, 2*c.pause), longPause)
	c.next = now.Add(c.pause)
}

// letGo of a command that ended; it answers how.
func (c *Commanded) letGo() error {
	ended := c.now
	c.failed(ended.err)
	c.now = nil
	return errors.Join(ended.err, ended.close())
}

// AtEnd forgets what was printed up to now, and starts the command if it does
// not run: the baseline before a node is touched. There are no cursors. On error
// the earlier baseline stays, with lines missing since.
func (c *Commanded) AtEnd(ctx context.Context) ([]FileCursor, error) {
	if c.old {
		return nil, nil
	}
	if c.now != nil && c.now.ended() {
		c.letGo()
	}
	if c.now == nil {
		if time.Now().Before(c.again) {
			return nil, errors.New(c.lost)
		}
		if err := c.start(ctx); err != nil {
			c.failed(err)
			c.again = time.Now().Add(markPause)
			return nil, err
		}
	}
	err := c.now.rest(ctx)
	if c.now.ended() {
		if err = c.letGo(); errors.Is(err, remote.ErrNothingToFollow) {
			return nil, nil // a stopped node must still be started; polls report its lines as lost
		}
		c.again = time.Now().Add(markPause)
	}
	if err != nil {
		return nil, err
	}
	c.now.forget()
	c.lost = ""
	return nil, nil
}

// Close ends the command.
func (c *Commanded) Close() error {
	if c.now == nil {
		return nil
	}
	now := c.now
	c.now = nil
	c.lost = "the log command is no longer running"
	return now.close()
}
