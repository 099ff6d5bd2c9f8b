// Package runbook prints a plan as a procedure that a person can follow by hand
// when the service is dead: commands, files, znodes and what to look at. Pure.
// Its lines are for reading and typing: the program itself runs argument lists
// and never a shell.
package runbook

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
)

// Input is all that a runbook is made from.
type Input struct {
	Plan      plan.Plan
	Migration config.Migration
	// Snapshot is what the plan was made from; the runbook takes epochs from it.
	Snapshot facts.Snapshot
	Made     time.Time
	// Folder has the whole new files by the names of Files; empty: they were not written.
	Folder string
	// Backup names the copy of a node's file that is kept beside it.
	Backup func(path, sha256Hex string) string
}

// File is a whole new file of a plan: its name in the folder, and its content's SHA-256.
type File struct {
	Name string
	SHA  string
}

// Files lists the whole new files of a plan, in the order of its steps.
func Files(p plan.Plan) []File {
	var out []File
	for i, s := range p.Steps {
		for _, a := range s.Actions {
			if a.Kind == plan.Write && a.Node != nil {
				out = append(out, File{Name: fileName(i, *a.Node), SHA: a.After})
			}
		}
	}
	return out
}

func fileName(step int, node int32) string {
	return fmt.Sprintf("step-%02d-node-%d.properties", step+1, node)
}

// Render is the procedure as Markdown. It holds no secret: files are shown as
// redacted changes, whole ones only by name and hash.
func Render(in Input) string {
	w := &writer{in: in, tools: toolsOf(in.Migration), replaced: map[int32]replaced{}}
	w.title()
	w.howTo()
	w.nodes()
	w.enter()
	for i, s := range in.Plan.Steps {
		w.step(i, s)
	}
	w.end()
	return w.b.String()
}

// replaced is what an earlier step of the same plan put in a file's place.
type replaced struct {
	step int
	sha  string
}

type writer struct {
	in       Input
	tools    tools
	b        strings.Builder
	replaced map[int32]replaced // by node: on machines, all files have the same path
}

// line writes one line, and para one with an empty line after it.
func (w *writer) line(format string, args ...any) {
	fmt.Fprintf(&w.b, format+"\n", args...)
}

func (w *writer) para(format string, args ...any) {
	w.line(format+"\n", args...)
}

// code shows lines to type. The fence is longer than any in them, so that
// nothing a file says ends the block.
func (w *writer) code(lines ...string) {
	text, fence := strings.Join(lines, "\n"), "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	w.para("%s\n%s\n%s", fence, text, fence)
}

func (w *writer) title() {
	p := w.in.Plan
	what := "the plan " + p.Goal()
	if p.Revert {
		what = "the revert to " + p.Goal()
	}
	w.para("# Runbook: %s of %s", what, p.Name)
	w.line("- cluster ID: %s", p.ClusterID)
	w.line("- digest: %s", p.Digest)
	w.line("- generated: %s, from the cluster state at that time", w.in.Made.UTC().Format("2006-01-02 15:04:05 UTC"))
	w.para("- steps: %d", len(p.Steps))
	if len(p.Steps) == 0 {
		w.para("There is nothing to do.")
	}
	if p.Revert {
		w.para("**This runbook does not undo changes that were made after it was generated.** If a plan has restarted a node since then, generate it again. That needs only the command `migrator` and migrations.yaml, not the service.")
	}
	if w.afterControllers() {
		w.para("No controller was running when this runbook was generated, so it assumes that an earlier revert stopped them. If they crashed instead, start them, wait for dual write, and generate the runbook again. Otherwise, changes that have not reached ZooKeeper are lost.")
	}
	if catalog.Irreversible(p.Of) {
		w.para("**This plan cannot be reverted.**")
	}
	if p.Called() == string(cluster.Finalize) {
		w.para("**This plan cannot be reverted.** The migration is finalized permanently as soon as a controller with migration disabled becomes the active controller.")
	}
}

// afterControllers: the plan begins where a way back has stopped them already.
func (w *writer) afterControllers() bool {
	p := w.in.Plan
	stops := slices.ContainsFunc(p.Steps, func(s plan.Step) bool { return s.Kind == plan.StopControllers })
	return p.Revert && p.Phase == cluster.Initial && p.Of == "" && !stops
}

