package execute

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// ownershipHost is a fake host with systemd and Docker. files maps a path to "uid gid mode".
type ownershipHost struct {
	remote.Node
	uid      string
	outputs  map[string]string // by command prefix
	files    map[string]string
	connErrs []error // one for each chown
	changes  []string
	queries  int // number of systemctl show calls
}

const metadata = "/var/lib/kafka/metadata"

func (m *ownershipHost) Run(_ context.Context, argv []string) (remote.Result, error) {
	line := strings.Join(argv, " ")
	if strings.HasPrefix(line, "systemctl show") {
		m.queries++
	}
	for prefix, text := range m.outputs {
		if strings.HasPrefix(line, prefix) {
			return remote.Result{Stdout: text + "\n"}, nil
		}
	}
	switch argv[0] {
	case "id":
		if line == "id -u" || line == "id -g" {
			return remote.Result{Stdout: m.uid + "\n"}, nil
		}
	case "stat":
		res := remote.Result{}
		for _, at := range argv[4:] {
			if f, ok := m.files[path.Clean(at)]; ok {
				res.Stdout += f + "\n"
			} else {
				res.Exit = 1
			}
		}
		return res, nil
	case "start", "running":
		return remote.Result{}, nil
	case "chown":
		return m.chown(argv)
	}
	return remote.Result{Exit: 1, Stderr: "no"}, nil
}

func (m *ownershipHost) chown(argv []string) (remote.Result, error) {
	var connErr error
	if len(m.connErrs) > 0 {
		connErr, m.connErrs = m.connErrs[0], m.connErrs[1:]
	}
	if connErr != nil && connErr != lostAfter {
		return remote.Result{}, connErr
	}
	if m.uid != "0" {
		return remote.Result{Exit: 1, Stderr: "Operation not permitted"}, nil
	}
	m.changes = append(m.changes, strings.Join(argv[1:], " "))
	return remote.Result{}, connErr
}

func (m *ownershipHost) Stat(context.Context, string) (remote.Info, error) { return remote.Info{}, nil }

func (m *ownershipHost) WriteFile(_ context.Context, at string, _ []byte, _ remote.WriteOptions) error {
	m.changes = append(m.changes, "wrote "+at)
	return nil
}

func (m *ownershipHost) ReadFile(_ context.Context, at string) ([]byte, error) {
	return []byte("version=1\ncluster.id=c1\nnode.id=3001\n"), nil
}

type stubBlobs struct{ Blobs }

func (stubBlobs) Get(string) ([]byte, error) { return []byte("x"), nil }

// newProvisionStep sets up the step that writes, formats and starts controller 3001.
func (m *ownershipHost) newProvisionStep(user string, start ...string) (*Executor, func(plan.ActionKind) Task) {
	n := config.Node{Node: cluster.Node{ID: 3001, Role: cluster.Controller, Host: "c1"}, Properties: "/etc/kafka/controller.properties", LogDirs: []string{metadata}, User: user,
		Commands: config.Commands{Start: start, Running: []string{"running"}}}
	e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, nodes: map[int32]remote.Node{n.ID: m}, blobs: stubBlobs{}}
	return e, func(kind plan.ActionKind) Task {
		return Task{ClusterID: "c1", Step: plan.Step{Kind: plan.Provision}, Action: plan.Action{Kind: kind, Node: &n.ID, Path: n.Properties, Argv: []string{"start"}}}
	}
}

const (
	rootOwned = "0 0 640"
	unit      = "LoadState=loaded\nGroup=%s\nDynamicUser=no\nUser=%s"
)

func kafkaUser(more map[string]string) map[string]string {
	out := map[string]string{"id -u kafka": "990", "id -g kafka": "991", "id -G kafka": "991 500", "getent group kafka-etc": "kafka-etc:x:77:kafka"}
	for k, v := range more {
		out[k] = v
	}
	return out
}

var (
	fileChown = "990:991 /etc/kafka/controller.properties"
	dirChown  = "-h -R 990:991 " + metadata + "/."
)

