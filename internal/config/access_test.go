package config_test

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

// withAccess returns the minimal migrations.yaml with the given default access for brokers, and an
// override for its only broker.
func withAccess(t *testing.T, common, own string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(data), "access: {kind: local}", "access: "+common, 1)
	return strings.Replace(text, "        host: 127.0.0.1\n", "        host: b0.example.com\n        rack: r1\n        access: "+own+"\n", 1)
}

// Ansible users write become: true. If it ran the program true, every command would appear to
// succeed.
func TestAccess_AcceptsAnsibleStyleBecome(t *testing.T) {
	for input, want := range map[string][]string{"yes": {"sudo", "-n"}, "true": {"sudo", "-n"}, "false": nil, "doas": {"doas"}, "[sudo, -n, -u, kafka]": {"sudo", "-n", "-u", "kafka"}} {
		n, _ := mustParse(t, editMinimal(t, "access: {kind: local}", "access: {kind: ssh, become: "+input+"}")).Node(0)
		if diff := cmp.Diff(want, n.Access.SSH.Become); diff != "" {
			t.Errorf("%s (-want +got):\n%s", input, diff)
		}
	}
}

func TestAccess_NodeOverridesDefaultsPerKey(t *testing.T) {
	ssh := func(host string, port int, user string) config.Access {
		return config.Access{Kind: "ssh", Host: host, SSH: config.SSH{User: user, Port: port, KeyFile: "/k", Become: []string{"sudo"}, MaxConnections: 2}}
	}
	const common = `{kind: ssh, user: kafka, key_file: /k, become: [sudo], address: "admin-{id}.example.com:2222"}`
	for name, c := range map[string]struct {
		common, own string
		want        config.Access
	}{
		"no override":                {common, `null`, ssh("admin-0.example.com", 2222, "kafka")},
		"address":                    {common, `{address: 10.0.0.7}`, ssh("10.0.0.7", 0, "kafka")},
		"address with a port":        {common, `{address: "[fe80::1]:22"}`, ssh("fe80::1", 22, "kafka")},
		"host and rack placeholders": {common, `{address: "{rack}-{host}"}`, ssh("r1-b0.example.com", 0, "kafka")},
		"port overrides the default address's port": {common, `{port: 2022}`, ssh("admin-0.example.com", 2022, "kafka")},
		"address overrides the default port":        {`{kind: ssh, port: 22, user: kafka, key_file: /k, become: [sudo]}`, `{address: "a:2022"}`, ssh("a", 2022, "kafka")},
		"user with the same kind":                   {common, `{kind: ssh, user: root}`, ssh("admin-0.example.com", 2222, "root")},
		"different kind inherits nothing":           {common, `{kind: local}`, config.Access{Kind: "local"}},
		"node's own directory":                      {`{kind: manual, files: /copies}`, `{files: /mine}`, config.Access{Kind: "manual", Files: "/mine"}},
		"default directory":                         {`{kind: manual, files: /copies}`, `{kind: manual}`, config.Access{Kind: "manual", Files: "/copies/0"}},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := config.Parse("f.yaml", []byte(withAccess(t, c.common, c.own)))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, f.Migrations[0].Nodes[0].Access); diff != "" {
				t.Errorf("access differs (-want +got):\n%s", diff)
			}
		})
	}
}

func TestAccess_ReportsErrorsAtTheirKey(t *testing.T) {
	const common = `{kind: ssh, user: kafka}`
	for own, want := range map[string]string{
		`{address: "root@b1"}`:               `31:27: migrations[0].brokers[0].access.address: "root@b1" includes a user: write user: root, and b1 here`,
		`{address: "b 1"}`:                   `access.address: "b 1" is not a valid SSH address: write host or host:port`,
		`{address: "b1:22", port: 23}`:       `access.address: "b1:22" includes a port, and ` + "`" + `port` + "`" + ` is also set: specify only one`,
		`{files: /x}`:                        `migrations[0].brokers[0].access.files: this key is not valid for ssh access`,
		`{kind: wrapper}`:                    `migrations[0].brokers[0].access.argv: missing: the prefix of every command`,
		`{kind: local, address: "b1"}`:       `migrations[0].brokers[0].access.address: this key is not valid for local access`,
		`{address: "b[1:3]"}`:                `access.address: "b[1:3]" is not a valid SSH address`,
		`{kind: ssh, max_connections: many}`: `migrations[0].brokers[0].access.max_connections: "many" must be`,
	} {
		_, err := config.Parse("f.yaml", []byte(withAccess(t, common, own)))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v\nwant %s", own, err, want)
		}
	}
}

func TestAccess_PairsAddressRangeWithIDs(t *testing.T) {
	f, err := config.Parse("f.yaml", []byte(withNodes(t, `{id: 1-2, host: "b[01:02].example.com", access: {kind: ssh, address: "b[01:02].mgmt.example.com:2022"}}`, "")))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"b01.mgmt.example.com", "b02.mgmt.example.com"} {
		if a := f.Migrations[0].Nodes[i].Access; a.Host != want || a.SSH.Port != 2022 {
			t.Errorf("node %d: %s:%d, want %s:2022", i+1, a.Host, a.SSH.Port, want)
		}
	}
}

// The forwarded ports of one gateway lead to different hosts, which may use the same paths.
func TestAccess_GatewayPortsAreDistinctHosts(t *testing.T) {
	const two = `{id: 1, host: gate, properties: /etc/server.properties, access: {kind: ssh, address: "gate:2201"}}
{id: 2, host: gate, properties: /etc/server.properties, access: {kind: ssh, address: "gate:%s"}}`
	if _, err := config.Parse("f.yaml", []byte(withNodes(t, strings.Replace(two, "%s", "2202", 1), ""))); err != nil {
		t.Error(err)
	}
	if _, err := config.Parse("f.yaml", []byte(withNodes(t, strings.Replace(two, "%s", "2201", 1), ""))); err == nil || !strings.Contains(err.Error(), "two nodes cannot share it") {
		t.Errorf("the same address twice: %v", err)
	}
}
