package survey

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/findings"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/remote"
)

func TestWhatIsOddInALogFolder(t *testing.T) {
	dir := t.TempDir()
	for path, content := range map[string]string{
		"orders-3/partition.metadata":         "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAA\n",
		"a-b-10/partition.metadata":           "version: 0\ntopic_id: x1\n",
		"bare-0/00000000000000000000.log":     "",
		"orders-4.0f1c-stray/x":               "",
		"orders-5.0f1c-delete/x":              "",
		"orders-6.0f1c-future/x":              "",
		"__cluster_metadata-0/x":              "",
		"meta.properties":                     "version=0\n",
		"with blank-1/partition.metadata":     "version: 0\ntopic_id: x2\n",
		"recovery-point-offset-checkpoint":    "",
		"bare-0/deeper-1/partition.metadata2": "",
	} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, path)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, path), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l := looker{machine: remote.NewLocal()}
	f, err := l.folder(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(f.Odd)
	if got := strings.Join(f.Odd, " "); got != "__cluster_metadata-0 orders-4.0f1c-stray orders-5.0f1c-delete" {
		t.Errorf("odd: %s", got)
	}
	if got := strings.Join(f.Bare, " "); got != "bare-0" {
		t.Errorf("without partition.metadata: %s", got)
	}
	if got := fmt.Sprint(f.TopicIDs); got != "map[a-b-10:x1 orders-3:AAAAAAAAAAAAAAAAAAAAAA with blank-1:x2]" {
		t.Errorf("ids %s", got)
	}
	if _, err := l.folder(t.Context(), filepath.Join(dir, "absent")); err == nil {
		t.Error("a folder that is not there was looked through")
	}
}

func TestWhatACommandLineSays(t *testing.T) {
	p := commandLine([]string{"java", "-Dzookeeper.ssl.keyStore.password=hunter2", "-Xmx1G", "-Xms1G", "kafka.Kafka", "/etc/kafka/server.properties", "--override", "broker.id=3", "--override=ssl.key.password=hunter2"})
	if p.HeapBytes == nil || *p.HeapBytes != 1<<30 || fmt.Sprint(p.Overrides) != "[broker.id ssl.key.password]" || fmt.Sprint(p.Options) != "[zookeeper.ssl.keyStore.password]" {
		t.Errorf("heap %v, overrides %v, options %v", p.HeapBytes, p.Overrides, p.Options)
	}
	if got := kafkaVariables(map[string]string{"PATH": "/bin", "KAFKA_CFG_NODE_ID": "1", "KAFKA_ZOOKEEPER_CONNECT": "zk"}); fmt.Sprint(got) != "[KAFKA_CFG_NODE_ID KAFKA_ZOOKEEPER_CONNECT]" {
		t.Errorf("variables %v", got)
	}
}

func TestThisMachinesClockIsNotAheadOfItself(t *testing.T) {
	ahead, err := looker{machine: remote.NewLocal()}.clockAhead(t.Context())
	if err != nil || ahead < -5000 || ahead > 5000 {
		t.Errorf("%d ms, %v", ahead, err)
	}
}

func TestWhereANameLeadsOnItsMachine(t *testing.T) {
	l := looker{machine: remote.NewLocal()}
	if got, err := l.leads(t.Context(), "localhost"); err != nil || !configgen.Loopback(got) {
		t.Errorf("localhost leads to %q, %v", got, err)
	}
	if got, err := l.leads(t.Context(), ""); err == nil {
		t.Errorf("no name leads to %q", got)
	}
}

func TestAConnectionIsOpenRefusedOrFailed(t *testing.T) {
	open, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer open.Close()
	closed, err := net.Listen("tcp", porttest.Reserve(t))
	if err != nil {
		t.Fatal(err)
	}
	closed.Close()
	local := config.Node{Access: config.Access{Kind: "local"}}
	got := reach(context.Background(), local, findings.Machine{}, []findings.Connection{{To: open.Addr().String()}, {To: closed.Addr().String()}, {To: "no-such-host.invalid:9093"}})
	for i, want := range []string{"open", "refused", "failed: "} {
		if r, ok := got[i].Result.Get(); !ok || !strings.HasPrefix(string(r), want) {
			t.Errorf("%s: %q, want %q", got[i].To, r, want)
		}
	}
	machines := map[string]remote.Node{"the node's own tools": remote.NewLocal()}
	machines["only bash"] = onlyBash(t)
	if !testing.Short() {
		machines["only busybox"] = onlyBusybox(t)
	}
	for to, want := range map[string]findings.Reached{open.Addr().String(): findings.Open, closed.Addr().String(): findings.Refused} {
		for with, machine := range machines {
			if r, err := fromAfar(t.Context(), looker{machine: machine}, to, new(sync.Map)); err != nil || r != want {
				t.Errorf("with %s %s is %q (%v), want %q", with, to, r, err, want)
			}
		}
	}
}

