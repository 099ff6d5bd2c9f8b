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

// oldestJava is the minimum Java version for Kafka 4 brokers. Kafka 3.x also supports it.
const oldestJava = 17

// FindJava returns the path of a java of version 17 or later, from JAVA_HOME or PATH.
func FindJava(ctx context.Context) (string, error) {
	path, _, err := askJava(ctx)
	return path, err
}

// askJava is like FindJava, but also returns the output of java -version.
func askJava(ctx context.Context) (path string, output []byte, err error) {
	java := "java"
	if home := os.Getenv("JAVA_HOME"); home != "" {
		java = filepath.Join(home, "bin", "java")
	}
	path, err = exec.LookPath(java)
	if err != nil {
		return "", nil, fmt.Errorf("Kafka requires Java %d or later, which was not found: set JAVA_HOME, or install it (Debian, Ubuntu: apt-get install openjdk-%d-jre-headless; Red Hat, Fedora: dnf install java-%d-openjdk-headless): %w",
			oldestJava, oldestJava, oldestJava, err)
	}
	output, err = exec.CommandContext(ctx, path, "-version").CombinedOutput()
	if err != nil {
		return "", nil, fmt.Errorf("run %s -version: %w: %s", path, err, bounded(output))
	}
	match := regexp.MustCompile(`version "(\d+)`).FindSubmatch(output)
	if match == nil {
		return "", nil, fmt.Errorf("%s -version printed no version: %s", path, bounded(output))
	}
	if major, err := strconv.Atoi(string(match[1])); err != nil || major < oldestJava {
		return "", nil, fmt.Errorf("%s is Java %s, but the rehearsal needs %d or later", path, match[1], oldestJava)
	}
	return path, output, nil
}