func (w *writer) howTo() {
	w.para("## How to use this runbook")
	w.para("1. **Make sure that the migrator service is not running, because it would act at the same time.** Check its host, and then ZooKeeper, where its lock disappears when its session expires:")
	w.code("pgrep -af 'migrator serve'", w.tools.zkGet("/migrator/driver"))
	w.para("The first command must print nothing, and the second must print `Node does not exist`. Prevent the service manager from restarting migrator until you are done.")
	w.para("2. Nodes may be down if a step was interrupted. Check each node with its command under *Nodes*, and start any stopped node with its current properties file. Then start at the first step whose \"Afterward\" checks fail. " +
		"If you can still run `migrator`, generate this runbook again; completed steps are then omitted.")
	if w.mayHaveLimit() {
		w.para("**Before you start a node,** remove the connection limit with which the service disconnects a broker's clients just before its stop. " +
			"A broker that still has it serves no client:")
		w.code(cmdline.For(w.in.Migration.Name, "migrator node remove-limit").String())
	}
	w.para("3. Run one step at a time. Treat a check that you cannot evaluate as failed. Never stop more nodes than a step lists. If a node does not stop, wait; do not kill it.")
	w.para("4. The tools are in Kafka's `bin` directory. If the listeners require TLS or SASL, add `--command-config client.properties`. If ZooKeeper requires TLS, add `-zk-tls-config-file zk.properties` directly after the server list of `zookeeper-shell.sh`. " +
		"Node commands and paths come from migrations.yaml and include the access method, such as ssh: run them on the host where migrator runs. For manually operated nodes, run them on the node itself.")
	w.para("5. Disable configuration management before you replace a file, because it would restore the old one. Keep it disabled between plans, and until its templates match the files on the nodes.")
	w.para("6. Record the time and output of each command.")
}

// mayHaveLimit reports that the service may have set a connection limit by the time the runbook is used.
func (w *writer) mayHaveLimit() bool {
	inMigrationMode := func(n cluster.Node) bool {
		file, _ := w.in.Snapshot.Files[n.ID].Get()
		return file.Mode == cluster.ZKMigrating
	}
	m := w.in.Migration
	return !m.FollowsGuide() && w.in.Snapshot.Migrated() && slices.ContainsFunc(m.Inventory().Brokers, inMigrationMode)
}

func (w *writer) nodes() {
	w.para("## Nodes")
	w.para("Each command exits with code 0 while the process is running, and with a code from 1 to 4 when it is stopped. Any other code means that the state is unknown.")
	for _, n := range w.in.Migration.Nodes {
		at := n.Host
		if n.Port > 0 {
			at = fmt.Sprintf("%s:%d", n.Host, n.Port)
		}
		w.line("- %s, at %s, file `%s`, logs: %s", n.Name(), at, n.Properties, logsInWords(n.Logs))
		w.line("")
		lines := []string{on(n, n.Commands.Running) + "; echo $?"}
		if n.Access.Blurred() {
			lines = append(lines, on(n, []string{"echo", "here"})+"     # a nonzero exit code above is valid only if this prints: here")
		}
		w.code(lines...)
	}
}

// enter are the gates before the plan would be offered at all.
func (w *writer) enter() {
	row, _ := catalog.Named(w.in.Plan.Called())
	if len(row.Enter) == 0 || len(w.in.Plan.Steps) == 0 {
		return
	}
	w.para("## Before you begin")
	w.checks(row.Enter, plan.Step{})
}

func (w *writer) end() {
	w.para("## When you are done")
	if row, ok := catalog.At(w.in.Plan.Phase); ok && w.in.Plan.Is(plan.ForwardRole) && w.in.Plan.Of == "" {
		w.checks(row.Done, plan.Step{})
		w.para("To revert from here: %s.", row.WayBack)
	}
	w.para("The service can adopt the migration between any two plans: start it with an empty data directory. It detects the phase from the cluster, and offers the plan `adopt`. The soak and the drills must be repeated.")
}

func logsInWords(l config.Logs) string {
	switch {
	case len(l.Files) > 0:
		return cmdline.Of(l.Files).Code()
	case len(l.Argv) > 0:
		return cmdline.Of(l.Argv).Code()
	default:
		return "not specified in migrations.yaml"
	}
}
