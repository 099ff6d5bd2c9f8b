package config_test

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

var update = flag.Bool("update", false, "rewrite the golden problem lists")

func TestBadFilesAreRefusedWithPathAndLine(t *testing.T) {
	files, err := filepath.Glob("testdata/*.bad.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no bad files: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			_, err := config.Load(file)
			var problems *config.Problems
			if !errors.As(err, &problems) {
				t.Fatalf("want problems, got %v", err)
			}
			if strings.Contains(err.Error(), "hunter2") {
				t.Errorf("a problem quotes a secret:\n%v", err)
			}
			golden := strings.TrimSuffix(file, ".yaml") + ".txt"
			if *update {
				if err := os.WriteFile(golden, []byte(err.Error()+"\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			want, readErr := os.ReadFile(golden)
			if readErr != nil {
				t.Fatal(readErr)
			}
			if diff := cmp.Diff(string(want), err.Error()+"\n"); diff != "" {
				t.Errorf("problems differ (-want +got):\n%s", diff)
			}
		})
	}
}

func TestGoodFilesAreAccepted(t *testing.T) {
	files, err := filepath.Glob("testdata/*.good.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no good files: %v", err)
	}
	for _, file := range append(files, "../../migrations.yaml") {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if _, err := config.Load(file); err != nil {
				t.Error(err)
			}
		})
	}
}

// The file is sent around and kept in version control.
func TestASecretInASettingIsWarnedOfOnceAndAccepted(t *testing.T) {
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const known = "        - {key: log.dirs,"
	text := strings.Replace(string(data), known, `        - {key: ssl.key.password, value: hunter2}
        - {key: ssl.keystore.password, value: "${file:/secrets:key}"}
        - {key: ssl.truststore.password, value: {env: TRUST}}
`+known, 1)
	f, err := config.Parse("f.yaml", []byte(text))
	if err != nil || len(f.Warnings) != 1 {
		t.Fatalf("warnings %v, %v", f.Warnings, err)
	}
	got := f.Warnings[0].In("f.yaml")
	if !strings.Contains(got, ".settings[0].value: this secret is visible to everyone who can read this file") || !strings.Contains(got, "{env: NAME}") || strings.Contains(got, "hunter2") {
		t.Errorf("got %s", got)
	}
}

func TestWhatIsLeftOutTakesItsDefault(t *testing.T) {
	m := load(t, "testdata/minimal.good.yaml")
	want := config.Migration{
		Name:         "small",
		ZooKeeper:    config.ZooKeeper{Connect: "127.0.0.1:2181", Retire: config.Retire{Quiet: time.Hour}},
		Procedure:    config.Tuned,
		Route:        config.Documented,
		WatchClients: 15 * time.Minute,
		Kafka:        config.Kafka{Version: "3.9.2", Bootstrap: []string{"127.0.0.1:9092"}},
		Quorum:       config.Quorum{Mode: "static", Listener: config.QuorumListener{Name: "CONTROLLER", Protocol: "PLAINTEXT", Port: 9093}},
		Gates: config.Gates{GoodPolls: 3, PollInterval: 2 * time.Second, StepTimeout: 10 * time.Minute, MaxFactAge: 15 * time.Second,
			DerivesFactAge: true, DerivesStepTimeout: true},
		Soaks:       []config.Soak{{Phase: cluster.Load}, {Phase: cluster.DualWrite, Duration: 5 * time.Second}},
		Drill:       config.Drill{Phases: []cluster.Phase{cluster.DualWrite}, Kinds: []string{"clean", "crash"}, MaxUnavailable: 15 * time.Second},
		Roll:        config.Roll{Batch: "node", First: "node", OnExit: "restore"},
		Canary:      config.Canary{Topic: "__migrator_canary", Interval: 100 * time.Millisecond},
		Approve:     []cluster.Phase{},
		Approvals:   1,
		Nodes:       m.Nodes,
		RehearsalAt: config.Problem{Path: "migrations[0].rehearsal", Line: 2, Column: 5},
	}
	if diff := cmp.Diff(want, m); diff != "" {
		t.Errorf("defaults differ (-want +got):\n%s", diff)
	}
	if !m.NeedsApproval(cluster.Finalize) || m.NeedsApproval(cluster.Load) {
		t.Error("an empty approve list asks before finalize and nowhere else")
	}
}

