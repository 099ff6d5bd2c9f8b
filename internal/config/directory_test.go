package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

// clusterFile returns a complete migrations.yaml for a cluster with unique hosts.
func clusterFile(t *testing.T, name, more string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer("name: small", "name: "+name, "127.0.0.1", name+".example.com", "/lab/", "/"+name+"/").Replace(string(data))
	return more + text
}

func writeConfigDir(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.ReplaceAll(text, "FOLDER", dir)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestLoad_MergesDirectory(t *testing.T) {
	const users = "service: {users: FOLDER/people.yaml}\n"
	dir := writeConfigDir(t, map[string]string{
		"20-orders.yaml": clusterFile(t, "orders", ""), "10-payments.yml": clusterFile(t, "payments", ""),
		"service.yaml": users, "people.yaml": "- {name: ann}\n",
		".hidden.yaml": "[", "orders.yaml.bak": "[", "notes.txt": "[",
	})
	if err := os.Mkdir(filepath.Join(dir, "old.yaml"), 0o700); err != nil {
		t.Fatal(err)
	}
	f, err := config.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, m := range f.Migrations {
		names = append(names, m.Name+" of "+filepath.Base(m.RehearsalAt.File))
	}
	if diff := cmp.Diff([]string{"payments of 10-payments.yml", "orders of 20-orders.yaml"}, names); diff != "" {
		t.Errorf("migrations differ (-want +got):\n%s", diff)
	}
	if f.Path != dir || f.Service.Users != filepath.Join(dir, "people.yaml") {
		t.Errorf("path %s, users %s", f.Path, f.Service.Users)
	}
}

func TestLoad_DirectoryErrorsNameTheFile(t *testing.T) {
	payments := clusterFile(t, "payments", "")
	for name, c := range map[string]struct {
		files map[string]string
		want  []string // one per line of the error
	}{
		"duplicate name": {map[string]string{"a.yaml": payments, "b.yaml": strings.Replace(clusterFile(t, "orders", ""), "name: orders", "name: payments", 1)},
			[]string{`/b.yaml:2:11: migrations[0].name: "payments" is already the name of migrations[0] of FOLDER/a.yaml`}},
		"duplicate service section": {map[string]string{"a.yaml": clusterFile(t, "payments", "service: {users: /u}\n"), "b.yaml": clusterFile(t, "orders", "service: {users: /u}\n")},
			[]string{"/b.yaml:1:1: service: FOLDER/a.yaml already has a `service` section, and only one file may have it"}},
		"shared properties file": {map[string]string{"a.yaml": payments, "b.yaml": strings.Replace(clusterFile(t, "orders", ""), "/orders/broker-{id}", "/payments/broker-{id}", 1)},
			[]string{"/b.yaml:28:9: migrations[0].brokers[0]: the file /payments/broker-0.properties is already used by migrations[0].brokers[0] of FOLDER/a.yaml, and two nodes cannot share it"}},
		"errors in two files": {map[string]string{"a.yaml": strings.Replace(payments, "3.9.2", "3.9", 1), "b.yaml": strings.Replace(clusterFile(t, "orders", ""), "id: 0", "id: x", 1)},
			[]string{`/a.yaml:4:22: migrations[0].kafka.version: "3.9" is malformed`, `/b.yaml:28:13: migrations[0].brokers[0].id: "x" is not a node ID`}},
		"invalid YAML":                {map[string]string{"a.yaml": payments, "b.yaml": "migrations: \x01"}, []string{"/b.yaml:1:13: contains a control character"}},
		"no file":                     {map[string]string{"a.txt": payments}, []string{":1:1: this directory contains no .yaml file: add one for each cluster"}},
		"no cluster":                  {map[string]string{"a.yaml": "service: {users: /u}\n"}, []string{"/a.yaml:1:1: migrations: missing"}},
		"two approvals without users": {map[string]string{"a.yaml": payments + "    approvals: 2\n", "b.yaml": clusterFile(t, "orders", "")}, []string{"/a.yaml:37:16: migrations[0].approvals: two approvals require individual"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := writeConfigDir(t, c.files)
			_, err := config.Load(dir)
			if err == nil {
				t.Fatal("Load succeeded, want an error")
			}
			lines := strings.Split(err.Error(), "\n")
			for i, want := range c.want {
				if len(lines) != len(c.want) || !strings.HasPrefix(lines[i], dir+strings.ReplaceAll(want, "FOLDER", dir)) {
					t.Errorf("got  %s\nwant %s", err, want)
				}
			}
		})
	}
}
