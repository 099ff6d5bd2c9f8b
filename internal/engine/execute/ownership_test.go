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

// machine answers what is asked of a host with systemd and docker; files are
// "uid gid mode" by path.
type machine struct {
	remote.Node
	me     string
	says   map[string]string // by the beginning of a command
	files  map[string]string
	breaks []error // one for each chown
	given  []string
	asked  int // how often the manager was, as whom the unit runs
}

const metadata = "/var/lib/kafka/metadata"

func (m *machine) Run(_ context.Context, argv []string) (remote.Result, error) {
	line := strings.Join(argv, " ")
	if strings.HasPrefix(line, "systemctl show") {
		m.asked++
	}
	for begins, text := range m.says {
		if strings.HasPrefix(line, begins) {
			return remote.Result{Stdout: text + "\n"}, nil
		}
	}
	switch argv[0] {
	case "id":
		if line == "id -u" || line == "id -g" {
			return remote.Result{Stdout: m.me + "\n"}, nil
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

func (m *machine) chown(argv []string) (remote.Result, error) {
	var broken error
	if len(m.breaks) > 0 {
		broken, m.breaks = m.breaks[0], m.breaks[1:]
	}
	if broken != nil && broken != lostAfter {
		return remote.Result{}, broken
	}
	if m.me != "0" {
		return remote.Result{Exit: 1, Stderr: "Operation not permitted"}, nil
	}
	m.given = append(m.given, strings.Join(argv[1:], " "))
	return remote.Result{}, broken
}

func (m *machine) WriteFile(_ context.Context, at string, _ []byte, _ remote.WriteOptions) error {
	m.given = append(m.given, "wrote "+at)
	return nil
}

func (m *machine) ReadFile(_ context.Context, at string) ([]byte, error) {
	return []byte("version=1\ncluster.id=c1\nnode.id=3001\n"), nil
}

type content struct{ Blobs }

func (content) Get(string) ([]byte, error) { return []byte("x"), nil }

// provisioning is the step that writes, formats and starts controller 3001.
func (m *machine) provisioning(user string, start ...string) (*Executor, func(plan.ActionKind) Task) {
	n := config.Node{Node: cluster.Node{ID: 3001, Role: cluster.Controller, Host: "c1"}, Properties: "/etc/kafka/controller.properties", LogDirs: []string{metadata}, User: user,
		Commands: config.Commands{Start: start, Running: []string{"running"}}}
	e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, nodes: map[int32]remote.Node{n.ID: m}, blobs: content{}}
	return e, func(kind plan.ActionKind) Task {
		return Task{ClusterID: "c1", Step: plan.Step{Kind: plan.Provision}, Action: plan.Action{Kind: kind, Node: &n.ID, Path: n.Properties, Argv: []string{"start"}}}
	}
}

const (
	byRoot = "0 0 640"
	unit   = "LoadState=loaded\nGroup=%s\nDynamicUser=no\nUser=%s"
)

func kafkaUser(more map[string]string) map[string]string {
	out := map[string]string{"id -u kafka": "990", "id -g kafka": "991", "id -G kafka": "991 500", "getent group kafka-etc": "kafka-etc:x:77:kafka"}
	for k, v := range more {
		out[k] = v
	}
	return out
}

var (
	fileGiven    = "990:991 /etc/kafka/controller.properties"
	foldersGiven = "-h -R 990:991 " + metadata + "/."
)

// Behind sudo the file and the folders of a controller belonged to root, and its
// unit, which has User=kafka, died of AccessDeniedException over and over.
func TestAControllerCanOpenWhatWasMadeForIt(t *testing.T) {
	systemctl := []string{"systemctl", "start", "kafka-controller"}
	docker := []string{"docker", "start", "c1"}
	tar := "passwd\x000000644\x00root:x:0:0:root:/root:/bin/sh\nappuser:x:1000:1001::/:/bin/sh\n\x00\x00"
	for _, tt := range []struct {
		name  string
		user  string
		start []string
		says  map[string]string
		file  string
		want  []string
	}{
		{"a unit's user", "", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), byRoot, []string{fileGiven, foldersGiven}},
		{"a unit's group", "", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "kafka-etc", "kafka")}), byRoot,
			[]string{"990:77 /etc/kafka/controller.properties", "-h -R 990:77 " + metadata + "/."}},
		{"sudo allows only to start and stop", "", append([]string{"sudo", "-n"}, systemctl...), kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), byRoot, []string{fileGiven, foldersGiven}},
		{"a file that it can read stays as it is", "", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), "0 500 640", []string{foldersGiven}},
		{"root reads everything", "", systemctl, map[string]string{"systemctl show": fmt.Sprintf(unit, "", "")}, byRoot, nil},
		{"a unit of the user's own manager", "", []string{"systemctl", "--user", "start", "kafka"}, nil, byRoot, nil},
		{"a command that names no manager", "", []string{"/opt/start-kafka"}, nil, byRoot, nil},
		{"migrations.yaml wins", "1234:5678", systemctl, kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), byRoot,
			[]string{"1234:5678 /etc/kafka/controller.properties", "-h -R 1234:5678 " + metadata + "/."}},
		{"a container's number", "", docker, map[string]string{"docker inspect": "1000", "docker cp": tar}, byRoot,
			[]string{"1000:1001 /etc/kafka/controller.properties", "-h -R 1000:1001 " + metadata + "/."}},
		{"a container whose group is root's", "", docker, map[string]string{"docker inspect": "1000:0"}, byRoot, []string{"-h -R 1000:0 " + metadata + "/."}},
		{"a container's name, as it is inside", "", docker, map[string]string{"docker inspect": "appuser", "docker cp": tar, "id -u appuser": "7"}, byRoot,
			[]string{"1000:1001 /etc/kafka/controller.properties", "-h -R 1000:1001 " + metadata + "/."}},
		{"a container that runs as root", "", docker, map[string]string{"docker inspect": ""}, byRoot, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, kind := range []plan.ActionKind{plan.FormatDirs, plan.Start} { // formatted before, perhaps by an earlier migrator
				m := &machine{me: "0", says: tt.says, files: map[string]string{"/etc/kafka/controller.properties": tt.file}}
				e, task := m.provisioning(tt.user, tt.start...)
				if _, err := e.Do(t.Context(), task(kind)); err != nil || !slices.Equal(m.given, tt.want) {
					t.Errorf("%s: given %q, %v; want %q", kind, m.given, err, tt.want)
				}
			}
		})
	}
}