func TestANodeTakesDefaultsWithItsOwnNamesFilledIn(t *testing.T) {
	m := load(t, "testdata/minimal.good.yaml")
	broker, _ := m.Node(0)
	wantBroker := config.Node{
		Node:       cluster.Node{ID: 0, Role: cluster.Broker, Host: "127.0.0.1"},
		Access:     config.Access{Kind: "local"},
		Properties: "/lab/broker-0.properties",
		Logs:       config.Logs{None: true},
		Commands: config.Commands{
			Start:   []string{"lab", "start", "0"},
			Stop:    []string{"lab", "stop", "--slowly", "0"}, // overridden alone
			Running: []string{"lab", "running", "0"},
		},
	}
	if diff := cmp.Diff(wantBroker, broker); diff != "" {
		t.Errorf("broker differs (-want +got):\n%s", diff)
	}
	controller, _ := m.Node(3003)
	wantController := config.Node{
		Node:       cluster.Node{ID: 3003, Role: cluster.Controller, Host: "127.0.0.1", Port: 9093},
		Access:     config.Access{Kind: "local"},
		Properties: "/lab/controller-3003.properties",
		Logs:       config.Logs{Argv: []string{"lab", "logs", "3003"}},
		LogDirs:    []string{"/lab/data-3003"},
		Settings: []config.Setting{
			{Key: "log.dirs", Value: "/lab/data-3003"},
			{Key: "listener.name.CONTROLLER.sasl.jaas", Value: "${file:/secret:3003}"},
		},
		Commands: config.Commands{
			Format:  []string{"lab", "format", "3003", "{cluster_id}", "{metadata_version}", "/lab/controller-3003.properties"},
			Start:   []string{"lab", "start", "3003"},
			Stop:    []string{"lab", "stop", "3003"},
			Running: []string{"lab", "running", "3003"},
			Kill:    []string{"lab", "kill", "3003"},
		},
	}
	if diff := cmp.Diff(wantController, controller); diff != "" {
		t.Errorf("controller differs (-want +got):\n%s", diff)
	}
}

// YAML reads b1:9092 as one scalar wherever it stands, since no blank follows
// the colon; its library makes a mapping of it in a list within braces.
func TestAnAddressWithinBracesIsOneValue(t *testing.T) {
	base, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for bootstrap, want := range map[string][]string{
		`kafka: {version: 3.9.2, bootstrap: [b1:9092, 10.0.0.2:9092]}`: {"b1:9092", "10.0.0.2:9092"},
		`kafka: {bootstrap: ["b1:9092"], version: 3.9.2}`:              {"b1:9092"},
		`kafka: {bootstrap: [b1: 9092], version: 3.9.2}`:               nil, // a mapping indeed
		`kafka: {bootstrap: ["b1":9092], version: 3.9.2}`:              nil,
	} {
		text := regexp.MustCompile(`(?m)^    kafka:.*\n(      .*\n)*`).ReplaceAll(base, []byte("    "+bootstrap+"\n"))
		file, err := config.Parse("migrations.yaml", text)
		if want == nil {
			if err == nil || !strings.Contains(err.Error(), "a mapping, expected a single value") {
				t.Errorf("%s: %v", bootstrap, err)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", bootstrap, err)
		} else if got := file.Migrations[0].Kafka.Bootstrap; !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", bootstrap, got, want)
		}
	}
}

func TestAliasesMayRepeatAWholeBlock(t *testing.T) {
	m := load(t, "testdata/anchors.good.yaml")
	n, _ := m.Node(12)
	if diff := cmp.Diff([]string{"lab", "start", "12"}, n.Commands.Kill); diff != "" {
		t.Errorf("kill of an aliased list (-want +got):\n%s", diff)
	}
}

func TestAFileFromWindowsSaysTheSame(t *testing.T) {
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(data), `start: [lab, start, "{id}"]`, "start: [sh, -c, \"start &&\n          sleep 5\"]", 1)
	f, err := config.Parse("f.yaml", []byte("\ufeff"+strings.ReplaceAll(text, "\n", "\r\n")))
	if err != nil {
		t.Fatal(err)
	}
	if n, _ := f.Migrations[0].Node(0); n.Commands.Start[2] != "start && sleep 5" {
		t.Errorf("the command is %q", n.Commands.Start[2])
	}
	wide := []byte("\xff\xfe")
	for _, b := range data {
		wide = append(wide, b, 0)
	}
	if _, err := config.Parse("f.yaml", wide); err != nil {
		t.Errorf("saved as Unicode: %v", err)
	}
}

func TestAMissingFileIsTheSystemsError(t *testing.T) {
	_, err := config.Load(filepath.Join(t.TempDir(), "absent.yaml"))
	if !errors.Is(err, os.ErrNotExist) {
		t.Errorf("want not-exist, got %v", err)
	}
}

func FuzzHostileTextNeverPanics(f *testing.F) {
	files, _ := filepath.Glob("testdata/*.yaml")
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) > 4096 {
			return
		}
		_, err := config.Parse("f.yaml", data)
		var problems *config.Problems
		if err != nil && (!errors.As(err, &problems) || len(problems.List) == 0) {
			t.Errorf("an error without a problem: %v", err)
		}
	})
}

func load(t *testing.T, path string) config.Migration {
	t.Helper()
	f, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if len(f.Migrations) != 1 {
		t.Fatalf("want one migration, got %d", len(f.Migrations))
	}
	return f.Migrations[0]
}

// What stands in a comment is copied as often as what does not.
func TestTheExamplesOtherWaysAreTakenToo(t *testing.T) {
	data, err := os.ReadFile("../../migrations.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ active, other string }{
		{`      access: {kind: local} .*\n`, `(?m)^      # (access: \{kind: ssh.*)$`},
		{`(      - \{id: \d, host: b\d, rack: .\}\n)+`, `(?m)^      # (- \{id: 1-60.*)$`},
	} {
		text := regexp.MustCompile(c.other).ReplaceAll(data, []byte("      $1"))
		if bytes.Equal(text, data) {
			t.Errorf("the example has no comment like %s", c.other)
		}
		if _, err := config.Parse("migrations.yaml", regexp.MustCompile(c.active).ReplaceAll(text, nil)); err != nil {
			t.Error(err)
		}
	}
}
