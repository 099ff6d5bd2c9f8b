package sshtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Kafka starts a fake Kafka process with the properties file on its command line. The process runs
// until the test ends.
func Kafka(t testing.TB, properties string) *exec.Cmd {
	t.Helper()
	dir := t.TempDir()
	shell, err := os.ReadFile("/bin/sh")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "java"), shell, 0o755); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(filepath.Join(dir, "java"), "-c", "read x", "-Xmx1g", "kafka.Kafka", properties)
	if _, err := cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	return cmd
}
