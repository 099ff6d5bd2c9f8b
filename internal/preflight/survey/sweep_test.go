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

// Lines that pick the processes in scripts of Kafka 3.9, of Kafka before 3.7, and of
// somebody who knows which node is meant.
const (
	sweepsByRole = "#!/bin/bash\nROLE=$(echo \"$@\" | grep -o -- '--process-role=[^ ]*')\nPIDS=$(ps ax | grep ' kafka\\.Kafka ' | grep java | grep -v grep | awk '{print $1}'| xargs)\nkill -s TERM $PIDS\n"
	sweepsAll    = "#!/bin/sh\nps ax | grep -i 'kafka\\.Kafka' | grep java | grep -v grep | awk '{print $1}' | xargs kill\n"
	picksOne     = "#!/bin/sh\n# not ps ax | grep kafka.Kafka, which ends all\nkill $(ps ax | grep 'kafka\\.Kafka' | grep \"$1\" | awk '{print $1}')\n"
	picksAFile   = "#!/bin/sh\npkill -f 'kafka\\.Kafka /etc/kafka/one.properties'\n"
)

func TestWhatAStopReallyRuns(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"kafka-server-stop.sh": sweepsByRole, "stop-old": sweepsAll, "stop-one": picksOne, "stop-file": picksAFile,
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
		if got := ended(l.sweep(t.Context(), findings.Managed{})); got != want {
			t.Errorf("the stop command %q ends %s, want %s", command, got, want)
		}
		l.node.Commands = config.Commands{Start: []string{"systemctl", "start", "kafka"}, Stop: []string{"systemctl", "stop", "kafka"}}
		found := l.sweep(t.Context(), findings.Managed{Unit: &findings.Unit{Stops: []string{"/bin/true", stop}}})
		if got := ended(found); got != want || found != nil && !found.InUnit {
			t.Errorf("ExecStop=%s ends %s, want %s", command, got, want)
		}
	}
}

func ended(s *findings.Sweep) string {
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
