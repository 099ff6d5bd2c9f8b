package config

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestManager_IsInferredFromStartCommand(t *testing.T) {
	for start, want := range map[string]*Manager{
		"systemctl start kafka":                           {Kind: "systemd", Program: []string{"systemctl"}, Unit: "kafka"},
		"sudo -n /usr/bin/systemctl start --no-block k@1": {Kind: "systemd", Program: []string{"sudo", "-n", "/usr/bin/systemctl"}, Unit: "k@1"},
		"docker -H unix:///run/d.sock start kafka-1":      {Kind: "docker", Program: []string{"docker", "-H", "unix:///run/d.sock"}, Unit: "kafka-1"},
		"podman start kafka-1":                            {Kind: "docker", Program: []string{"podman"}, Unit: "kafka-1"},
		"docker compose up -d kafka":                      nil,
		"systemctl start kafka zookeeper":                 nil,
		"systemctl restart kafka":                         nil,
		"/opt/kafka/start kafka":                          nil,
		"start systemctl":                                 nil,
		"":                                                nil,
	} {
		got, ok := Node{Commands: Commands{Start: strings.Fields(start)}}.Manager()
		if ok != (want != nil) {
			t.Errorf("%q: known %v, want %v", start, ok, want != nil)
			continue
		}
		if want != nil {
			if diff := cmp.Diff(*want, got); diff != "" {
				t.Errorf("%q: %s", start, diff)
			}
		}
	}
}

func TestUnit_RequiresSystemdOnNodeHost(t *testing.T) {
	for start, want := range map[string]string{
		"systemctl start kafka":                           "kafka.service",
		"sudo -n /usr/bin/systemctl start --no-block k@1": "k@1.service",
		"doas systemctl -q start kafka.service":           "kafka.service",
		"systemctl -H b2 start kafka":                     "",
		"systemctl -qHb2 start kafka":                     "",
		"systemctl start --host=b2 kafka":                 "",
		"sudo systemctl -M box start kafka":               "",
		"systemctl --machine box start kafka":             "",
		"systemctl --user start kafka":                    "",
		"ssh b2 systemctl start kafka":                    "",
		"sudo -n ssh b2 systemctl start kafka":            "",
		"docker exec box systemctl start kafka":           "",
		"docker start kafka":                              "",
		"/opt/kafka/start kafka":                          "",
	} {
		for _, kind := range []string{"ssh", "local", "wrapper", "manual"} {
			got, ok := Node{Access: Access{Kind: kind}, Commands: Commands{Start: strings.Fields(start)}}.Unit()
			wantUnit := want
			if kind == "wrapper" || kind == "manual" {
				wantUnit = ""
			}
			if got != wantUnit || ok != (wantUnit != "") {
				t.Errorf("%q through %s: %q, %v; want %q", start, kind, got, ok, wantUnit)
			}
		}
	}
}

func TestManager_EnableAndDisableCommands(t *testing.T) {
	for start, want := range map[string][2]string{
		"sudo -n systemctl start k@1": {"sudo -n systemctl enable k@1", "sudo -n systemctl disable k@1"},
		"docker start kafka-1":        {"docker update --restart=unless-stopped kafka-1", "docker update --restart=no kafka-1"},
		"podman start kafka-1":        {"", ""},
	} {
		m, _ := Node{Commands: Commands{Start: strings.Fields(start)}}.Manager()
		if got := [2]string{strings.Join(m.Enable(), " "), strings.Join(m.Disable(), " ")}; got != want {
			t.Errorf("%q: %q, want %q", start, got, want)
		}
	}
}

func TestNodeUser_AcceptsNameOrID(t *testing.T) {
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for user, valid := range map[string]bool{"kafka": true, "kafka:kafka": true, "1000": true, `"1000:0"`: true, `'CORP\kafka'`: true, "-R": false, `"a b"`: false, `""`: false, "[a]": false} {
		text := strings.ReplaceAll(string(data), "    controller_defaults:\n", "    controller_defaults:\n      user: "+user+"\n")
		f, err := Parse("f.yaml", []byte(text))
		if err == nil != valid {
			t.Errorf("%s: %v", user, err)
		}
		if err == nil && f.Migrations[0].Nodes[len(f.Migrations[0].Nodes)-1].User != strings.Trim(user, `"'`) {
			t.Errorf("%s is not the controller's user", user)
		}
	}
}
