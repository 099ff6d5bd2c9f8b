package findings

import (
	"fmt"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// propertiesFile is a node's properties file as Java reads it.
type propertiesFile struct {
	node config.Node
	file facts.File
	doc  *configgen.Document
}

// value is what Kafka sees of a key, without the blanks that it drops from
// numbers, flags and lists; "" when the key is absent or empty.
func (f propertiesFile) value(key string) string {
	v, _ := f.doc.Value(key)
	return strings.TrimSpace(v)
}

// at names the file and, for a key that is there, the line that wins.
func (f propertiesFile) at(key string) string {
	if line, ok := f.doc.Line(key); ok {
		return fmt.Sprintf("%s %s:%d", f.node.Name(), f.node.Properties, line)
	}
	return f.node.Name() + " " + f.node.Properties
}

// list is a comma separated value as Kafka's list type splits it.
func (f propertiesFile) list(key string) []string { return items(f.value(key)) }

func items(text string) []string { return lists.Split(text, ",") }

// brokerFiles are the brokers' files that could be read, in inventory order.
// The others are behind MIG301: one cause, one code.
func (l *look) brokerFiles() []propertiesFile { return l.files(cluster.Broker) }

// controllerFiles are the controllers' files that exist already.
func (l *look) controllerFiles() []propertiesFile { return l.files(cluster.Controller) }

func (l *look) files(role cluster.Role) []propertiesFile {
	var out []propertiesFile
	for _, n := range l.nodesOf(role) {
		file, doc, err := readable(l.s.Snapshot.Files[n.ID], role)
		switch {
		case err != "":
			l.behind(filesUnreadable)
		case doc != nil:
			out = append(out, propertiesFile{n, file, doc})
		}
	}
	return out
}

// readable parses a file; err says why it cannot be judged. A controller's file
// may be absent: provisioning writes it.
func readable(f facts.Fact[facts.File], role cluster.Role) (file facts.File, doc *configgen.Document, err string) {
	file, ok := f.Get()
	switch {
	case !ok:
		return file, nil, f.Cause()
	case !file.Exists && role == cluster.Controller:
		return file, nil, ""
	case !file.Exists:
		return file, nil, "the file does not exist"
	}
	doc, bad := configgen.Parse(file.Content)
	if bad != nil {
		return file, nil, bad.Error()
	}
	return file, doc, ""
}

var openFiles = row{Row{Code: "MIG368", Severity: Warn, Title: "A properties file that will contain passwords is world-readable.",
	Why: "migrator writes the `settings` from migrations.yaml into the file, and may lack the privileges to restrict it.", Reference: "Kafka 3.9 documentation, encryption with SSL: restrict access via file system permissions"}, checkOpenFiles}

// checkOpenFiles: a file that is replaced keeps its mode; a new one is closed to others.
func checkOpenFiles(l *look) {
	for _, n := range l.s.Migration.Nodes {
		key, hasSecret := n.SecretSetting()
		writesAsRoot := n.Role == cluster.Broker && len(n.Access.SSH.Become) > 0 // the write then restricts the file
		if open, _ := l.s.Machines[n.ID].ReadByAll.Get(); open && hasSecret && !writesAsRoot {
			l.about(n).found(n.Name()+" "+n.Properties, "the file is world-readable and will contain "+key, l.remedy("MIG368"))
		}
	}
}

const filesUnreadable = "MIG301"

var unreadableFiles = row{Row{Code: filesUnreadable, Severity: Block, Kind: gates.Safety, Plan: true, Title: "A node's properties file cannot be read.",
	Why: "Every plan, check and revert depends on this file.", Reference: "java.util.Properties"}, checkUnreadableFiles}

// checkUnreadableFiles: everything else that is said of files rests on this.
func checkUnreadableFiles(l *look) {
	for _, n := range l.s.Migration.Nodes {
		f := l.s.Snapshot.Files[n.ID]
		where := n.Name() + " " + n.Properties
		_, _, err := readable(f, n.Role)
		switch {
		case err == "":
		case !f.Known() && l.unreachable(n):
		case !f.Known():
			l.unsure(where+": "+err, "Give migrator read access to the file: correct `properties` and `access` in migrations.yaml, or the file's permissions.")
		default:
			l.about(n).found(where, err, "In migrations.yaml, specify the file that the node starts with, and make sure that it is a valid Java properties file.")
		}
	}
}