func TestNothingIsWrittenThatItsNodeCouldNotOpen(t *testing.T) {
	shows := func(user string) map[string]string {
		return kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", user)})
	}
	for _, tt := range []struct {
		name, me, folder string
		says             map[string]string
		want             string // in the error; empty: it is written
	}{
		{"root gives it away", "0", "0 0 755", shows("kafka"), ""},
		{"the node's own user", "990", "990 991 755", shows("kafka"), ""},
		{"somebody else", "1007", "1007 1007 755", shows("kafka"), "which cannot change file ownership. Nothing"},
		{"somebody else, in a folder whose group it shares", "1007", "0 500 2775", shows("kafka"), ""},
		{"a user that does not exist", "0", "0 0 755", shows("kafak"), "host: create the"},
		{"a user that exists only while the unit runs", "0", "0 0 755", map[string]string{"systemctl show": "LoadState=loaded\nUser=k\nDynamicUser=yes"}, "DynamicUser=yes"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m := &machine{me: tt.me, says: tt.says, files: map[string]string{"/etc/kafka": tt.folder}}
			e, task := m.provisioning("", "systemctl", "start", "kafka-controller")
			_, err := e.Do(t.Context(), task(plan.Write))
			if wrote := len(m.given) > 0; wrote != (tt.want == "") || err != nil && (tt.want == "" || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("wrote %v, %v; want %q", wrote, err, tt.want)
			}
		})
	}
}

// Files of nodes that have served before are their operator's.
func TestOnlyProvisioningGivesFilesAway(t *testing.T) {
	m := &machine{me: "0", says: kafkaUser(nil), files: map[string]string{"/etc/kafka/controller.properties": byRoot}}
	e, task := m.provisioning("kafka", "systemctl", "start", "kafka-controller")
	start := task(plan.Start)
	start.Step.Kind = plan.Roll
	if _, err := e.Do(t.Context(), start); err != nil || len(m.given) > 0 {
		t.Errorf("given %q, %v", m.given, err)
	}
}

func TestALinkCutWhileFilesAreGivenAway(t *testing.T) {
	for _, breaks := range [][]error{{notStarted}, {lostBefore, notStarted}, {nil, lostAfter}} {
		synctest.Test(t, func(t *testing.T) {
			m := &machine{me: "0", says: kafkaUser(nil), files: map[string]string{"/etc/kafka/controller.properties": byRoot}, breaks: breaks}
			e, task := m.provisioning("kafka", "systemctl", "start", "kafka-controller")
			if _, err := e.Do(t.Context(), task(plan.FormatDirs)); err != nil || !slices.Contains(m.given, fileGiven) || !slices.Contains(m.given, foldersGiven) {
				t.Errorf("%v: given %q, %v", breaks, m.given, err)
			}
		})
	}
}

// A controller's manager was asked for the same three times a step, and each may
// stand in a log of sudo.
func TestAManagerIsAskedOnceAStepAsWhomItsControllerRuns(t *testing.T) {
	m := &machine{me: "0", says: kafkaUser(map[string]string{"systemctl show": fmt.Sprintf(unit, "", "kafka")}), files: map[string]string{"/etc/kafka/controller.properties": byRoot}}
	e, task := m.provisioning("", "systemctl", "start", "kafka-controller")
	for _, tt := range []struct {
		kind       plan.ActionKind
		try, asked int
	}{{plan.Write, 1, 1}, {plan.FormatDirs, 1, 1}, {plan.Start, 1, 1}, {plan.Start, 2, 2}, {plan.Write, 1, 3}} {
		do := task(tt.kind)
		do.Try = tt.try
		if _, err := e.Do(t.Context(), do); err != nil || m.asked != tt.asked {
			t.Errorf("%s, try %d: asked %d times, want %d (%v)", tt.kind, tt.try, m.asked, tt.asked, err)
		}
	}
}
