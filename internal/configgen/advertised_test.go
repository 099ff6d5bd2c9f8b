package configgen

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestWithAdvertised(t *testing.T) {
	n := cluster.Node{ID: 1, Role: cluster.Controller, Host: "c1", Port: 9093}
	const combined = "process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
	for name, c := range map[string]struct{ file, want string }{
		"wildcard":              {"listeners=CONTROLLER://:9093\n", "CONTROLLER://c1:9093"},
		"other bind address":    {"listeners=CONTROLLER://172.17.0.2:9093\n", "CONTROLLER://c1:9093"},
		"same bind address":     {"listeners=CONTROLLER://c1:9093\n", ""},
		"operator's choice":     {"advertised.listeners=controller://alias:9093\n", "controller://alias:9093"},
		"placeholder host":      {"advertised.listeners=CONTROLLER://${env:HOST}:9093\n", "CONTROLLER://${env:HOST}:9093"},
		"sample file":           {"advertised.listeners=CONTROLLER://localhost:9093\n", "CONTROLLER://c1:9093"},
		"advertised wildcard":   {"advertised.listeners=CONTROLLER://:9093\n", "CONTROLLER://c1:9093"},
		"combined":              {combined, "PLAINTEXT://:9092,CONTROLLER://c1:9093"},
		"combined with the key": {combined + "advertised.listeners=PLAINTEXT://b1:9092\n", "PLAINTEXT://b1:9092,CONTROLLER://c1:9093"},
	} {
		after, err := WithAdvertised([]byte("controller.listener.names=CONTROLLER\n"+c.file), n)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		doc, _ := Parse(after)
		if got, _ := doc.Value(advertisedKey); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if again, _ := WithAdvertised(after, n); string(again) != string(after) {
			t.Errorf("%s: a second edit changes the file", name)
		}
	}
	if _, err := WithAdvertised([]byte("controller.listener.names=CONTROLLER\nadvertised.listeners=${env:ALL}\n"), n); err == nil {
		t.Error("a list that is a placeholder was edited")
	}
}

const wildcardController = "process.roles=controller\ncontroller.listener.names=CONTROLLER\nlisteners=CONTROLLER://:9093\ncontroller.quorum.voters=1@c1:9093\n"

func TestEdited_AdvertisesControllersOnly(t *testing.T) {
	for _, edit := range []Edit{ForKafka4, FindQuorum} {
		for _, role := range []cluster.Role{cluster.Controller, cluster.Broker} {
			n := cluster.Node{ID: 1, Role: role, Host: "c1", Port: 9093}
			out, err := Edited(n, edit, []byte(wildcardController), Settings{Quorum: Quorum{Voters: []cluster.Node{n}}}, nil)
			if got := strings.Contains(string(out.File), "advertised.listeners=CONTROLLER://c1:9093"); err != nil || got != (role == cluster.Controller) {
				t.Errorf("%s on a %s: %v\n%s", edit, role, err, out.File)
			}
		}
	}
}

func TestIsRelisted_AcceptsOnlyQuorumChanges(t *testing.T) {
	n := cluster.Node{ID: 1, Role: cluster.Controller, Host: "c1", Port: 9093}
	base, _, _ := strings.Cut(wildcardController, "controller.quorum.voters")
	const servers = "controller.quorum.bootstrap.servers=c1:9093\n"
	for added, want := range map[string]bool{
		servers: true,
		"advertised.listeners=CONTROLLER://c1:9093\n" + servers:    true,
		"advertised.listeners=CONTROLLER://other:9093\n" + servers: false,
		servers + "num.io.threads=2\n":                             false,
	} {
		if got := IsRelisted([]byte(wildcardController), []byte(base+added), n, []cluster.Node{n}, true); got != want {
			t.Errorf("%q: got %v", added, got)
		}
	}
}
