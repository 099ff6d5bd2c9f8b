package lab_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var labPassword = regexp.MustCompile(`-secret\b`)

// The client properties file that works for Kafka's tools is sufficient for init and
// migrations.yaml.
func TestClientProperties_AreSufficient(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]struct {
		setup func(*testing.T) secured
		tool  func(s secured, bootstrap, zooKeeper string) []string
	}{
		"SCRAM over TLS": {scramBetweenBrokers, func(s secured, bootstrap, _ string) []string {
			return []string{"kafka.admin.ConfigCommand", "--bootstrap-server", bootstrap, "--command-config", s.client, "--describe", "--entity-type", "topics"}
		}},
		"ZooKeeper with TLS": {zooKeeperLocked, func(s secured, _, zooKeeper string) []string {
			return []string{"kafka.admin.ConfigCommand", "--zookeeper", zooKeeper, "--zk-tls-config-file", s.client, "--describe", "--entity-type", "users"}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := kind.setup(t)
			c, _ := s.cluster(t)
			argv := kind.tool(s, c.Bootstrap()[0], c.ZooKeeperConnect())
			if out, err := c.Tool(t.Context(), "1", argv[0], argv[1:]...); err != nil {
				t.Fatalf("the Kafka tool failed: %v\n%s", err, out)
			}
			config := filepath.Join(t.TempDir(), "migrations.yaml")
			exit, stdout, errs := runMigrator(t.Context(), t, "init", "--zookeeper", c.ZooKeeperConnect(),
				"--command-config", s.client, "--out", config)
			output := stdout + errs + read(t, config)
			if exit != 0 || !strings.Contains(output, "      client_properties: ") || labPassword.MatchString(output) {
				t.Errorf("init exits %d:\n%s", exit, output)
			}
			s.yaml.Name = "payments"
			if blocks, _, output := preflight(t.Context(), t, writeFile(t, c.MigrationsYAML(s.yaml))); len(blocks) > 0 {
				t.Errorf("preflight reports blocking findings with the client properties file:\n%s", output)
			}
			if s.yaml.ControllerProtocol == "SASL_SSL" {
				s.yaml.CanaryTopic = "without-acls"
				checkMistypedAdminPassword(t, writeFile(t, c.MigrationsYAML(s.yaml)), s.client)
				s.yaml.Kafka = nil
				s.yaml.Quorum = append(s.yaml.Quorum, fmt.Sprintf("tls: {ca: %q}", filepath.Join(filepath.Dir(s.client), "ca.pem")))
				checkMissingLoginFinding(t, writeFile(t, c.MigrationsYAML(s.yaml)))
			}
		})
	}
}

func checkMistypedAdminPassword(t *testing.T, config, client string) {
	t.Helper()
	mistyped := filepath.Join(t.TempDir(), "admin.properties")
	write(t, mistyped, strings.ReplaceAll(read(t, client), password("migrator"), "mistyped"))
	exit, out, errs := runMigrator(t.Context(), t, "grant", "--config", config, "--command-config", mistyped, "--yes")
	if exit != 3 {
		t.Errorf("with a mistyped password, grant exits %d:\n%s%s", exit, out, errs)
	}
}

func checkMissingLoginFinding(t *testing.T, config string) {
	t.Helper()
	exit, found := blockingFindings(t, config)
	if exit != 3 || len(found) != 1 || found[0].Code != "MIG210" || !mentionsAll(found[0].ToDo, "SASL_SSL", "PLAINTEXT") {
		t.Errorf("without credentials, preflight exits %d and does not report exactly that cause: %+v", exit, found)
	}
}
