// Package trial evaluates a run of an image's entrypoint in a throwaway container, in which a
// script has replaced Java. The packages kube and deliver create such containers.
package trial

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
)

// Dir is where FakeJava writes the files named by FileResult and ClusterIDResult.
const (
	Dir             = "/migrator-trial"
	FileResult      = "file"
	ClusterIDResult = "cluster-id"
)

// FakeJava is a stub for java and for Bitnami's wait-for-port. It saves the file with which Kafka
// would start and the cluster ID with which a volume would be formatted, and otherwise succeeds.
const FakeJava = `#!/bin/sh
case " $* " in
*" kafka.Kafka "*)
  while [ "$1" != kafka.Kafka ]; do shift; done
  cat "$2" >/migrator-trial/file ;;
*"StorageTool random-uuid "*) echo random ;;
*"StorageTool format "*)
  for word; do
    case $before in -t | --cluster-id) id=$word ;; esac
    case $word in --cluster-id=*) id=${word#*=} ;; esac
    before=$word
  done
  printf %s "$id" >/migrator-trial/cluster-id ;;
*" --version "*) echo 3.9 ;;
esac
`

// ListPrograms is a script that prints each program that FakeJava must replace.
const ListPrograms = `for p in /proc/[0-9]*; do read -r name <"$p/comm" && [ "$name" = java ] && readlink -f "$p/exe"; done 2>/dev/null
for p in "$JAVA_HOME/bin/java" "$(command -v java)" "$(command -v wait-for-port)"; do [ ! -f "$p" ] || readlink -f "$p"; done
`

// Programs parses the output of ListPrograms. Without java among them, a trial would start Kafka.
func Programs(output string) (paths []string, hasJava bool) {
	paths = slices.Compact(slices.Sorted(slices.Values(strings.Fields(output))))
	return paths, slices.ContainsFunc(paths, func(p string) bool { return strings.HasSuffix(p, "/java") })
}

// Case is one start of a node.
type Case struct {
	Planned map[string]string
	Changed []string // keys that migrator delivers
	Empty   bool     // the volume is new
	// MustFormat is true if nothing else would format a new volume.
	MustFormat bool
	// Harmless reports whether the image may add a config that is not planned. nil allows none.
	Harmless func(key string) bool
}

// KRaft reports whether the node starts in KRaft mode.
func (c Case) KRaft() bool { return c.Planned["process.roles"] != "" }

// Controller reports whether the node is a dedicated controller.
func (c Case) Controller() bool { return c.Planned["process.roles"] == "controller" }

func (c Case) String() string {
	migrating := c.Planned["zookeeper.metadata.migration.enable"] == "true"
	switch {
	case c.KRaft() && c.Empty:
		return "in KRaft mode with an empty volume"
	case c.KRaft() && migrating:
		return "in KRaft migration mode"
	case c.KRaft():
		return "in KRaft mode"
	case migrating:
		return "in ZooKeeper migration mode"
	}
	return "in ZooKeeper mode"
}

// WithEmptyVolume adds the case in which the entrypoint formats a broker's new volume.
func (c Case) WithEmptyVolume() []Case {
	if !c.KRaft() || c.Controller() {
		return []Case{c}
	}
	empty := c
	empty.Empty = true
	return []Case{c, empty}
}

// Fault evaluates a run that has ended with exit code 0, and is empty if there is none. formatted
// is the cluster ID that the entrypoint has passed to kafka-storage, if any.
func (c Case) Fault(clusterID, formatted string, file []byte, hidden Secrets) string {
	generated, err := configgen.Values(file)
	if err != nil || len(generated) == 0 {
		return "the entrypoint does not start Kafka with a valid properties file"
	}
	if c.Harmless != nil {
		maps.DeleteFunc(generated, func(key, _ string) bool { return c.Planned[key] == "" && c.Harmless(key) })
	}
	faults := configgen.EntrypointFaults(c.Planned, generated, c.Changed)
	for i, fault := range faults {
		faults[i] = hidden.Redact(fault) // an entrypoint may copy a secret to any config
	}
	switch {
	case formatted != "" && formatted != clusterID:
		faults = slices.Insert(faults, 0, fmt.Sprintf("the entrypoint formats the volume with the cluster ID %q instead of %q", sanitize.Line(formatted), sanitize.Line(clusterID)))
	case formatted == "" && c.Empty && c.MustFormat:
		faults = slices.Insert(faults, 0, "the entrypoint does not format the volume, so the broker would not start")
	}
	return strings.Join(faults, "; ")
}
