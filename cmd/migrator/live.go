package main

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"migrator/internal/datadir/schema"
	"migrator/internal/engine/status"
	"migrator/internal/history/timeline"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse"
	"migrator/internal/server/client"
)

// liveView keeps a block with the current status at the bottom of a terminal. The events of the
// history scroll up above it.
type liveView struct {
	out     io.Writer
	program *tea.Program
	ended   chan struct{}

	readJournal func(name string, after uint64) ([]record.Event, error)
	journal     []record.Event
	seq         uint64
	printed     map[eventKey]bool // nil until the journal has been read
}

type eventKey struct {
	seq  uint64
	text string
}

// journalTimeout keeps a frozen service from also freezing the view.
const journalTimeout = 10 * time.Second

// startLiveView reads no input, so the terminal keeps its mode: Ctrl-C and Ctrl-Z work as usual,
// and a job in the background is not stopped.
func startLiveView(ctx context.Context, out io.Writer, c *client.Client, hint string) *liveView {
	v := &liveView{out: out, ended: make(chan struct{})}
	v.readJournal = func(name string, after uint64) ([]record.Event, error) {
		limited, cancel := context.WithTimeout(ctx, journalTimeout)
		defer cancel()
		entries, err := c.Journal(limited, name, after)
		if err != nil {
			return nil, err
		}
		return schema.Events(entries)
	}
	v.program = tea.NewProgram(liveModel{color: newScreen(out).color, hint: hint}, tea.WithOutput(out), tea.WithInput(nil), tea.WithoutSignalHandler(), tea.WithFPS(10))
	go func() {
		defer close(v.ended)
		_, _ = v.program.Run() // a terminal that is gone does not end the command
	}()
	return v
}

// Show updates the block, and prints the events that have ended since the last status.
func (v *liveView) Show(s status.Status) {
	v.program.Send(s)
	if s.Seq <= v.seq {
		return
	}
	entries, err := v.readJournal(s.Name, v.seq)
	if err != nil || len(entries) == 0 {
		return // the next status tries again
	}
	v.journal, v.seq = append(v.journal, entries...), entries[len(entries)-1].Seq
	before, out := v.printed, newScreen(v.out)
	v.printed = map[eventKey]bool{}
	for _, e := range timeline.List(v.journal) {
		key := eventKey{e.Seq, e.Text}
		if v.printed[key] = true; before != nil && !before[key] && e.End != timeline.Running {
			ended := entries[len(entries)-1].Time // a step's event has the time of its start
			out.hang(faint, ended.UTC().Format("15:04:05 "), eventMarks[e.End], span{plain, eventText(e)})
		}
	}
	_, _ = io.WriteString(v, out.take())
}

var eventMarks = map[timeline.End]span{timeline.Done: {green, "✓"}, timeline.Failed: {alarm, "✗"}, timeline.Warned: {notice, "!"}, timeline.Said: {faint, "·"}}

// Write prints complete lines above the block.
func (v *liveView) Write(p []byte) (int, error) {
	for line := range strings.Lines(string(p)) {
		v.program.Println(strings.TrimSuffix(line, "\n"))
	}
	return len(p), nil
}

func (v *liveView) setReachable(reachable bool) { v.program.Send(lostMsg(!reachable)) }

// Close leaves the last status on the screen.
func (v *liveView) Close() {
	v.program.Send(closeMsg{})
	<-v.ended
}

type (
	lostMsg  bool
	closeMsg struct{}
)

// liveModel is the state of the block.
type liveModel struct {
	status        *status.Status
	waits         []float64 // the canary's, in seconds
	sampled       time.Time
	hint          string
	color, lost   bool
	width, height int
}

const (
	sparklinePoints = 16
	sparklineStep   = 3 * time.Second // shorter than the time for which a status reports a wait
)

func (m liveModel) Init() tea.Cmd { return nil }

func (m liveModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case status.Status:
		if m.status = &msg; msg.ProduceWait != nil && time.Since(m.sampled) >= sparklineStep {
			m.waits, m.sampled = append(slices.Clone(m.waits[max(len(m.waits)-sparklinePoints+1, 0):]), *msg.ProduceWait), time.Now()
		}
	case lostMsg:
		m.lost = bool(msg)
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
	case closeMsg:
		m.hint = ""
		return m, tea.Quit
	}
	return m, nil
}

// View parks the cursor on the block's empty first line. A terminal that rewraps the block after a
// resize leaves it there, so the next frame replaces the whole block, and the echo of Ctrl-C hits no text.
func (m liveModel) View() tea.View {
	view := tea.NewView(m.block(time.Now()))
	view.Cursor = tea.NewCursor(0, 0)
	view.Cursor.Blink = false // the library restores the terminal's own cursor after any style but a blinking block
	return view
}

// rehearsalView is nil with --verbose, whose log would break the block.
func rehearsalView(out io.Writer, verbose bool) rehearse.OpenView {
	if verbose || !canRedraw(out) {
		return nil
	}
	return func(ctx context.Context, c *client.Client) rehearse.View {
		return startLiveView(ctx, out, c, "Ctrl-C ends the rehearsal.")
	}
}
