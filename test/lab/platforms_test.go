package lab_test

import (
	"debug/macho"
	"os"
	"path/filepath"
	"testing"
	"time"

	"migrator/internal/rehearse/lab"
	"migrator/test/testcmd"
)

// Only the service is emulated. Kafka and the client commands are native.
func TestPlatform_Arm64PackageMigratesUnderEmulation(t *testing.T) {
	nightly(t)
	out := t.TempDir()
	testcmd.Run(t, "make", "-C", "../..", "package", "ALLOW_VULNERABLE_GO=1", "OUT="+out, "ARCHS=arm64")
	testcmd.Run(t, "sh", "-c", `dpkg-deb --extract "$0"/package/*_arm64.deb "$0"/root`, out)
	emulated := filepath.Join(out, "emulated")
	if err := os.WriteFile(emulated, []byte("#!/bin/sh\n"+`exec qemu-aarch64 "${0%/*}/root/usr/bin/migrator" "$@"`), 0o700); err != nil {
		t.Fatal(err)
	}
	c := startCluster(t, lab.Options{})
	op := servedBy(t, emulated, c, "payments", c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "1s", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"}))
	op.drive(20*time.Minute, finished)
	assertCanaryIntact(t, op.status())
}

func TestPlatform_MacOSBinariesBuild(t *testing.T) {
	nightly(t)
	out := t.TempDir()
	testcmd.Run(t, "make", "-C", "../..", "macos", "OUT="+out, "ARCHS=amd64 arm64")
	for arch, cpu := range map[string]macho.Cpu{"amd64": macho.CpuAmd64, "arm64": macho.CpuArm64} {
		binary, err := macho.Open(filepath.Join(out, "darwin-"+arch, "migrator"))
		if err != nil {
			t.Fatal(err)
		}
		if err := binary.Close(); err != nil || binary.Cpu != cpu {
			t.Errorf("%s is for %s: %v", arch, binary.Cpu, err)
		}
	}
}
