package survey

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// These scripts select processes like Kafka 3.9, like Kafka before 3.7, and like custom scripts
// that target a single node.
const (
	stopByRoleScript     = "#!/bin/bash\nROLE=$(echo \"$@\" | grep -o -- '--process-role=[^ ]*')\nPIDS=$(ps ax | grep ' kafka\\.Kafka ' | grep java | grep -v grep | awk '{print $1}'| xargs)\nkill -s TERM $PIDS\n"
	stopAllScript        = "#!/bin/sh\nps ax | grep -i 'kafka\\.Kafka' | grep java | grep -v grep | awk '{print $1}' | xargs kill\n"
	stopByArgumentScript = "#!/bin/sh\n# not ps ax | grep kafka.Kafka, which ends all\nkill $(ps ax | grep 'kafka\\.Kafka' | grep \"$1\" | awk '{print $1}')\n"
	stopByFileScript     = "#!/bin/sh\npkill -f 'kafka\\.Kafka /etc/kafka/one.properties'\n"
)

func TestStopCommand_DetectsKillByName(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"kafka-server-stop.sh": stopByRoleScript, "stop-old": stopAllScript, "stop-one": stopByArgumentScript, "stop-file": stopByFileScript,
		"wrapped": "#!/bin/sh\nexec " + dir + "/kafka-server-stop.sh \"$@\"\n", "loop": "#!/bin/sh\n" + dir + "/loop kafka-server-stop\n", "binary": "\x7fELF ps kafka.Kafka kill\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("kafka-server-stop.sh", filepath.Join(dir, "another-name")); err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]string{
		"D/kafka-server-stop.sh":                        "all",
		"D/another-name":                                "all",
		"D/kafka-server-stop.sh --process-role=broker":  "role broker",
		"D/wrapped --node-id=3":                         "id 3",
		"D/stop-old --node-id=3":                        "all",
		"/bin/sh -c 'D/stop-old; sleep 1'":              "all",
		"/absent/kafka-server-stop":                     "all",
		"/usr/bin/pkill -f kafka.Kafka":                 "all",
		"D/stop-one /etc/kafka/1":                       "none",
		"D/stop-file":                                   "none",
		"D/loop":                                        "none",
		"D/binary":                                      "none",
		"/bin/kill -s TERM $MAINPID":                    "none",
		"/opt/migrator lab ctl --dir /tmp/lab stop 300": "none",
		"": "none",
	} {
		stop := strings.ReplaceAll(command, "D/", dir+"/")
		l := looker{machine: remote.NewLocal(), node: config.Node{Commands: config.Commands{Stop: strings.Fields(stop)}}}
		if got := describeStopScope(l.sweep(t.Context(), findings.Managed{})); got != want {
			t.Errorf("the stop command %q stops %s, want %s", command, got, want)
		}
		l.node.Commands = config.Commands{Start: []string{"systemctl", "start", "kafka"}, Stop: []string{"systemctl", "stop", "kafka"}}
		found := l.sweep(t.Context(), findings.Managed{Unit: &findings.Unit{Stops: []string{"/bin/true", stop}}})
		if got := describeStopScope(found); got != want || found != nil && !found.InUnit {
			t.Errorf("ExecStop=%s stops %s, want %s", command, got, want)
		}
	}
}

func describeStopScope(s *findings.Sweep) string {
	switch {
	case s == nil:
		return "none"
	case s.ID != "":
		return "id " + s.ID
	case s.Role != "":
		return "role " + s.Role
	}
	return "all"
}
