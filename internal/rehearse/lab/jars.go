package lab

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"

	"migrator/internal/base/cmdline"
)

// DefaultVersion is the Kafka version of a cluster that asks for none.
const DefaultVersion = "3.9.2"

// jarsEnv names a folder that holds kafka-VERSION folders.
const jarsEnv = "MIGRATOR_LAB_JARS"

// jarsScript is the script behind `make jars`, carried along so that a binary
// without its source tree can get the jars too.
//
//go:embed jars.sh
var jarsScript []byte

// ErrNoJars says that the jars of a Kafka version are not on this machine.
var ErrNoJars = errors.New("the JARs are missing")

// Jars is the software of one Kafka version on this machine.
type Jars struct {
	Version string
	Home    string // folder whose libs holds every jar
}

func jarsHome(root, version string) string { return filepath.Join(root, "kafka-"+version) }

// FindJars looks for the jars of a Kafka version ("" = DefaultVersion): in the
// folder that MIGRATOR_LAB_JARS names, else in .lab of the checkout that the
// working directory is in, else in the user's cache. The error is ErrNoJars when
// there are none.
func FindJars(version string) (Jars, error) {
	version = cmp.Or(version, DefaultVersion)
	root, err := jarsRoot()
	if err != nil {
		return Jars{}, err
	}
	home := jarsHome(root, version)
	if _, err := os.Stat(filepath.Join(home, "complete")); err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			return Jars{}, fmt.Errorf("locate the JARs of Kafka %s: %w", version, err)
		}
		return Jars{}, fmt.Errorf("Kafka %s in %s: %w; %s downloads them", version, home, ErrNoJars, cmdline.New("migrator rehearse --kafka %v", version).Code())
	}
	return Jars{Version: version, Home: home}, nil
}

// EnsureJars finds the jars of a Kafka version and gets them through Maven
// when they are absent, which needs a network; progress goes to stderr.
func EnsureJars(ctx context.Context, version string, stderr io.Writer) (Jars, error) {
	found, err := FindJars(version)
	if !errors.Is(err, ErrNoJars) {
		return found, err
	}
	version = cmp.Or(version, DefaultVersion)
	root, err := jarsRoot()
	if err != nil {
		return Jars{}, err
	}
	if err := runJarsScript(ctx, version, jarsHome(root, version), stderr); err != nil {
		return Jars{}, fmt.Errorf("the JARs of Kafka %s could not be downloaded; see the output above (%w)", version, err)
	}
	return FindJars(version)
}

func runJarsScript(ctx context.Context, version, home string, stderr io.Writer) error {
	cmd := exec.CommandContext(ctx, "sh", "-c", string(jarsScript), "jars.sh", version, home)
	cmd.Stdout, cmd.Stderr = stderr, stderr
	return cmd.Run()
}

// jarsRoot is the folder that holds, or will hold, the kafka-VERSION folders.
func jarsRoot() (string, error) {
	if root := os.Getenv(jarsEnv); root != "" {
		return filepath.Abs(root)
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("locate .lab: %w", err)
	}
	for ; ; dir = filepath.Dir(dir) {
		if isCheckout(dir) {
			return filepath.Join(dir, ".lab"), nil
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}
	cache, err := cacheDir()
	if err != nil {
		return "", fmt.Errorf("no directory for Kafka's JARs: set %s: %w", jarsEnv, err)
	}
	return filepath.Join(cache, "migrator", "lab"), nil
}

// isCheckout says whether migrator's own sources lie there, not another Go program's.
func isCheckout(dir string) bool {
	mod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && strings.HasPrefix(string(mod), "module migrator\n")
}

// cacheDir is the user's cache, also where nothing names the home folder, as for
// services and cron.
func cacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	if err == nil {
		return dir, nil
	}
	me, failed := user.Current()
	if failed != nil || me.HomeDir == "" {
		return "", err
	}
	return filepath.Join(me.HomeDir, ".cache"), nil
}

// bounded cuts what a process said for use in an error.
func bounded(text []byte) string {
	const limit = 2000
	if len(text) > limit {
		text = text[len(text)-limit:]
	}
	return string(text)
}
