package simnodes

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// syncLoop keeps the files on disk in sync with the simulated cluster.
func (n *Nodes) syncLoop(ctx context.Context) {
	for sleep.For(ctx, syncInterval) == nil {
		n.syncDisk()
	}
}

// syncDisk writes the nodes' changes since the last call to disk.
func (n *Nodes) syncDisk() {
	n.mu.Lock()
	defer n.mu.Unlock()
	var launched []host
	for _, news := range n.c.News(n.synced) {
		m := n.nodes[news.Node]
		ran := n.keepalives[m.id] != nil
		if news.Runs && !ran {
			launched = append(launched, m)
		}
		n.recordError(m.appendLog(news.Lines))
		if ran && !news.Runs {
			n.recordError(m.markCleanShutdown(news))
			n.recordError(n.stopProcess(m))
		}
		if news.Formatted && !news.Runs && m.role == cluster.Controller && !m.isFormatted() {
			n.recordError(n.c.Lose(m.id)) // a revert has archived the log directory
		}
	}
	n.recordError(n.startProcesses(launched))
}

func (n *Nodes) recordError(err error) {
	if n.err == nil {
		n.err = err
	}
}

// markCleanShutdown writes a broker's clean shutdown marker if it stopped cleanly.
func (m host) markCleanShutdown(news simcluster.News) error {
	if !news.Clean || m.role != cluster.Broker {
		return nil
	}
	return os.WriteFile(filepath.Join(m.data(), cleanFile), nil, 0o640)
}

// appendLog appends complete lines to the server log, in the layout of Kafka's default
// log4j.properties.
func (m host) appendLog(lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	to, err := os.OpenFile(m.log(), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	var text strings.Builder
	for i, line := range lines { // a start that the simulator logs at once must take some time
		at := time.Now().Add(time.Duration(i-len(lines)) * time.Millisecond)
		text.WriteString(at.Format("[2006-01-02 15:04:05,000] ") + line + "\n")
	}
	_, err = to.WriteString(text.String())
	return errors.Join(err, to.Close())
}
