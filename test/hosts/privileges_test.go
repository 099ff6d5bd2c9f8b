package hosts_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/catalog"
	"migrator/internal/preflight"
	"migrator/internal/preflight/privileges"
)

var documentedACLs = privileges.ACLs("__migrator_canary")

// With exactly the manual's ACLs and sudo rules, a cluster goes from Kafka 2.4 to 4.x, with a revert
// of the upgrade and of the migration. Nothing may be denied, and every privilege must be used.
func TestPrivileges_TheDocumentedOnesSuffice(t *testing.T) {
	requireHosts(t)
	c := startRestrictedCluster(t)
	defer c.auditSudo()
	defer c.auditACLs()

	c.grant(privileges.Used)
	c.expectOnlyMissingACLs()
	c.grant(privileges.Required)
	c.migrator(0, "preflight", "--config", config)

	c.grant(privileges.Optional)
	c.startService()
	c.drive(5*time.Minute, offers(catalog.Protocol))
	c.beginRevertTo("software")
	c.drive(5*time.Minute, offers(catalog.Software))
	c.drive(10*time.Minute, offers("dual-write"))
	c.revertToInitial()
	assertCanaryIntact(t, c.drive(10*time.Minute, offers("finalize")))
	c.drive(10*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
}

func offers(plan string) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == plan }
}

// expectOnlyMissingACLs checks that read-only ACLs let preflight run, and that it names the others.
func (c *restrictedCluster) expectOnlyMissingACLs() {
	c.t.Helper()
	var report preflight.Report
	must(c.t, json.Unmarshal([]byte(c.migrator(3, "preflight", "--config", config, "--json")), &report))
	remedies := ""
	for _, f := range report.Findings {
		if f.Code == "MIG337" {
			remedies = fmt.Sprint(f.Items)
		} else if f.Blocks {
			c.t.Errorf("%s blocks: %s %v", f.Code, f.Evidence, f.Items)
		}
	}
	for _, a := range documentedACLs {
		options := a.Purpose
		if named := strings.Contains(remedies, options); named != (a.Need == privileges.Required) {
			c.t.Errorf("MIG337 names %s: %v", options, named)
		}
	}
}

// auditACLs reads the logs of both authorizers, which spell operations differently.
func (c *restrictedCluster) auditACLs() {
	log := c.onNodes(`cat /var/log/kafka/*/authorizer.log | grep -E 'User:migrator is|is Denied' | sed 's/ with resourceRefCount.*//' | sort | uniq -c`)
	c.t.Log(log)
	for line := range strings.Lines(log) {
		if strings.Contains(line, "is Denied") {
			c.t.Errorf("Kafka has denied a request: %s", line)
		}
	}
	normalize := func(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }
	for _, a := range documentedACLs {
		name := strings.Replace(a.Name, "*", "(orders|billing)", 1)
		allowed := fmt.Sprintf("is Allowed operation = %s from .* = %s:LITERAL:%s ", a.Operation, a.Resource, name)
		if !regexp.MustCompile(normalize(allowed)).MatchString(normalize(log)) {
			c.t.Errorf("no request has used %s on %s %s", a.Operation, a.Resource, a.Name)
		}
	}
}

func (c *restrictedCluster) auditSudo() {
	log := c.onNodes("cut -c16- /var/log/sudo | sort | uniq -c")
	c.t.Log(log)
	if strings.Contains(log, "not allowed") || strings.Contains(log, "password") {
		c.t.Error("sudo has denied a command")
	}
	for rule := range strings.Lines(privileges.Sudoers) {
		if strings.Contains(rule, "reset-failed") {
			continue // only after a crash loop: TestSudo_TheRulesLiftTheStartLimit
		}
		if _, command, ok := strings.Cut(rule, "NOPASSWD: "); ok && !strings.Contains(log, "COMMAND="+command) {
			c.t.Errorf("no step has used the rule %s", rule)
		}
	}
}
