package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

const testHash = "$2a$10$ja6oM0GHU12gFud044xgy.a9zsj6k2r.Jl/fuMHWnND1eIUKncoG2"

func loadUsers(t *testing.T, text string) ([]config.User, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "users.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return config.LoadUsers(path)
}

func TestLoadUsers_ParsesList(t *testing.T) {
	got, err := loadUsers(t, "# the night shift\n- {name: ann@example.com, role: approver, hash: \""+testHash+"\"}\n- {name: bob, role: viewer, hash: \""+testHash+"\"}\n")
	want := []config.User{{Name: "ann@example.com", Role: config.Approver, Hash: testHash}, {Name: "bob", Role: config.Viewer, Hash: testHash}}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestLoadUsers_ReportsErrorsWithPositions(t *testing.T) {
	const rest = `, hash: "` + testHash + `"}` + "\n"
	for name, row := range map[string]struct{ text, want string }{
		"no users":                {"# nobody yet\n", "migrator service token"},
		"unknown role":            {"- {name: ann, role: admin" + rest, `1:21: [0].role: "admin" is not valid`},
		"no role":                 {"- {name: ann" + rest, "[0].role: missing"},
		"token instead of a hash": {"- {name: ann, role: viewer, hash: ann.hunter2}", "[0].hash: not a bcrypt hash"},
		"excessive bcrypt cost":   {"- {name: ann, role: viewer, hash: \"" + strings.Replace(testHash, "$10$", "$31$", 1) + "\"}", "[0].hash: not a bcrypt hash"},
		"duplicate name":          {"- {name: ann, role: viewer" + rest + "- {name: Ann, role: approver" + rest, "[1].name: Ann is listed twice"},
		"reserved name":           {"- {name: migrator, role: viewer" + rest, "[0].name"},
		"unknown key":             {"- {name: ann, role: viewer, admin: yes" + rest, "unknown key"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := loadUsers(t, row.text); err == nil || !strings.Contains(err.Error(), row.want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("got %v, want %q", err, row.want)
			}
		})
	}
}

func TestApprovals_TwoRequireDistinctUsers(t *testing.T) {
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.TrimRight(string(data), "\n") + "\n    approvals: 2\n"
	if _, err := config.Parse("f.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), "migrations[0].approvals: two approvals require individual") {
		t.Errorf("without users: %v", err)
	}
	f, err := config.Parse("f.yaml", []byte("service: {users: /etc/users.yaml}\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	accounts := []config.User{{Name: "ann", Role: config.Approver}, {Name: "otto", Role: config.Operator}, {Name: "bob", Role: config.Approver}}
	if _, err := f.ByWhom(accounts[:2]); err == nil || !strings.Contains(err.Error(), "lists 1 with the role approver") {
		t.Errorf("with one approver: %v", err)
	}
	known, err := f.ByWhom(accounts)
	if diff := cmp.Diff([]string{"ann", "bob"}, known.Migrations[0].Approvers); diff != "" || err != nil {
		t.Errorf("%v; approvers (-want +got):\n%s", err, diff)
	}
}
