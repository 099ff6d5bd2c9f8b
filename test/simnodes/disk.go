package simnodes

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// write keeps the disk up to the cluster.
func (n *Nodes) write(ctx context.Context) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			n.look()
		}
	}
}

// look writes down what happened to the nodes since the last look.
func (n *Nodes) look() {
	n.mu.Lock()
	defer n.mu.Unlock()
	var began []machine
	for _, news := range n.c.News(n.heard) {
		m := n.nodes[news.Node]
		ran := n.lives[m.id] != nil
		if news.Runs && !ran {
			began = append(began, m)
		}
		n.note(m.say(news.Lines))
		if ran && !news.Runs {
			n.note(m.markEnd(news))
			n.note(n.over(m))
		}
		if news.Formatted && !news.Runs && m.role == cluster.Controller && !m.formatted() {
			n.note(n.c.Lose(m.id)) // a way back has moved it aside
		}
	}
	n.note(n.begin(began))
}

func (n *Nodes) note(err error) {
	if n.err == nil {
		n.err = err
	}
}

// markEnd leaves what a broker leaves in its folder at a clean end.
func (m machine) markEnd(news simcluster.News) error {
	if !news.Clean || m.role != cluster.Broker {
		return nil
	}
	return os.WriteFile(filepath.Join(m.data(), cleanFile), nil, 0o640)
}

// say writes whole lines in the layout of Kafka's own log4j.properties.
func (m machine) say(lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	to, err := os.OpenFile(m.log(), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	stamp := time.Now().Format("[2006-01-02 15:04:05,000] ")
	_, err = to.WriteString(stamp + strings.Join(lines, "\n"+stamp) + "\n")
	return errors.Join(err, to.Close())
}
