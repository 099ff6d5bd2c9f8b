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
	"slices"
	"strconv"
	"strings"
)

// classesFile names the archive of classes that this build of Java can use.
func classesFile(javaVersion []byte) string {
	sum := sha256.Sum256(javaVersion)
	return "classes-" + hex.EncodeToString(sum[:6]) + ".jsa"
}

// ShareClasses makes the archive of Kafka's loaded classes (Java's class data
// sharing) beside the jars of o.Version, unless it is there: processes of a lab
// then start with half the work. It takes about half a minute, in which a small
// cluster goes into migration mode and tells which classes that takes.
func ShareClasses(ctx context.Context, o Options) error {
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
	aside, err := os.MkdirTemp(jars.Home, "classes-")
	if err != nil {
		return fmt.Errorf("share Kafka's classes: %w", err)
	}
	err = learnClasses(ctx, o, aside)
	if err == nil {
		err = dumpClasses(ctx, java, jars, aside)
	}
	if err == nil {
		err = os.Rename(filepath.Join(aside, "archive"), archive)
	}
	if err := errors.Join(err, os.RemoveAll(aside)); err != nil {
		return fmt.Errorf("share Kafka's classes: %w", err)
	}
	return nil
}

// isUsable asks Java, which silently ignores an archive whose jars have moved.
func isUsable(ctx context.Context, java string, jars Jars, archive string) bool {
	return isFile(archive) && exec.CommandContext(ctx, java, "-Xshare:on", "-XX:+UseSerialGC", "-XX:SharedArchiveFile="+archive,
		"-cp", filepath.Join(jars.Home, "libs", "*"), "-version").Run() == nil
}

// learnClasses lets ZooKeeper, a broker, a controller and the storage tool each
// leave a list of the classes that they load in dir.
func learnClasses(ctx context.Context, o Options, dir string) (err error) {
	listing := []string{"-XX:DumpLoadedClassList=" + filepath.Join(dir, "%p.list")}
	c, err := Start(ctx, Options{Version: o.Version, Binary: o.Binary, Brokers: 1, Controllers: 1,
		JVM: listing, ZooKeeper: &ZooKeeperOptions{JVM: listing}, BeforeBrokers: beginsMigrating})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	for _, m := range slices.Backward(c.members) { // a process that is killed leaves half a list
		if err := c.Stop(ctx, m.Name); err != nil {
			return err
		}
	}
	return nil
}

// beginsMigrating starts a controller with the migration flag and gives the
// broker to be its settings. They have no cluster id in common and will not come
// together, but load what it takes.
func beginsMigrating(ctx context.Context, c *Cluster) error {
	broker, controller, at := c.PropertiesPath(c.BrokerIDs()[0]), c.ControllerIDs()[0], c.ControllerAddresses()[0]
	both := fmt.Sprintf("zookeeper.metadata.migration.enable=true\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters=%d@%s\n", controller, at)
	own := fmt.Sprintf("process.roles=controller\nnode.id=%d\nlisteners=CONTROLLER://%s\nlog.dirs=%s\nzookeeper.connect=%s\n",
		controller, at, c.DataDir(controller), c.ZooKeeperConnect())
	original, err := os.ReadFile(broker)
	if err != nil {
		return err
	}
	migrating := string(original) + both + "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\n"
	if err := errors.Join(os.WriteFile(broker, []byte(migrating), 0o600), os.WriteFile(c.PropertiesPath(controller), []byte(own+both), 0o600)); err != nil {
		return err
	}
	if _, _, err := Control(ctx, c.dir, verbFormat, strconv.Itoa(int(controller)), "--cluster-id=AAAAAAAAAAAAAAAAAAAAAA", "--config", c.PropertiesPath(controller)); err != nil {
		return err
	}
	return c.startAll(ctx, controllerKind)
}

// dumpClasses makes dir's file archive out of the lists there.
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
	said, err := exec.CommandContext(ctx, java, "-Xshare:dump", "-XX:+UseSerialGC", "-XX:SharedClassListFile="+all,
		"-XX:SharedArchiveFile="+filepath.Join(dir, "archive"), "-cp", filepath.Join(home, "libs", "*")).CombinedOutput()
	if err != nil {
		return fmt.Errorf("java -Xshare:dump: %w: %s", err, bounded(said))
	}
	return nil
}

// mergeLists writes each line of the lists once, in the order they first came.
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
