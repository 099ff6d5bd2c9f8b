package main

import (
	"bufio"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/creack/pty"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
)

func rollingStatus(brokers int32) status.Status {
	s := status.Status{Name: "payments", Phase: new(cluster.Hybrid), RunStatus: status.Executing, ProduceWait: new(0.9),
		Story: status.Story{State: status.StoryWorking, Headline: "Restarting broker 23 (23 of 60).\x1b[2J", Progress: &status.Progress{Done: 22, Of: 60, Unit: "brokers"}}}
	for id := range brokers {
		s.Nodes = append(s.Nodes, status.Node{ID: id, Role: cluster.Broker, Rack: string(rune('a' + id%3)), Mode: new(cluster.KRaft)})
	}
	s.Nodes[0].Running = new(false)
	return s
}

func TestLiveBlock_FitsTheTerminalAndKeepsAFailedBrokerVisible(t *testing.T) {
	for _, brokers := range []int32{3, 60, 240, 1000} {
		for _, size := range []tea.WindowSizeMsg{{Width: 80, Height: 24}, {Width: 40, Height: 20}} {
			var m tea.Model = liveModel{}
			for _, msg := range []tea.Msg{size, rollingStatus(brokers)} {
				m, _ = m.Update(msg)
			}
			block := m.(liveModel).block(time.Now())
			lines := strings.Split(block, "\n")
			if len(lines) > size.Height || !strings.Contains(words(block), "✗ down: 1") || strings.Contains(block, "\x1b") {
				t.Errorf("%d brokers, %v:\n%s", brokers, size, block)
			}
			for _, line := range lines {
				if len([]rune(line)) >= size.Width {
					t.Errorf("%q is wider than %d", line, size.Width)
				}
			}
		}
	}
}

func TestLiveView_PrintsOnlyNewEventsAndReportsALostService(t *testing.T) {
	t.Setenv("TERM", "xterm")
	t.Setenv("NO_COLOR", "1")
	shown, tty := terminal(t)
	if err := pty.Setsize(tty, &pty.Winsize{Rows: 24, Cols: 100}); err != nil {
		t.Fatal(err)
	}
	view := startLiveView(t.Context(), tty, nil, "")
	view.readJournal = func(_ string, after uint64) ([]record.Event, error) {
		return []record.Event{{Seq: after + 1, Actor: "ann", Kind: []record.Kind{record.KindPaused, record.KindResumed}[after]}}, nil
	}
	go func() {
		for s := rollingStatus(3); s.Seq < 2; view.Show(s) {
			s.Seq++
		}
		view.setReachable(false)
		view.Close()
		_, _ = tty.WriteString("\x00")
	}()
	if got := readUntilNull(t, shown); strings.Contains(got, "ann paused") || strings.Count(got, "ann resumed") != 1 || !strings.Contains(got, "Reconnecting") {
		t.Errorf("the terminal shows %q", got)
	}
}

func readUntilNull(t *testing.T, r *bufio.Reader) string {
	t.Helper()
	text, err := r.ReadString(0)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestLiveBlock_KeepsTheHeadlineOnATinyTerminal(t *testing.T) {
	s := rollingStatus(60)
	s.Overrides = []status.Override{{Gate: "isr-full"}}
	block := liveModel{status: &s, width: 60, height: 6}.block(time.Now())
	if strings.Count(block, "\n") >= 6 || !strings.Contains(block, "Restarting broker 23") || !strings.Contains(block, "isr-full") || !strings.Contains(block, "more: migrator status") {
		t.Error(block)
	}
}
