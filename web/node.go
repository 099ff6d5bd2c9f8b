package web

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/history/timeline"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// NodePage shows a node's state, its planned changes and its history.
type NodePage struct {
	Still
	Node          Node
	Latency       string            // of the canary; empty if unknown
	Steps         []status.StepView // the steps that affect the node, with only its diffs
	Acts          []Line            // newest first
	Noticed       []string          // server log lines that relate to the migration
	Log           []LogFile
	NoLog         string // why the server log cannot be shown
	Commands      []Command
	Lose, Restart commands.Command
}

// LogFile is the tail of one server log.
type LogFile struct {
	Path  string
	Lines []string
}

// Log contains excerpts from a node's server logs.
type Log struct {
	Known facts.Lines
	Files []LogFile
	None  string // why there are no files
}

// Command is a command line for the user to copy.
type Command struct{ Title, Line string }

// maxNodeEvents limits the events on a node's page. The history page shows the rest.
const maxNodeEvents = 12

// NewNodePage builds a node's page. It returns false if the migration has no such node.
func NewNodePage(s status.Status, id int32, log Log, events []timeline.Event, notice *Notice, now time.Time) (NodePage, bool) {
	i := slices.IndexFunc(s.Nodes, func(n status.Node) bool { return n.ID == id })
	if i < 0 {
		return NodePage{}, false
	}
	out := NodePage{Still: newSubpage(s, "/nodes", notice, now), Node: node(s, s.Nodes[i], now), Noticed: notableLines(log.Known), Log: log.Files, NoLog: log.None}
	if ms := s.Nodes[i].CanaryLatencyMS; ms > 0 {
		out.Latency = fmt.Sprintf("%.1f ms", ms)
	}
	out.Title = s.Name + ": " + out.Node.Name
	out.Again, out.RefreshSeconds = out.Node.URL, 15 // each update reads the log on the node
	out.Commands = []Command{{"server log", cmdline.For(s.Name, "migrator node logs --node %v", id).String()}}
	out.Lose, out.Restart = s.Command(commands.DeclareLost, fmt.Sprint(id)), s.Command(commands.NodeRestart, fmt.Sprint(id))
	if s.Plan != nil {
		for _, st := range s.Plan.Steps {
			if !slices.Contains(st.Batch, id) {
				continue
			}
			st.Diffs = slices.DeleteFunc(slices.Clone(st.Diffs), func(d plan.Diff) bool { return d.Node != id })
			out.Steps = append(out.Steps, st)
			out.Commands = append(out.Commands, commandsFor(id, st.Step)...)
		}
	}
	for _, a := range slices.Backward(events) {
		if slices.Contains(a.Nodes, id) && len(out.Acts) < maxNodeEvents {
			out.Acts = append(out.Acts, line(s.Name, a))
		}
	}
	return out, true
}

// commandsFor returns the commands that a step uses to stop and start the node.
func commandsFor(id int32, st plan.Step) []Command {
	var out []Command
	for _, a := range st.Actions {
		if a.Node != nil && *a.Node == id && len(a.Argv) > 0 && (a.Kind == plan.Stop || a.Kind == plan.Start) {
			out = append(out, Command{string(a.Kind), cmdline.Join(a.Argv)})
		}
	}
	return out
}

// notableLines returns the relevant log lines. The most severe come last, where they are easiest to
// spot.
func notableLines(l facts.Lines) []string {
	return lists.Distinct(lists.Map(slices.Concat(l.Notes, []string{l.Fault}, l.Fatal), sanitize.Line))
}
