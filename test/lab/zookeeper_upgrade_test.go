package lab_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"migrator/internal/config"
	"migrator/internal/rehearse/lab"
	"migrator/test/docgen"
)

const (
	oldZooKeeper = "3.4.14"
	newZooKeeper = "3.8.4"
	trustEmpty   = "snapshot.trust.empty"
)

// The test follows the ZooKeeper upgrade in docs/journey.md, including its rollback.
func TestZooKeeperUpgrade_From34AsTheManualDescribes(t *testing.T) {
	nightly(t)
	t.Parallel()
	y := withKafka4Upgrade(t, quick(), config.Documented)
	y.Software = y.Software[:1]
	added := zooCfgLinesOfManual(t)
	e := startOldEnsemble(t)
	ctx, cancel := within(t.Context(), 2*time.Minute)
	defer cancel()
	e.start(ctx, "1")
	file := writeFile(t, e.c.MigrationsYAML(y))
	records := newAckedRecords(e.c)
	topics := 0
	serves := func() { // a new topic needs ZooKeeper
		topics++
		records.create(ctx, t, fmt.Sprint("orders-", topics), 1)
	}
	serves()
	if blocks, _, said := preflight(ctx, t, file); !slices.Equal(blocks, []string{"MIG446"}) {
		t.Fatalf("on ZooKeeper 3.4, preflight blocks with %v, want MIG446\n%s", blocks, said)
	}
	if exit, out, errs := runMigrator(ctx, t, "backup", "payments", "--config", file, "--out", filepath.Join(t.TempDir(), "payments.znodes")); exit != 0 {
		t.Fatalf("backup exited %d: %s%s", exit, out, errs)
	}

	roll := func(version string, lines []string, whileStopped func(name string)) {
		for _, name := range e.followersFirst(ctx) {
			before := e.znodes(name)
			e.must(e.c.Stop(ctx, name))
			whileStopped(name)
			e.install(name, version, lines)
			e.start(ctx, name)
			e.followersFirst(ctx)
			if got := e.srvr(name, "Zookeeper version"); !strings.HasPrefix(got, version) {
				t.Fatalf("%s runs %s, want %s", name, got, version)
			}
			if after := e.znodes(name); !maps.Equal(before, after) {
				t.Fatalf("the znodes of %s changed from\n%v\nto\n%v", name, before, after)
			}
			serves()
		}
	}
	permanent := withoutConfig(added, trustEmpty)
	refused := 0
	roll(newZooKeeper, added, func(name string) {
		if len(e.snapshots(name)) > 0 {
			return
		}
		refused++
		e.failsToStart(ctx, name, permanent, "No snapshot found, but there are log entries")
	})
	t.Logf("%d servers had no snapshot", refused)
	if refused == 0 {
		t.Errorf("every server had a snapshot, so %s was not tested", trustEmpty)
	}
	roll(newZooKeeper, permanent, func(name string) {
		if len(e.snapshots(name)) == 0 {
			t.Fatalf("%s has no snapshot after the upgrade", name)
		}
		if name == e.c.ZooKeeperNames()[0] {
			e.servesWithATakenAdminPort(ctx, name, permanent)
		}
	})
	if blocks, _, said := preflight(ctx, t, file); len(blocks) > 0 || lineMentions(said, "MIG403", "unknown") {
		t.Errorf("after the upgrade, preflight blocks with %v or cannot list the clients\n%s", blocks, said)
	}
	for _, name := range e.c.ZooKeeperNames() {
		if answer := e.ask(name, "ruok"); answer == "imok" {
			t.Errorf("%s answers a command that is not in the whitelist", name)
		}
	}
	records.verify(ctx, t)

	roll(oldZooKeeper, nil, func(string) {})
	records.verify(ctx, t)
}

func zooCfgLinesOfManual(t *testing.T) []string {
	t.Helper()
	block, err := docgen.ReadBlock("../..", "docs/journey.md", "properties", "")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(block)
}

func withoutConfig(lines []string, keys ...string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		key, _, _ := strings.Cut(line, "=")
		return slices.Contains(keys, key)
	})
}

// ensemble is three ZooKeeper servers whose version a test selects.
type ensemble struct {
	t      *testing.T
	c      *lab.Cluster
	homes  map[string]string   // by version
	zooCfg map[string][]string // by server, as on 3.4
}

func startOldEnsemble(t *testing.T) *ensemble {
	t.Helper()
	e := &ensemble{t: t, homes: map[string]string{}, zooCfg: map[string][]string{}}
	for _, version := range []string{oldZooKeeper, newZooKeeper} {
		home, err := filepath.Abs("../../.lab/zookeeper-" + version)
		e.must(err)
		if out, err := exec.CommandContext(t.Context(), "sh", "zookeeper.sh", version, home).CombinedOutput(); err != nil {
			t.Fatalf("install ZooKeeper %s: %v\n%s", version, err, out)
		}
		e.homes[version] = home
	}
	e.c = startCluster(t, lab.Options{Version: "2.4.1", Java: string(linkJava(t, "8")), Brokers: 1, ZooKeeperServers: 3, Bare: true})
	for _, name := range e.c.ZooKeeperNames() {
		text, err := os.ReadFile(e.path(name, "zoo.cfg"))
		e.must(err)
		e.zooCfg[name] = withoutConfig(strings.Split(string(text), "\n"), "admin.enableServer", "4lw.commands.whitelist")
		e.install(name, oldZooKeeper, nil)
		e.must(e.c.Start(t.Context(), name))
	}
	for _, name := range e.c.ZooKeeperNames() {
		e.must(e.c.Ready(t.Context(), name))
	}
	return e
}

