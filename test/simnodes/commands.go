package simnodes

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"migrator/internal/base/sleep"
)

// commandScript implements the nodes' commands. It writes one request line, reads the reply from
// its own pipe, and exits with the code in the reply.
const commandScript = `orders='%[1]s/orders' answer='%[1]s/answers/'$$
[ -p "$orders" ] && mkfifo "$answer" || exit 5
echo "$$ $*" >"$orders"
read -r code text <"$answer"
rm -f "$answer"
[ -z "$text" ] || echo "$text" >&2
exit "$code"
`

// replyTimeout ends the wait for a command that was killed before it read its reply.
const replyTimeout = 5 * time.Second

func (n *Nodes) script() string { return filepath.Join(n.dir, "tell.sh") }

func (n *Nodes) listen() error {
	pipe := filepath.Join(n.dir, "orders")
	err := errors.Join(os.Mkdir(filepath.Join(n.dir, "answers"), 0o750), syscall.Mkfifo(pipe, 0o600),
		os.WriteFile(n.script(), fmt.Appendf(nil, commandScript, n.dir), 0o640), os.Symlink("/bin/sh", n.java()))
	if err != nil {
		return err
	}
	// O_RDWR keeps the open from blocking until a command writes, and prevents EOF when a command
	// exits.
	n.requests, err = os.OpenFile(pipe, os.O_RDWR, 0)
	return err
}

// serveCommands runs the requested commands until the pipe is closed.
func (n *Nodes) serveCommands(ctx context.Context) {
	lines := bufio.NewScanner(n.requests)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) == 0 {
			continue
		}
		n.wg.Go(func() {
			reply := "0"
			if err := n.runCommand(words[1:]); err != nil {
				reply = "1 " + strings.ReplaceAll(err.Error(), "\n", "; ")
			}
			n.sendReply(ctx, filepath.Join(n.dir, "answers", words[0]), reply)
		})
	}
}

// sendReply waits for the command to open its pipe and then writes the reply.
func (n *Nodes) sendReply(ctx context.Context, pipe, text string) {
	ctx, cancel := context.WithTimeout(ctx, replyTimeout)
	defer cancel()
	for range sleep.Poll(ctx, time.Millisecond) {
		to, err := os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if err == nil {
			_, _ = fmt.Fprintln(to, text) // a command that has exited needs no reply
			_ = to.Close()
			return
		}
	}
}

// runCommand simulates a node command. words contains the verb, the node ID and the arguments.
func (n *Nodes) runCommand(words []string) error {
	if len(words) < 2 {
		return fmt.Errorf("%q is no command", words)
	}
	id, err := strconv.ParseInt(words[1], 10, 32)
	m, ok := n.nodes[int32(id)]
	if err != nil || !ok {
		return fmt.Errorf("no node %s", words[1])
	}
	switch {
	case words[0] == "start":
		err = n.start(m)
	case words[0] == "stop":
		err = n.c.Stop(m.id)
	case words[0] == "kill":
		err = n.c.Kill(m.id)
	case words[0] == "format" && len(words) == 4:
		return n.format(m, words[2], words[3])
	default:
		return fmt.Errorf("%q is no command", words)
	}
	n.syncDisk()
	return err
}

// start simulates a process that reads its properties file and the log directories listed there.
func (n *Nodes) start(m host) error {
	file, err := m.readProperties()
	if err != nil {
		return err
	}
	dirs, formatted, err := m.logDirs(file)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		_ = os.Remove(filepath.Join(dir, cleanFile)) // the marker usually does not exist
	}
	return n.c.Start(m.id, file, len(dirs) > 0 && formatted == len(dirs))
}

// format simulates `kafka-storage format`.
func (n *Nodes) format(m host, clusterID, release string) error {
	file, err := m.readProperties()
	if err != nil {
		return err
	}
	dirs, formatted, err := m.logDirs(file)
	switch {
	case err != nil:
		return err
	case len(dirs) == 0:
		return errors.New("no properties file names a folder")
	case formatted > 0:
		return fmt.Errorf("log directory %s is already formatted", dirs[0])
	}
	n.mu.Lock() // otherwise syncDisk could see a formatted node without log directories
	defer n.mu.Unlock()
	directoryID, err := n.c.Format(m.id, clusterID, release)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		meta := fmt.Appendf(nil, "version=1\nnode.id=%d\ncluster.id=%s\ndirectory.id=%s\n", m.id, clusterID, directoryID)
		if err := errors.Join(os.MkdirAll(dir, 0o750), os.WriteFile(filepath.Join(dir, metaFile), meta, 0o640)); err != nil {
			return err
		}
	}
	return nil
}
