package main

import (
	"os/exec"
	"strings"
	"testing"
)

func TestPackage_RefusesAVulnerableGo(t *testing.T) {
	for version, vulnerable := range map[string]bool{"go1.26.0": true, "go1.26.9 (Vendor 1.26.9-1)": true, "go1.27rc1": true, "go1.27.2-X:nodwarf5": true,
		"go1.26.10": false, "go1.27.3": false, "go1.27.12": false, "go1.28.0": false} {
		for _, allow := range []string{"", "1"} {
			t.Setenv("ALLOW_VULNERABLE_GO", allow)
			out, err := exec.CommandContext(t.Context(), "sh", "../../deploy/package/go-patched.sh", version).CombinedOutput()
			refused, warned := err != nil, strings.Contains(string(out), "known vulnerabilities")
			if warned != vulnerable || refused != (vulnerable && allow == "") {
				t.Errorf("%s with ALLOW_VULNERABLE_GO=%s: %v: %s", version, allow, err, out)
			}
		}
	}
}
