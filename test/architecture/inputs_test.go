package architecture

import (
	"slices"
	"strings"
	"testing"
)

func TestInputs_AreReadWithinALimit(t *testing.T) {
	// These read only what migrator, its lab or the kernel has written.
	exempt := []string{"datadir/", "recovery/recoveryrun/seen.go",
		"server/httpapi/sessionstore.go", "server/notify/file.go", "rehearse/lab/", "rehearse/detour.go",
		"remote/java", "remote/process_local.go", "remote/sshtest/", "remote/connect/kdctest/"}
	for _, f := range sources(t) {
		if under(f.pkg, "test") || slices.ContainsFunc(exempt, func(prefix string) bool { return strings.HasPrefix(f.at, "internal/"+prefix) }) {
			continue
		}
		for _, n := range f.uses("os") {
			if n.Name == "ReadFile" {
				t.Errorf("%s:%d reads a file of any size: use internal/base/limit", f.at, f.line(n))
			}
		}
	}
}

func TestNodeText_IsAlsoRedactedByValue(t *testing.T) {
	for _, f := range sources(t) {
		for _, n := range f.uses(module + "internal/configgen") {
			if n.Name == "RedactText" && slices.Contains([]string{"internal/remote/noderead", "internal/remote/startcheck", "internal/preflight/survey"}, f.pkg) {
				t.Errorf("%s:%d redacts only by pattern: use secrets.Redact", f.at, f.line(n))
			}
		}
	}
}