// Most hosts have neither nc nor python3, and all were said to be unable to try.
func TestBashTellsWhyAConnectionFails(t *testing.T) {
	l := looker{machine: onlyBash(t)}
	r, err := fromAfar(t.Context(), l, "no-such-host.invalid:9093", new(sync.Map))
	if err != nil || !strings.HasPrefix(string(r), "failed: ") || !strings.Contains(string(r), "no-such-host.invalid") {
		t.Errorf("a name that is nobody's: %q, %v", r, err)
	}
	for _, text := range []string{"h: line 1: /dev/tcp/h/1: No such file or directory", "BusyBox v1.30 multi-call binary.\nUsage: timeout [-t SECS]"} {
		if !withoutNet(text) {
			t.Errorf("%q is taken for an answer of the network", text)
		}
	}
}

// onlyBash is a node with bash and timeout, and no tool for connections.
func onlyBash(t *testing.T) remote.Node {
	t.Helper()
	dir := t.TempDir()
	for _, tool := range []string{"bash", "timeout", "env", "echo"} {
		at, err := exec.LookPath(tool)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(at, filepath.Join(dir, tool)); err != nil {
			t.Fatal(err)
		}
	}
	return remote.NewWrapper([]string{"env", "PATH=" + dir}, nil)
}

// A node that ssh did not reach was said to lack nc and python3.
func TestANodeThatIsNotReachedLacksNoTool(t *testing.T) {
	machine := remote.NewSSH(config.Access{Kind: "ssh", Host: "127.0.0.1", SSH: config.SSH{Port: 1, User: "kafka", KeyFile: filepath.Join(t.TempDir(), "absent")}})
	var missingTools sync.Map
	var notStarted *remote.NotStartedError
	_, err := fromAfar(t.Context(), looker{machine: machine}, "127.0.0.1:9093", &missingTools)
	if _, lacks := missingTools.Load("nc"); !errors.As(err, &notStarted) || lacks || !strings.Contains(err.Error(), "ssh kafka@127.0.0.1:1") {
		t.Errorf("error %v, want why ssh does not reach it", err)
	}
}

// onlyBusybox is a node with busybox's commands and no others.
func onlyBusybox(t *testing.T) remote.Node {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command("busybox", "--install", "-s", dir).CombinedOutput(); err != nil {
		t.Fatalf("busybox is needed (as root: make sshd): %v: %s", err, out)
	}
	return remote.NewWrapper([]string{"env", "PATH=" + dir}, nil)
}

// Of a host that hangs each question would find out anew.
func TestOfAMachineOutOfReachNothingMoreIsAsked(t *testing.T) {
	calls := filepath.Join(t.TempDir(), "calls")
	prefix := []string{"sh", "-c", `echo "$@" >> ` + calls + `; echo "No such container: b1" >&2; exit 1`, "-"}
	n := config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker, Host: "b1"}, Access: config.Access{Kind: "wrapper", Argv: prefix}, Logs: config.Logs{Files: []string{"/var/log/kafka/server.log"}}}
	m := config.Migration{Nodes: []config.Node{n}}
	s := findings.Survey{Migration: m}
	machines(t.Context(), m, &s, nil, time.Now())
	got := s.Machines[1]
	for what, cause := range map[string]string{"way": got.Way.Cause(), "process": got.Process.Cause(), "clock": got.ClockAheadMs.Cause(), "log file": got.Files["/var/log/kafka/server.log"].Cause()} {
		if !strings.Contains(cause, "No such container: b1") {
			t.Errorf("%s: %q, want why the machine is not reached", what, cause)
		}
	}
	asked, err := os.ReadFile(calls)
	if err != nil {
		t.Fatal(err)
	}
	for _, tool := range []string{"/comm", "date", "systemctl", "find"} {
		if strings.Contains(string(asked), tool) {
			t.Errorf("%s was asked for all the same:\n%s", tool, asked)
		}
	}
}

func TestMapAtOnce_TakesOneRoundForEachFullGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		got := mapAtOnce(t.Context(), []int{1, 2, 3, 4, 5}, 2, func(n int) int { time.Sleep(time.Second); return -n })
		if !slices.Equal(got, []int{-1, -2, -3, -4, -5}) || time.Since(begun) != 3*time.Second {
			t.Errorf("%v after %s", got, time.Since(begun))
		}
	})
}
