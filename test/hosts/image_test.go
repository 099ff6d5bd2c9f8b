package hosts_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// The Containerfile is built as it is. So that the test needs no registry, its two base
// images are made locally from Debian's packages and this host's Go toolchain.
func TestImage_Serves(t *testing.T) {
	requireHosts(t)
	e := startEngine(t)
	goBase, debianBase := baseImages(t)
	e.build(debianBase, "passwd")
	e.build(goBase, "make,ca-certificates")
	_, _ = e.try("rm", "-f", "toolchain", "migrator") // of a run that was killed
	e.do("create", "--name", "toolchain", goBase, "true")
	e.do("cp", "--follow-link", goCommand(t, "env", "GOROOT"), "toolchain:/usr/local/go")
	goCommand(t, "mod", "download")
	modules := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(goCommand(t, "env", "GOMODCACHE"), "cache", "download"))))
	defer modules.Close()
	e.do("commit", "--change", "ENV PATH=/usr/local/go/bin:/usr/sbin:/usr/bin GOPROXY="+modules.URL, "toolchain", goBase)
	e.do("rm", "toolchain")

	t.Setenv("DOCKER_BUILDKIT", "0") // Debian's engine comes without buildx
	e.do("build", "--network", "host", "-f", "../../Containerfile", "-t", "migrator", "../..")
	t.Cleanup(func() {
		e.do("rm", "-f", "migrator")
		e.do("volume", "rm", "migrator")
		e.do("rmi", "migrator", goBase)
		e.do("image", "prune", "-f")
	})
	var exit *exec.ExitError
	if _, err := e.try("run", "--rm", "--network", "none", "migrator"); !errors.As(err, &exit) || exit.ExitCode() != 2 || !strings.Contains(err.Error(), emptyConfigPosition) {
		t.Errorf("without a configuration: %v", err)
	}

	file := filepath.Join(t.TempDir(), "migrations.yaml")
	if err := os.WriteFile(file, []byte(offlineClusterYAML), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("MIGRATOR_TOKEN", "a-token-for-this-test-only")
	e.do("run", "-d", "--name", "migrator", "--network", "none", "-e", "MIGRATOR_TOKEN",
		"-v", file+":/etc/migrator/migrations.yaml:ro", "-v", "migrator:/var/lib/migrator", "migrator")
	e.until("the service answers", time.Minute, func() bool {
		out, _ := e.try("exec", "migrator", "migrator", "status")
		return strings.Contains(out, "payments")
	})
	if owner := strings.TrimSpace(e.do("exec", "migrator", "stat", "-c", "%u %a", "/var/lib/migrator/journal.db")); owner != "8420 600" {
		t.Errorf("owner and mode of the journal are %q, want 8420 600", owner)
	}
	e.do("stop", "migrator")
	if code := strings.TrimSpace(e.do("inspect", "--type=container", "--format={{.State.ExitCode}}", "migrator")); code != "0" {
		t.Errorf("exit code %s after SIGTERM, want 0", code)
	}
}

// baseImages returns the images in the Containerfile's two FROM lines.
func baseImages(t *testing.T) (build, runtime string) {
	t.Helper()
	text, err := os.ReadFile("../../Containerfile")
	if err != nil {
		t.Fatal(err)
	}
	args := map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^ARG (\w+)=(\S+)`).FindAllStringSubmatch(string(text), -1) {
		args[m[1]] = m[2]
	}
	from := regexp.MustCompile(`(?m)^FROM (\S+)`).FindAllStringSubmatch(string(text), -1)
	if len(from) != 2 {
		t.Fatalf("the Containerfile has %d stages, want 2", len(from))
	}
	value := func(name string) string { return args[name] }
	return os.Expand(from[0][1], value), os.Expand(from[1][1], value)
}

func goCommand(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", args...).Output()
	if err != nil {
		t.Fatalf("go %v: %v", args, err)
	}
	return strings.TrimSpace(string(out))
}
