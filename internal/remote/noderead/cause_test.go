package noderead

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/remote"
)

func entry(clock, text string) string {
	return "[2026-01-02 " + clock + ",000] " + text + " (kafka.Kafka$)\n"
}

func started(clock string) string {
	return entry(clock, "INFO Registered `kafka:type=kafka.Log4jController` MBean")
}

func exited(clock, exception string) string {
	return started(clock) + entry(clock, "ERROR Exiting Kafka due to fatal exception") + exception + "\n\tat kafka.Kafka.main(Kafka.scala)\n"
}

const (
	portInUse = "org.apache.kafka.common.KafkaException: Socket server failed to bind to 127.0.0.1:9093: Address already in use."
	foreignID = "ERROR [RaftManager id=3] Unexpected error INCONSISTENT_CLUSTER_ID in FETCH response: InboundResponse(correlationId=0)"
)

func TestCause_NamesFatalErrorsWithoutSecrets(t *testing.T) {
	for exception, want := range map[string]string{
		portInUse: "port-in-use",
		"java.lang.RuntimeException: Stored node id 7 doesn't match previous node id 3 in /data/meta.properties.":                          "node-id",
		"java.lang.RuntimeException: No readable meta.properties files found.":                                                             "not-formatted",
		"org.apache.kafka.common.config.ConfigException: Invalid value hunter2 for configuration num.io.threads: Not a number of type INT": "invalid-config",
		"java.lang.IllegalArgumentException: Error creating broker listeners from '[hunter2]': No security protocol defined for listener":  "invalid-config",
		"org.apache.kafka.common.KafkaException: Failed to load SSL keystore /hunter2.jks of type JKS":                                     "key-store",
		"org.apache.kafka.common.KafkaException: Failed to acquire lock on file .lock in /data.":                                           "directory-lock",
		"java.nio.file.AccessDeniedException: /data/.lock":                                                                                 "permissions",
		"java.lang.OutOfMemoryError: Java heap space":                                                                                      "out-of-memory",
		"java.io.IOException: No space left on device":                                                                                     "disk-full",
		"java.lang.IllegalArgumentException: No MetadataVersion with feature level 33":                                                     "unsupported-version",
		"java.lang.IllegalArgumentException: Attempt to truncate to offset 0, which is below the current high watermark 90":                "truncation",
		"java.lang.IllegalArgumentException: Could not find a 'KafkaServer' or 'controller.KafkaServer' entry in the JAAS configuration.":  "jaas",
		"java.lang.IllegalStateException: hunter2 \x1b[2J run `rm -r /data`":                                                               "fatal",
	} {
		cause := ServerLog{Text: exited("10:00:00", exception)}.Cause()
		if cause == nil || cause.Kind != want || cause.Time != "2026-01-02 10:00:00" || strings.Contains(fmt.Sprint(cause), "hunter2") {
			t.Errorf("%q: got %+v, want %s", exception, cause, want)
		}
	}
}

func TestCause_IgnoresOldLines(t *testing.T) {
	failed := exited("10:00:00", portInUse)
	for name, c := range map[string]struct {
		log  ServerLog
		want string
	}{
		"a later run was killed":       {ServerLog{Text: failed + started("10:00:30")}, ""},
		"a later run failed otherwise": {ServerLog{Text: failed + exited("10:00:30", "java.nio.file.AccessDeniedException: /data")}, "permissions"},
		"it survived the error":        {ServerLog{Text: entry("10:00:00", "ERROR Too many open files") + entry("11:00:00", "INFO shut down completed")}, ""},
		"a restart loop":               {ServerLog{Text: failed + failed + started("10:00:05"), Running: true}, "port-in-use"},
		"a new start after a failure":  {ServerLog{Text: failed + started("10:00:05"), Running: true}, ""},
		"a new start after an error":   {ServerLog{Text: entry("10:00:00", foreignID) + started("10:00:05"), Running: true}, ""},
		"it has started since":         {ServerLog{Text: failed + entry("10:00:09", "INFO [KafkaRaftServer nodeId=3] Kafka Server started"), Running: true}, ""},
		"a current error":              {ServerLog{Text: entry("10:00:00", foreignID), Running: true}, "cluster-id"},
		"the error has ended":          {ServerLog{Text: entry("10:00:00", foreignID) + entry("10:05:00", "INFO idle"), Running: true}, ""},
		"the log has been silent":      {ServerLog{Text: entry("10:00:00", foreignID), Running: true, Idle: time.Hour}, ""},
		"it does not stop a process":   {ServerLog{Text: entry("10:00:00", foreignID)}, ""},
		"a config value":               {ServerLog{Text: entry("10:00:00", "INFO KafkaConfig values:") + "\tclient.id = Address already in use\n"}, ""},
		"the JVM does not start":       {ServerLog{Text: "Could not reserve enough space for object heap\n"}, "out-of-memory"},
		"a failed handshake":           {ServerLog{Text: entry("10:00:00", "ERROR Connection to node 1 (c1/10.0.0.1:9093) failed authentication due to: SSL handshake failed"), Running: true}, "tls"},
		"a rejected login":             {ServerLog{Text: entry("10:00:00", "ERROR Connection to node 1 (c1/10.0.0.1:9093) failed authentication due to: Invalid username or password"), Running: true}, "sasl"},
	} {
		got := ""
		if cause := c.log.Cause(); cause != nil {
			got = cause.Kind
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFindCause_ComparesFileTimes(t *testing.T) {
	dir := t.TempDir()
	log := filepath.Join(dir, "server.log")
	n := config.Node{Properties: filepath.Join(dir, "server.properties"), Logs: config.Logs{Files: []string{log}}}
	write := func(path, text string, age time.Duration) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := FindCause(t.Context(), remote.NewLocal(), n, false); err == nil {
		t.Error("a missing log is not reported")
	}
	for _, c := range []struct {
		logAge, configAge time.Duration
		running, found    bool
	}{{time.Hour, 2 * time.Hour, false, true}, {time.Hour, 0, false, false}, {time.Hour, 2 * time.Hour, true, false}, {0, time.Hour, true, true}} {
		write(log, exited("10:00:00", portInUse), c.logAge)
		write(n.Properties, "", c.configAge)
		if cause, err := FindCause(t.Context(), remote.NewLocal(), n, c.running); err != nil || (cause != nil) != c.found {
			t.Errorf("%+v: got %+v, %v", c, cause, err)
		}
	}
}
