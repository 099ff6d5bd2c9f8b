package lab

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
)

// oldestJava is the Java that Kafka 4 brokers need; 3.x is content with it.
const oldestJava = 17

// FindJava returns the path of a java of version 17 or later, from JAVA_HOME or PATH.
func FindJava(ctx context.Context) (string, error) {
	path, _, err := askJava(ctx)
	return path, err
}

// askJava is FindJava with what that java says of its version.
func askJava(ctx context.Context) (path string, said []byte, err error) {
	java := "java"
	if home := os.Getenv("JAVA_HOME"); home != "" {
		java = filepath.Join(home, "bin", "java")
	}
	path, err = exec.LookPath(java)
	if err != nil {
		return "", nil, fmt.Errorf("Kafka requires Java %d or later, which was not found: set JAVA_HOME, or install it (Debian, Ubuntu: apt-get install openjdk-%d-jre-headless; Red Hat, Fedora: dnf install java-%d-openjdk-headless): %w",
			oldestJava, oldestJava, oldestJava, err)
	}
	said, err = exec.CommandContext(ctx, path, "-version").CombinedOutput()
	if err != nil {
		return "", nil, fmt.Errorf("run %s -version: %w: %s", path, err, bounded(said))
	}
	match := regexp.MustCompile(`version "(\d+)`).FindSubmatch(said)
	if match == nil {
		return "", nil, fmt.Errorf("%s -version printed no version: %s", path, bounded(said))
	}
	if major, err := strconv.Atoi(string(match[1])); err != nil || major < oldestJava {
		return "", nil, fmt.Errorf("%s is Java %s, but the rehearsal needs %d or later", path, match[1], oldestJava)
	}
	return path, said, nil
}
