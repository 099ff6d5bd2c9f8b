package lab

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// classesFile returns the name of the class data sharing archive for a Java build.
func classesFile(javaVersion []byte) string {
	sum := sha256.Sum256(javaVersion)
	return "classes-" + hex.EncodeToString(sum[:6]) + ".jsa"
}

// ShareClasses stores a class data sharing archive beside the JARs of o.Version, unless a
// usable one exists. Nodes then start with about half the CPU time. The archive has the
// classes that small clusters of that version load while they serve the workload.
func ShareClasses(ctx context.Context, o Options, workload Workload) error {
	jars, err := FindJars(o.Version)
	if err != nil {
		return fmt.Errorf("share Kafka's classes: %w", err)
	}
	java, version, err := askJava(ctx)
	if err != nil {
		return fmt.Errorf("share Kafka's classes: %w", err)
	}
	archive := filepath.Join(jars.Home, classesFile(version))
	if isUsable(ctx, java, jars, archive) {
		return nil
	}
	tmpDir, err := os.MkdirTemp(jars.Home, "classes-")
	if err != nil {
		return fmt.Errorf("share Kafka's classes: %w", err)
	}
	err = listClasses(ctx, Options{Version: jars.Version, Binary: o.Binary}, workload, tmpDir)
	if err == nil {
		err = dumpClasses(ctx, java, jars, tmpDir)
	}
	if err == nil {
		err = os.Rename(filepath.Join(tmpDir, "archive"), archive)
	}
	if err := errors.Join(err, os.RemoveAll(tmpDir)); err != nil {
		return fmt.Errorf("share Kafka's classes: %w", err)
	}
	return nil
}

// isUsable tests the archive with -Xshare:on. By default, Java silently ignores an archive whose
// JARs have moved.
func isUsable(ctx context.Context, java string, jars Jars, archive string) bool {
	return isFile(archive) && exec.CommandContext(ctx, java, "-Xshare:on", "-XX:+UseSerialGC", "-XX:SharedArchiveFile="+archive,
		"-cp", filepath.Join(jars.Home, "libs", "*"), "-version").Run() == nil
}

// dumpClasses builds dir/archive from the class lists in dir.
func dumpClasses(ctx context.Context, java string, jars Jars, dir string) error {
	lists, err := filepath.Glob(filepath.Join(dir, "*.list"))
	if err != nil {
		return err
	}
	all := filepath.Join(dir, "all")
	if err := mergeLists(lists, all); err != nil {
		return err
	}
	home, err := filepath.EvalSymlinks(jars.Home) // the archive records this path
	if err != nil {
		return err
	}
	output, err := exec.CommandContext(ctx, java, "-Xshare:dump", "-XX:+UseSerialGC", "-XX:SharedClassListFile="+all,
		"-XX:SharedArchiveFile="+filepath.Join(dir, "archive"), "-cp", filepath.Join(home, "libs", "*")).CombinedOutput()
	if err != nil {
		return fmt.Errorf("java -Xshare:dump: %w: %s", err, bounded(output))
	}
	return nil
}

// mergeLists concatenates the lists and keeps only the first occurrence of each line.
func mergeLists(lists []string, to string) error {
	seen := map[string]bool{}
	var merged strings.Builder
	for _, path := range lists {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		lines := bufio.NewScanner(file)
		for lines.Scan() {
			if line := lines.Text(); !seen[line] {
				seen[line] = true
				merged.WriteString(line + "\n")
			}
		}
		if err := errors.Join(lines.Err(), file.Close()); err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
	}
	return os.WriteFile(to, []byte(merged.String()), 0o600)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