func (e *ensemble) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e *ensemble) path(name, file string) string {
	return filepath.Join(e.c.Dir(), "nodes", name, file)
}

func (e *ensemble) address(name string) string {
	return strings.Split(e.c.ZooKeeperConnect(), ",")[slices.Index(e.c.ZooKeeperNames(), name)]
}

func (e *ensemble) install(name, version string, lines []string) {
	e.t.Helper()
	e.must(os.Remove(e.path(name, "kafka")))
	e.must(os.Symlink(e.homes[version], e.path(name, "kafka")))
	write(e.t, e.path(name, "zoo.cfg"), strings.Join(slices.Concat(e.zooCfg[name], lines), "\n")+"\n")
}

func (e *ensemble) start(ctx context.Context, name string) {
	e.t.Helper()
	e.must(e.c.Start(ctx, name))
	e.must(e.c.Ready(ctx, name))
}

func (e *ensemble) snapshots(name string) []string {
	files, err := filepath.Glob(e.path(name, "data/version-2/snapshot.*"))
	e.must(err)
	return files
}

// failsToStart expects the new version to exit with ZooKeeper's message.
func (e *ensemble) failsToStart(ctx context.Context, name string, lines []string, message string) {
	e.t.Helper()
	e.install(name, newZooKeeper, lines)
	e.must(e.c.Start(ctx, name))
	poll(ctx, e.t, name+" exits", func() bool {
		runs, err := e.c.Running(ctx, name)
		return err == nil && !runs
	})
	e.logged(name, message)
}

func (e *ensemble) logged(name, message string) {
	e.t.Helper()
	log, err := os.ReadFile(e.path(name, "logs/server.log"))
	e.must(err)
	if !strings.Contains(string(log), message) {
		e.t.Fatalf("the log of %s lacks %q", name, message)
	}
}

// The test uses a port of its own in place of the default, 8080.
func (e *ensemble) servesWithATakenAdminPort(ctx context.Context, name string, lines []string) {
	e.t.Helper()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	e.must(err)
	defer taken.Close()
	lines = append(withoutConfig(lines, "admin.enableServer"), "admin.serverAddress=127.0.0.1", fmt.Sprint("admin.serverPort=", taken.Addr().(*net.TCPAddr).Port))
	e.install(name, newZooKeeper, lines)
	e.start(ctx, name)
	e.logged(name, "Problem starting AdminServer")
	e.must(e.c.Stop(ctx, name))
}

// ask returns nothing while the server does not answer.
func (e *ensemble) ask(name, command string) string {
	conn, err := net.DialTimeout("tcp", e.address(name), 5*time.Second)
	if err != nil {
		return ""
	}
	defer conn.Close()
	e.must(conn.SetDeadline(time.Now().Add(5 * time.Second)))
	if _, err := io.WriteString(conn, command); err != nil {
		return ""
	}
	answer, _ := io.ReadAll(conn) // callers poll
	return string(answer)
}

func (e *ensemble) srvr(name, field string) string {
	_, rest, _ := strings.Cut(e.ask(name, "srvr"), field+": ")
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// followersFirst waits for one leader and two followers.
func (e *ensemble) followersFirst(ctx context.Context) (order []string) {
	e.t.Helper()
	poll(ctx, e.t, "the ensemble is complete", func() bool {
		modes := map[string][]string{}
		for _, name := range e.c.ZooKeeperNames() {
			mode := e.srvr(name, "Mode")
			modes[mode] = append(modes[mode], name)
		}
		order = slices.Concat(modes["follower"], modes["leader"])
		return len(modes["follower"]) == 2 && len(modes["leader"]) == 1
	})
	return order
}

// znodes are as one server has them. The owner of an ephemeral znode shows that the broker kept its session.
func (e *ensemble) znodes(name string) map[string]string {
	e.t.Helper()
	conn, _, err := zk.Connect([]string{e.address(name)}, 10*time.Second, zk.WithLogInfo(false))
	e.must(err)
	defer conn.Close()
	_, err = conn.Sync("/")
	e.must(err)
	tree := map[string]string{}
	var walk func(string)
	walk = func(parent string) {
		children, _, err := conn.Children(parent)
		e.must(err)
		for _, child := range children {
			if child = path.Join(parent, child); child == "/zookeeper" { // 3.5 adds /zookeeper/config
				continue
			}
			data, stat, err := conn.Get(child)
			e.must(err)
			acl, _, err := conn.GetACL(child)
			e.must(err)
			tree[child] = fmt.Sprintf("%q version %d zxid %d owner %d ACL %v", data, stat.Version, stat.Mzxid, stat.EphemeralOwner, acl)
			walk(child)
		}
	}
	walk("/")
	return tree
}
