package findings

import (
	"regexp"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
)

var (
	plainArgument    = regexp.MustCompile(`^[\w./%<>+=,:@*-]+$`)
	quotableArgument = regexp.MustCompile("^[^\"`\\\\!]+$") // zkCli.sh expands ! from its history
)

// znodeArgument is a path as one argument in zookeeper-shell.sh. That shell has no escapes,
// so a path that cannot be quoted or printed safely becomes a placeholder.
func znodeArgument(path string) string {
	switch {
	case plainArgument.MatchString(path):
		return path
	case quotableArgument.MatchString(path) && printsUnchanged(path):
		return `"` + path + `"`
	}
	return "PATH"
}

// printsUnchanged reports whether text looks the same on a terminal and in HTML, which collapses spaces.
func printsUnchanged(text string) bool {
	return sanitize.Cause(text) == text && !strings.Contains(text, "  ")
}

// zkCommand is a line for the prompt of zookeeper-shell.sh. data is empty or a word without spaces.
type zkCommand struct{ verb, path, data string }

// inShell formats an instruction to run the commands in zookeeper-shell.sh, in order.
func inShell(commands ...zkCommand) string {
	var lines []string
	for _, c := range commands {
		lines = append(lines, strings.TrimSpace(c.verb+" "+znodeArgument(c.path)+" "+c.data))
	}
	return "In zookeeper-shell.sh, run `" + strings.Join(lines, "`, then `") + "`."
}

var deleteController = zkCommand{verb: "delete", path: "/controller"}

func deleteAll(path string) string { return inShell(zkCommand{verb: "deleteall", path: path}) }

// editRemedy changes a config znode that kafka-configs.sh cannot change. It does not print the
// content, which may have secrets. Brokers reload the znode only after a change notification.
func (e entity) editRemedy(change string) string {
	entityPath := e.kind + "/" + e.name
	if znodeArgument(e.path) == "PATH" {
		entityPath = "TYPE/NAME"
	}
	notification := `{"version":2,"entity_path":` + strings.ReplaceAll(strconv.Quote(entityPath), " ", `\u0020`) + "}"
	return change + " Keep all other keys, and do not delete the znode. " +
		inShell(zkCommand{verb: "get", path: e.path}, zkCommand{"set", e.path, "'JSON'"}, zkCommand{"create -s", "/config/changes/config_change_", notification}) + " JSON is the corrected content."
}
