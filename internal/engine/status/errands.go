package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
)

// Errand is one action that a person does by hand. The service waits until it
// can be seen.
type Errand struct {
	Node   int32           `json:"node"`
	Step   string          `json:"step"`
	Action plan.ActionKind `json:"action"` // stop | kill | write | format | start | enable | archive | disable | install
	Argv   []string        `json:"argv"`   // as migrations.yaml has it; empty: however that node does it
	Path   string          `json:"path"`   // on the node
	File   string          `json:"file"`   // write: where the service offers the planned file
	SHA256 string          `json:"sha256"` // write: of the planned file
	Folder string          `json:"folder"` // where the node's files are looked for
	Now    bool            `json:"now"`    // false: once what stands before it is done
	Since  *time.Time      `json:"since"`
	Do     string          `json:"do"`
	Seen   string          `json:"seen"` // what is observed so far
}

func manualOf(in Input) []Errand {
	out := []Errand{}
	for _, e := range phases.Errands(in.State, in.Snapshot, in.Inventory, in.Planned, in.Asked) {
		one := errandOf(in, e.Step, e.Action)
		one.Now, one.Since, one.Seen = e.Now, stamp(e.Since), e.Saw
		out = append(out, one)
	}
	return out
}

func errandOf(in Input, step plan.Step, a plan.Action) Errand {
	n, _ := in.Config.Node(*a.Node)
	out := Errand{Node: n.ID, Step: step.ID, Action: a.Kind, Argv: list(a.Argv), Path: a.Path, SHA256: a.After, Folder: n.Access.Files, Do: errandInWords(a, n)}
	if a.Kind == plan.Write {
		out.File = fileAt(in.Name, a.After)
	}
	return out
}

func fileAt(migration, sha string) string {
	return fmt.Sprintf("/api/v1/migrations/%s/files/%s", migration, sha)
}

// Restores says that a content is one that a person may put back now.
func (in Input) Restores(sha string) bool {
	return slices.ContainsFunc(in.Config.Nodes, func(n config.Node) bool { return in.fileChanged(n.ID) && in.Edits[n.ID].Before == sha })
}

// errandNow is what a person is to do first.
func errandNow(all []Errand) (Errand, bool) {
	return lists.Find(all, func(e Errand) bool { return e.Now })
}

// short is the errand as a headline.
func (e Errand) short(in Input) string {
	n, _ := in.Config.Node(e.Node)
	format := cmp.Or(errandHeadlines[e.Action], "Manual action: "+string(e.Action)+" %s.")
	return fmt.Sprintf(format, onHost(n))
}

// command is the errand's own, to be copied; nil where migrations.yaml names none.
func command(e Errand) *Act {
	if len(e.Argv) == 0 {
		return nil
	}
	return act("copy", "Copy the command", cmdline.Of(e.Argv))
}

func errandInWords(a plan.Action, n config.Node) string {
	text := cmp.Or(errandTexts[a.Kind], string(a.Kind)+" {node}")
	if a.Kind == plan.Write && a.Before == "" {
		text = "install the planned file as {path} on {host}, readable only by the node's user, " + keepACopy
	}
	return strings.NewReplacer("{node}", onHost(n), "{host}", n.Host, "{path}", a.Path, "{version}", a.Version,
		"{files}", strings.Join(plan.QuorumFiles(), ", "), "{inside}", a.Inside()).Replace(text)
}

func onHost(n config.Node) string { return fmt.Sprintf("%s %d on %s", n.Role, n.ID, n.Host) }

var errandHeadlines = map[plan.ActionKind]string{
	plan.Write:      "Replace the properties file of %s.",
	plan.FormatDirs: "Format the log directories of %s.",
	plan.Install:    "Install Kafka for %s, then start it.",
	plan.Archive:    "Move the log directory of %s aside.",
}

const keepACopy = "and put a copy into the node's `access.files` directory"

var errandTexts = map[plan.ActionKind]string{
	plan.Stop:  "stop {node} cleanly and wait until its process has exited; do not kill it",
	plan.Write: "replace {path} on {host} with the planned file, keep its owner and mode, " + keepACopy,
	plan.FormatDirs: "format the log directories of {node}, make the node's user their owner, and copy meta.properties into the node's " +
		"`access.files` directory; do not format a directory that is already formatted",
	plan.Archive: "move the directory {path} of {node} aside, together with the copy of its meta.properties; " +
		"if it is a mount point, move its {files} into a new directory {inside} instead",
	plan.Install: "install Kafka {version} for {node} before you start it, and check that {path} is still the planned file",
	plan.Kill:    "kill {node} now to simulate a crash; the drill measures from the moment that migrator sees the process exit",
	plan.Enable:  "configure {node} to start at boot",
	plan.Disable: "prevent {node} from starting again",
}
