// Package install_test tests `make package` and `make install`. It installs the deb into a
// temporary root, and the binary under a temporary prefix.
package install_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"migrator/test/testcmd"
)

// requireTools skips the test if a tool is missing, and in short mode, which leaves the test to the
// install suite.
func requireTools(t *testing.T, tools ...string) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs packaging tools; runs in the install suite")
	}
	for _, tool := range tools {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("needs %s, which is available on Debian-based systems", tool)
		}
	}
}

// buildPackages builds the packages for the host's architecture and returns their directory.
func buildPackages(t *testing.T) string {
	t.Helper()
	out := t.TempDir()
	testcmd.Run(t, "make", "-C", "../..", "package", "ALLOW_VULNERABLE_GO=1", "OUT="+out, "ARCHS="+runtime.GOARCH)
	return filepath.Join(out, "package")
}

func globOne(t *testing.T, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(pattern)
	if err != nil || len(found) != 1 {
		t.Fatalf("%s: %v, %v, want one", pattern, found, err)
	}
	return found[0]
}

func TestPackages(t *testing.T) {
	requireTools(t)
	dir := buildPackages(t)
	t.Run("deb lifecycle", func(t *testing.T) { testDebLifecycle(t, globOne(t, dir+"/*.deb")) })
	t.Run("reproducible build", func(t *testing.T) {
		first, second := readChecksums(t, dir), readChecksums(t, buildPackages(t))
		if first != second {
			t.Errorf("checksums differ; first build:\n%ssecond build:\n%s", first, second)
		}
		for _, kind := range []string{".deb\n", ".rpm\n", ".tar.gz\n", ".cdx.json\n"} {
			if !strings.Contains(first, kind) {
				t.Errorf("no %s in\n%s", strings.TrimSpace(kind), first)
			}
		}
	})
}

func readChecksums(t *testing.T, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "SHA256SUMS"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// testDebLifecycle verifies that an upgrade and a removal preserve user data, and that a purge
// lists the files that it deletes.
func testDebLifecycle(t *testing.T, deb string) {
	t.Helper()
	requireTools(t, "dpkg", "useradd")
	if os.Geteuid() != 0 {
		t.Skip("installing a package requires root")
	}
	root := newRootFS(t)
	dpkg := func(args ...string) string {
		return testcmd.Run(t, "dpkg", append([]string{"--root=" + root, "--force-script-chrootless", "--force-depends"}, args...)...)
	}
	if out := dpkg("--install", deb); !strings.Contains(out, "migrator init --zookeeper") {
		t.Errorf("the installation does not print the next step:\n%s", out)
	}
	for path, want := range map[string]fs.FileMode{
		"usr/bin/migrator": 0o755, "etc/migrator/migrations.yaml": 0o644, "etc/migrator/environment": 0o600, "var/lib/migrator": 0o700 | fs.ModeDir,
		"usr/share/man/man1/migrator-serve.1.gz": 0o644, "usr/share/doc/migrator/LICENCES": 0o644, "usr/lib/systemd/system/migrator.service": 0o644,
	} {
		if info, err := os.Stat(filepath.Join(root, path)); err != nil || info.Mode() != want {
			t.Errorf("%s: %v, %v, want %v", path, info, err, want)
		}
	}
	if conffiles, _ := filepath.Glob(filepath.Join(root, "var/lib/dpkg/info/*.conffiles")); len(conffiles) > 0 {
		if text, err := os.ReadFile(conffiles[0]); err != nil || strings.TrimSpace(string(text)) != "" {
			t.Errorf("an upgrade could prompt for these conffiles: %s %v", text, err)
		}
	}
	userConfig := filepath.Join(root, "etc/migrator/migrations.yaml")
	journal := filepath.Join(root, "var/lib/migrator/journal.db")
	write(t, userConfig, "migrations: [] # mine\n")
	write(t, journal, "history")
	dpkg("--install", deb)
	dpkg("--remove", "migrator")
	for path, want := range map[string]string{userConfig: "migrations: [] # mine\n", journal: "history"} {
		if text, err := os.ReadFile(path); err != nil || string(text) != want {
			t.Errorf("after an upgrade and a removal, %s contains %q, %v", path, text, err)
		}
	}
	if out := dpkg("--purge", "migrator"); !strings.Contains(out, " /var/lib/migrator") || !strings.Contains(out, " /etc/migrator/migrations.yaml") {
		t.Errorf("the purge does not list the files that it deletes:\n%s", out)
	}
	for _, path := range []string{userConfig, journal} {
		if _, err := os.Stat(path); err == nil {
			t.Errorf("%s still exists after the purge", path)
		}
	}
}

// newRootFS creates the minimal root file system that dpkg and useradd require.
func newRootFS(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for _, dir := range []string{"etc", "var/lib/dpkg/info", "var/lib/dpkg/updates"} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for path, text := range map[string]string{"var/lib/dpkg/status": "", "etc/passwd": "root:x:0:0:root:/root:/bin/sh\n", "etc/group": "root:x:0:\n", "etc/shadow": "", "etc/gshadow": ""} {
		write(t, filepath.Join(root, path), text)
	}
	return root
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

var link = regexp.MustCompile(`\]\(([^)#:]+)[)#]`)

// The installed binary runs from any directory, systemd accepts its unit, and the manual's links
// resolve to installed files.
func TestInstall_IsSelfContained(t *testing.T) {
	requireTools(t)
	prefix := t.TempDir()
	testcmd.Run(t, "make", "-C", "../..", "install", "OUT="+t.TempDir(), "PREFIX="+prefix)
	program, manual := filepath.Join(prefix, "bin/migrator"), filepath.Join(prefix, "share/doc/migrator")
	t.Chdir("/")
	testcmd.Run(t, program, "validate", "--config", filepath.Join(manual, "migrations.yaml"))
	links := 0
	err := filepath.WalkDir(manual, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" {
			return err
		}
		text, err := os.ReadFile(path)
		for _, found := range link.FindAllStringSubmatch(string(text), -1) {
			links++
			if _, err := os.Stat(filepath.Join(filepath.Dir(path), found[1])); err != nil {
				t.Errorf("%s: broken link in the installed manual: %v", path, err)
			}
		}
		return err
	})
	if err != nil || links == 0 {
		t.Errorf("%d links in the manual, %v", links, err)
	}
	t.Run("unit", func(t *testing.T) {
		requireTools(t, "systemd-analyze")
		text, err := os.ReadFile(filepath.Join(manual, "deploy/package/migrator.service"))
		if err != nil {
			t.Fatal(err)
		}
		unit := filepath.Join(t.TempDir(), "migrator.service")
		write(t, unit, strings.ReplaceAll(string(text), "/usr/bin/migrator", program))
		if out := testcmd.Run(t, "systemd-analyze", "verify", "--man=no", unit); out != "" {
			t.Errorf("systemd-analyze reports problems in the unit:\n%s", out)
		}
	})
}
