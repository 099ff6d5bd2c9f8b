package execute

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/engine/permit"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

func TestRestart_NeedsFilesThatKafkaLoads(t *testing.T) {
	sound, faulty := t.TempDir(), t.TempDir()
	if err := errors.Join(os.WriteFile(sound+"/properties", nil, 0o600), os.Mkdir(faulty+"/backup", 0o700), os.WriteFile(faulty+"/recovery-point-offset-checkpoint", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct{ dir, running, access, waiver, want string }{
		"sound":              {sound, "true", config.Local, "", "<nil>"},
		"faulty":             {faulty, "true", config.Local, "MIG360", "/backup"},
		"unknown":            {sound + "/gone", "true", config.Local, "", "cannot check"},
		"unknown and waived": {sound + "/gone", "true", config.Local, "MIG360", "<nil>"},
		"unknown and down":   {sound + "/gone", "false", config.Local, "", "<nil>"},
		"manual":             {sound + "/gone", "true", config.Manual, "", "<nil>"},
	} {
		n := config.Node{Node: cluster.Node{Role: cluster.Broker}, Access: config.Access{Kind: tt.access}, Properties: sound + "/properties",
			LogDirs: []string{tt.dir}, Commands: config.Commands{Running: []string{tt.running}}}
		err := nodectl.RequireRestartable(t.Context(), config.Migration{Waivers: []config.Waiver{{Code: tt.waiver}}}, remote.NewLocal(), n, nil)
		if !strings.Contains(fmt.Sprint(err), tt.want) || err != nil && !errors.Is(err, nodectl.ErrNotBegun) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The backup exists, as after a revert. That once skipped the check.
func TestStop_NeedsAFileThatCanBeReplaced(t *testing.T) {
	content := []byte("a=1\n")
	for name, tt := range map[string]struct {
		forbidden, after, envFile string
		refused                   bool
	}{
		"replaceable":         {"none", "new", "", false},
		"read-only directory": {"mktemp", "new", "", true},
		"no rename":           {"mv", "new", "", true},
		"already written":     {"mktemp", remote.Sum(content), "", false},
		"its env file":        {"none", "new", t.TempDir() + "/missing/kafka.env", true},
	} {
		path := t.TempDir() + "/server.properties"
		backup := remote.BackupPath(path, remote.Sum(content))
		if err := errors.Join(os.WriteFile(path, content, 0o600), os.WriteFile(backup, content, 0o600)); err != nil {
			t.Fatal(err)
		}
		n := config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker}, Access: config.Access{Kind: config.Manual}, Properties: path}
		if tt.envFile != "" {
			n.Deliver = &config.Deliver{EnvFile: tt.envFile}
		}
		node := remote.NewWrapper([]string{"sh", "-c", `[ "$1" != ` + tt.forbidden + ` ] && exec "$@"`, "sh"}, nil)
		write := plan.Action{Kind: plan.Write, Node: &n.ID, Path: path, Before: remote.Sum(content), After: tt.after}
		step := plan.Step{Actions: []plan.Action{write, {Kind: plan.Start, Node: &n.ID}}}
		err := new(Executor).guardStop(t.Context(), Task{Step: step, Permit: new(permit.Permit)}, node, n)
		if now, _ := os.ReadFile(path); errors.Is(err, nodectl.ErrNotBegun) != tt.refused || !slices.Equal(now, content) {
			t.Errorf("%s: %v; content: %q", name, err, now)
		}
	}
}

// systemdHost runs a controller as own.service, whose dependencies are links.
type systemdHost struct {
	*host
	links string
}

func (s systemdHost) Run(ctx context.Context, argv []string) (remote.Result, error) {
	if !slices.Contains(argv, "show") {
		return s.host.Run(ctx, argv)
	}
	const running, stopped, kafka = "LoadState=loaded\nActiveState=active\n", "LoadState=loaded\nActiveState=inactive\n", "ExecStart=kafka-server-start.sh"
	units := map[string]string{
		"own.service": running + s.links, "broker.service": running + kafka, "off.service": stopped + kafka, "sidecar.service": running,
		"stack.target": running + "ConsistsOf=broker.service own.service", "masked.service": "LoadState=masked\nActiveState=inactive",
	}
	var blocks []string
	for _, name := range argv[slices.Index(argv, "--")+1:] {
		blocks = append(blocks, strings.TrimSpace("Id="+name+"\n"+units[name]))
	}
	return remote.Result{Stdout: strings.Join(blocks, "\n\n")}, nil
}

// withUnits returns an executor with one running controller for each set of links, numbered from 0.
func withUnits(links ...string) *Executor {
	e := &Executor{nodes: map[int32]remote.Node{}}
	e.m.Gates.StepTimeout = time.Minute
	for id, own := range links {
		e.nodes[int32(id)] = systemdHost{&host{runs: true}, own}
		e.m.Nodes = append(e.m.Nodes, config.Node{Node: cluster.Node{ID: int32(id), Role: cluster.Controller}, Commands: config.Commands{
			Running: []string{"running"}, Start: strings.Fields("systemctl start own.service"), Stop: strings.Fields("systemctl stop own.service")}})
	}
	return e
}

func TestStop_ChecksSystemdDependencies(t *testing.T) {
	const ok = "<nil>"
	for links, want := range map[string]struct{ restart, removal string }{
		"":                           {ok, ok},
		"RequiredBy=broker.service":  {"also stops broker", "also stops broker"},
		"BoundBy=stack.target":       {"also stops broker", "also stops broker"},
		"RequiredBy=off.service":     {ok, "next start of off"},
		"WantedBy=broker.service":    {ok, "next start of broker"},
		"ConsistsOf=sidecar.service": {"stay down", "stay down"},
		"ConsistsOf=mute.service":    {"unknown", "unknown"},
		"Wants=off.service":          {"also starts off", ok},
		"Wants=masked.service":       {ok, ok},
		"Requires=masked.service":    {"cannot start", ok},

		"ConsistsOf=sidecar.service\nWants=sidecar.service": {ok, ok},
		"ConsistsOf=broker.service\nWants=broker.service":   {"also stops broker", "also stops broker"},
	} {
		e := withUnits(links)
		n := e.m.Nodes[0]
		removal := Task{Permit: granted(), Action: plan.Action{Kind: plan.Stop, Node: &n.ID, Argv: n.Commands.Stop}}
		restart, emergency := removal, removal
		restart.Step.Actions, emergency.Restore = []plan.Action{{Kind: plan.Start, Node: &n.ID}}, true
		for stop, want := range map[*Task]string{&restart: want.restart, &removal: want.removal, &emergency: ok} {
			if err := e.guardStop(t.Context(), *stop, e.nodes[0], n); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%q: got %v, want %s", links, err, want)
			}
		}
	}
}

func TestRevert_ChecksDependenciesBeforeItsFirstStop(t *testing.T) {
	e := withUnits("", "RequiredBy=broker.service")
	var step plan.Step
	for stage, n := range e.m.Nodes {
		step.Actions = append(step.Actions, plan.Action{Kind: plan.Stop, Stage: stage, Node: &n.ID, Argv: n.Commands.Stop})
	}
	running := facts.Known(true, "test", time.Now())
	leaderless := facts.Snapshot{Running: map[int32]facts.Fact[bool]{0: running, 1: running}}
	led := leaderless
	led.Quorum = map[int32]facts.Fact[facts.Quorum]{1: facts.Known(facts.Quorum{IsLeader: true}, "test", time.Now())}
	for name, tt := range map[string]struct {
		stage    int
		snapshot facts.Snapshot
		links    string
		refused  bool
	}{
		"first stop, for the leader's unit":   {0, led, "RequiredBy=sidecar.service", true},
		"later stop":                          {1, led, "RequiredBy=broker.service", false},
		"no leader, and a broker would stop":  {0, leaderless, "RequiredBy=broker.service", true},
		"no leader, and a sidecar would stop": {0, leaderless, "RequiredBy=sidecar.service", false},
	} {
		if err := withUnits("", tt.links).requireIndependentQuorum(t.Context(), Task{Step: step, Action: step.Actions[tt.stage], Snapshot: tt.snapshot}); (err != nil) != tt.refused {
			t.Errorf("%s: %v", name, err)
		}
	}
	disable := plan.Action{Kind: plan.Disable, Node: step.Actions[1].Node, Argv: strings.Fields("systemctl disable --now own.service")}
	if _, err := e.Do(t.Context(), Task{Action: disable}); err != nil || len(e.nodes[1].(systemdHost).heard) > 0 {
		t.Errorf("disable --now must be skipped without an error: %v", err)
	}
}
