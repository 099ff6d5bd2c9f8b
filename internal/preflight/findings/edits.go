package findings

import (
	"regexp"
	"strconv"
	"strings"
)

var (
	plainArgument    = regexp.MustCompile(`^[\w./%<>+=,:@*-]+$`)
	quotableArgument = regexp.MustCompile("^[^\"`\\\\\\pC]+$")
)

// znodeArgument is a path as one argument in zookeeper-shell.sh. That shell has no escapes,
// so a path that cannot be quoted or printed safely becomes a placeholder.
func znodeArgument(path string) string {
	switch {
	case plainArgument.MatchString(path):
		return path
	case quotableArgument.MatchString(path):
		return `"` + path + `"`
	}
	return "PATH"
}

func deleteAll(path string) string { return inShell("deleteall " + znodeArgument(path)) }

// editRemedy changes a config znode that kafka-configs.sh cannot change. It does not print the
// content, which may have secrets. Brokers reload the znode only after a change notification.
func (e entity) editRemedy(change string) string {
	path, entityPath := znodeArgument(e.path), e.kind+"/"+e.name
	if path == "PATH" {
		entityPath = "TYPE/NAME"
	}
	notification := `{"version":2,"entity_path":` + strings.ReplaceAll(strconv.Quote(entityPath), " ", `\u0020`) + "}"
	return change + " Keep all other keys, and do not delete the znode. " +
		inShell("get "+path, "set "+path+" 'JSON'", "create -s /config/changes/config_change_ "+notification) + " JSON is the corrected content."
}