// Under sudo, new files belong to root. A unit with User=kafka would then crash repeatedly with
// AccessDeniedException.
func TestSetOwnership_UsesControllerUser(t *testing.T) {
	systemctl := []string{"systemctl", "start", "kafka-controller"}
	docker := []string{"docker", "start", "c1"}
	tar := "passwd\x000000644\x00root:x:0:0:root:/root:/bin/sh\nappuser:x:1000:1001::/:/bin/sh\n\x00\x00"
	for _, tt := range []struct {
		name    string
		user    string
		start   []string
		outputs map[string]string
		file    string
		want    []string
	}{
		{"unit user", "", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), rootOwned, []string{fileChown, dirChown}},
		{"unit group", "", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "kafka-etc", "kafka")}), rootOwned,
			[]string{"990:77 /etc/kafka/controller.properties", "-h -R 990:77 " + metadata + "/."}},
		{"sudo allows only start and stop", "", append([]string{"sudo", "-n"}, systemctl...), kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), rootOwned, []string{fileChown, dirChown}},
		{"readable file is unchanged", "", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), "0 500 640", []string{dirChown}},
		{"unit runs as root", "", systemctl, map[string]string{"systemctl show": fmt.Sprintf(unit, "", "")}, rootOwned, nil},
		{"systemd user unit", "", []string{"systemctl", "--user", "start", "kafka"}, nil, rootOwned, nil},
		{"start command without a service manager", "", []string{"/opt/start-kafka"}, nil, rootOwned, nil},
		{"migrations.yaml takes precedence", "1234:5678", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), rootOwned,
			[]string{"1234:5678 /etc/kafka/controller.properties", "-h -R 1234:5678 " + metadata + "/."}},
		{"numeric container user", "", docker, map[string]string{"docker inspect": "1000", "docker cp": tar}, rootOwned,
			[]string{"1000:1001 /etc/kafka/controller.properties", "-h -R 1000:1001 " + metadata + "/."}},
		{"container with the root group", "", docker, map[string]string{"docker inspect": "1000:0"}, rootOwned, []string{"-h -R 1000:0 " + metadata + "/."}},
		{"user name is resolved inside the container", "", docker, map[string]string{"docker inspect": "appuser", "docker cp": tar, "id -u appuser": "7"}, rootOwned,
			[]string{"1000:1001 /etc/kafka/controller.properties", "-h -R 1000:1001 " + metadata + "/."}},
		{"container runs as root", "", docker, map[string]string{"docker inspect": ""}, rootOwned, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, kind := range []plan.ActionKind{plan.FormatDirs, plan.Start} { // already formatted, possibly by an earlier release
				m := &ownershipHost{uid: "0", outputs: tt.outputs, files: map[string]string{"/etc/kafka/controller.properties": tt.file}}
				e, task := m.newProvisionStep(tt.user, tt.start...)
				if _, err := e.Do(t.Context(), task(kind)); err != nil || !slices.Equal(m.changes, tt.want) {
					t.Errorf("%s: got changes %q, %v; want %q", kind, m.changes, err, tt.want)
				}
			}
		})
	}
}

func TestCheckOwnership_RejectsUnreadableFile(t *testing.T) {
	unitWithUser := func(user string) map[string]string {
		return kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", user)})
	}
	for _, tt := range []struct {
		name, uid, dirPerm string
		outputs            map[string]string
		want               string // error substring; empty if the write succeeds
	}{
		{"root can change ownership", "0", "0 0 755", unitWithUser("kafka"), ""},
		{"same user as the node", "990", "990 991 755", unitWithUser("kafka"), ""},
		{"different user", "1007", "1007 1007 755", unitWithUser("kafka"), "which cannot change file ownership. Nothing"},
		{"different user in a setgid directory with a shared group", "1007", "0 500 2775", unitWithUser("kafka"), ""},
		{"nonexistent user", "0", "0 0 755", unitWithUser("kafak"), "host: create the"},
		{"systemd dynamic user", "0", "0 0 755", map[string]string{"systemctl show": "LoadState=loaded\nUser=k\nDynamicUser=yes"}, "DynamicUser=yes"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m := &ownershipHost{uid: tt.uid, outputs: tt.outputs, files: map[string]string{"/etc/kafka": tt.dirPerm}}
			e, task := m.newProvisionStep("", "systemctl", "start", "kafka-controller")
			_, err := e.Do(t.Context(), task(plan.Write))
			if wrote := len(m.changes) > 0; wrote != (tt.want == "") || err != nil && (tt.want == "" || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("wrote %v, %v; want %q", wrote, err, tt.want)
			}
		})
	}
}

// The operator manages the file ownership of existing nodes.
func TestSetOwnership_OnlyDuringProvisioning(t *testing.T) {
	m := &ownershipHost{uid: "0", outputs: kafkaUser(nil), files: map[string]string{"/etc/kafka/controller.properties": rootOwned}}
	e, task := m.newProvisionStep("kafka", "systemctl", "start", "kafka-controller")
	start := task(plan.Start)
	start.Step.Kind = plan.Roll
	if _, err := e.Do(t.Context(), start); err != nil || len(m.changes) > 0 {
		t.Errorf("got changes %q, %v; want none", m.changes, err)
	}
}

func TestSetOwnership_RetriesAfterConnectionLoss(t *testing.T) {
	for _, connErrs := range [][]error{{notStarted}, {lostBefore, notStarted}, {nil, lostAfter}} {
		synctest.Test(t, func(t *testing.T) {
			m := &ownershipHost{uid: "0", outputs: kafkaUser(nil), files: map[string]string{"/etc/kafka/controller.properties": rootOwned}, connErrs: connErrs}
			e, task := m.newProvisionStep("kafka", "systemctl", "start", "kafka-controller")
			if _, err := e.Do(t.Context(), task(plan.FormatDirs)); err != nil || !slices.Contains(m.changes, fileChown) || !slices.Contains(m.changes, dirChown) {
				t.Errorf("%v: got changes %q, %v", connErrs, m.changes, err)
			}
		})
	}
}

// The result is cached, because sudo may log each query to the service manager.
func TestAccountFor_QueriesOncePerStep(t *testing.T) {
	m := &ownershipHost{uid: "0", outputs: kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), files: map[string]string{"/etc/kafka/controller.properties": rootOwned}}
	e, task := m.newProvisionStep("", "systemctl", "start", "kafka-controller")
	for _, tt := range []struct {
		kind         plan.ActionKind
		try, queries int
	}{{plan.Write, 1, 1}, {plan.FormatDirs, 1, 1}, {plan.Start, 1, 1}, {plan.Start, 2, 2}, {plan.Write, 1, 3}} {
		do := task(tt.kind)
		do.Try = tt.try
		if _, err := e.Do(t.Context(), do); err != nil || m.queries != tt.queries {
			t.Errorf("%s, attempt %d: got %d queries, want %d (%v)", tt.kind, tt.try, m.queries, tt.queries, err)
		}
	}
}
