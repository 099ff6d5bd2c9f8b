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
)

// tell is the program behind the nodes' commands: it writes one line and ends as
// the answer says, by a pipe of its own.
const tell = `orders='%[1]s/orders' answer='%[1]s/answers/'$$
[ -p "$orders" ] && mkfifo "$answer" || exit 5
echo "$$ $*" >"$orders"
read -r code text <"$answer"
rm -f "$answer"
[ -z "$text" ] || echo "$text" >&2
exit "$code"
`

// answerLimit is for a command that was killed before it heard its answer.
const answerLimit = 5 * time.Second

func (n *Nodes) script() string { return filepath.Join(n.dir, "tell.sh") }

func (n *Nodes) listen() error {
	orders := filepath.Join(n.dir, "orders")
	err := errors.Join(os.Mkdir(filepath.Join(n.dir, "answers"), 0o750), syscall.Mkfifo(orders, 0o600),
		os.WriteFile(n.script(), fmt.Appendf(nil, tell, n.dir), 0o640), os.Symlink("/bin/sh", n.java()))
	if err != nil {
		return err
	}
	// Open for both, so that it neither waits for a command nor ends with one.
	n.orders, err = os.OpenFile(orders, os.O_RDWR, 0)
	return err
}

// obey does what commands ask for until the pipe is closed.
func (n *Nodes) obey(ctx context.Context) {
	lines := bufio.NewScanner(n.orders)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) == 0 {
			continue
		}
		n.ended.Go(func() {
			answer := "0"
			if err := n.do(words[1:]); err != nil {
				answer = "1 " + strings.ReplaceAll(err.Error(), "\n", "; ")
			}
			n.answer(ctx, filepath.Join(n.dir, "answers", words[0]), answer)
		})
	}
}

// answer waits for the command to listen.
func (n *Nodes) answer(ctx context.Context, pipe, text string) {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		to, err := os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if err == nil {
			_, _ = fmt.Fprintln(to, text) // a command that is gone needs none
			_ = to.Close()
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// do is what a node's own program would do: verb, node, arguments.
func (n *Nodes) do(words []string) error {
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
	n.look()
	return err
}

// start is a process that reads its file, and its folders as that names them.
func (n *Nodes) start(m machine) error {
	file, err := m.file()
	if err != nil {
		return err
	}
	dirs, formatted, err := m.folders(file)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		_ = os.Remove(filepath.Join(dir, cleanFile)) // most have none
	}
	return n.c.Start(m.id, file, len(dirs) > 0 && formatted == len(dirs))
}

// format is `kafka-storage format`.
func (n *Nodes) format(m machine, clusterID, release string) error {
	file, err := m.file()
	if err != nil {
		return err
	}
	dirs, formatted, err := m.folders(file)
	switch {
	case err != nil:
		return err
	case len(dirs) == 0:
		return errors.New("no properties file names a folder")
	case formatted > 0:
		return fmt.Errorf("log directory %s is already formatted", dirs[0])
	}
	n.mu.Lock() // who looks in between would find a formatted node whose folders are gone
	defer n.mu.Unlock()
	folder, err := n.c.Format(m.id, clusterID, release)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		meta := fmt.Appendf(nil, "version=1\nnode.id=%d\ncluster.id=%s\ndirectory.id=%s\n", m.id, clusterID, folder)
		if err := errors.Join(os.MkdirAll(dir, 0o750), os.WriteFile(filepath.Join(dir, metaFile), meta, 0o640)); err != nil {
			return err
		}
	}
	return nil
}
