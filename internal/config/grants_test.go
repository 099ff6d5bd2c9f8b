package config_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestListedGrants_RevokeDespiteOtherErrors(t *testing.T) {
	const (
		ann     = `- {name: ann, role: approver, hash: "` + testHash + "\"}\n"
		bob     = "- name: bob\n  role: operator\n  hash: " + testHash + "\n"
		users   = "  users: DIR/users.txt\n"
		login   = "  url: https://ops.example\n  login: {issuer: 'https://sso.example', client_id: m, roles: [{value: sre, role: operator}]}\n"
		service = "service:\n" + users + login
		broken  = "migrations:\n  - name: [\n"
		invalid = "migrations: [{name: a, typo: 1, kafka: {client_properties: DIR/absent}}]\n"
		tokens  = "the token of ann; the token of bob"
	)
	edit := strings.ReplaceAll
	before := config.Grants{Users: []config.User{{Name: "ann", Role: config.Approver, Hash: testHash}, {Name: "bob", Role: config.Operator, Hash: testHash}},
		Login: &config.Login{Issuer: "https://sso.example", ClientID: "m", Name: "email", Claim: "groups", Roles: []config.LoginRole{{Value: "sre", Role: config.Operator}}}}
	for name, c := range map[string]struct{ service, users, revoked string }{
		"no change":            {service, ann + bob, ""},
		"higher roles":         {edit(service, "operator", "approver"), ann + edit(bob, "operator", "approver") + edit(ann, "ann", "eve"), ""},
		"unreadable secret":    {edit(service, "m,", "m, client_secret: {file: DIR/absent},"), ann, "the token of bob"},
		"commented out":        {service, "#" + ann + bob, "the token of ann"},
		"Latin-1 comment":      {service, ann + "# M\xfcller has left\n", "the token of bob"},
		"rotated":              {service, edit(ann, "ja6", "xx6") + bob, "the token of ann"},
		"rotated by appending": {service, ann + bob + edit(ann, "ja6", "xx6"), "the token of ann"},
		"lower role":           {service, edit(ann, "approver", "viewer") + bob, "the role approver of the token of ann"},
		"invalid role":         {service, edit(ann, "approver", "none") + bob, "the token of ann"},
		"unknown key":          {service, ann + bob + "  disabled: true\n", "the token of bob"},
		"broken entry":         {service, ann[:20] + "\n" + bob, "the token of ann"},
		"empty users file":     {service, "", tokens},
		"missing users file":   {edit(service, "users.txt", "absent"), ann + bob, tokens},
		"no users key":         {"service:\n" + login, ann + bob, tokens},
		"no login":             {"service:\n" + users, ann + bob, "the logins of sre"},
		"lower login role":     {edit(service, "operator", "viewer"), ann + bob, "the role operator of the logins of sre"},
		"other issuer":         {edit(service, "sso.", "new."), ann + bob, "the logins of sre"},
		"broken section":       {service + "  a: [\n", ann, "the token of bob; the logins of sre"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, text := range []string{c.service + invalid, c.service + broken, broken + c.service} {
				dir := t.TempDir()
				file, usersFile := filepath.Join(dir, "m.yaml"), filepath.Join(dir, "users.txt")
				if err := errors.Join(os.WriteFile(file, []byte(edit(text, "DIR", dir)), 0o600), os.WriteFile(usersFile, []byte(c.users), 0o600),
					os.Symlink("absent", filepath.Join(dir, "a.yaml"))); err != nil {
					t.Fatal(err)
				}
				for _, path := range []string{file, dir} {
					kept, revoked := before.Within(config.File{Path: path, Service: config.Service{Users: usersFile}}.ListedGrants())
					_, gained := kept.Within(before)
					_, lost := before.Within(kept)
					if got := strings.Join(revoked, "; "); got != c.revoked || !slices.Equal(lost, revoked) || len(gained) > 0 || !kept.Required {
						t.Errorf("revoked %q, lost %q and gained %q with\n%s", got, lost, gained, text)
					}
					if kept.Allows("carol", before.Login.Grant(config.Operator), config.Operator) == strings.Contains(c.revoked, "logins") {
						t.Error("the approval of a login does not follow its role")
					}
				}
			}
		})
	}
}

func TestListedGrants_AnOutdatedCopyKeepsNoAccess(t *testing.T) {
	entry := func(name string) string { return "- {name: " + name + `, role: viewer, hash: "` + testHash + "\"}\n" }
	before := config.Grants{Users: []config.User{{Name: "ann", Role: config.Viewer, Hash: testHash}, {Name: "bob", Role: config.Viewer, Hash: testHash}}}
	for _, outdated := range []string{"a.yaml", "z.yaml"} {
		dir := t.TempDir()
		for name, text := range map[string]string{"old": entry("ann") + entry("bob"), "new": entry("ann"),
			outdated: "service:\n  users: " + dir + "/old\n", "m.yaml": "service:\n  users: " + dir + "/new\n"} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, revoked := before.Within(config.File{Path: dir}.ListedGrants()); !slices.Equal(revoked, []string{"the token of bob"}) {
			t.Errorf("beside %s, revoked %q", outdated, revoked)
		}
	}
}

func TestAllows_NeedsTheGrantOfTheApproval(t *testing.T) {
	ann := config.User{Name: "ann", Role: config.Approver, Hash: testHash}
	login := &config.Login{Roles: []config.LoginRole{{Value: "sre", Role: config.Approver}}}
	grants := config.Grants{Users: []config.User{ann}, Login: login}
	for grant, want := range map[string]bool{ann.Grant(): true, login.Grant(config.Approver): true, "": false} {
		if grants.Allows("ann", grant, config.Approver) != want {
			t.Errorf("grant %q: want %t", grant, want)
		}
	}
}
