package sshlink

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

// configs are files that ssh itself reads too, and the hosts asked for.
var configs = map[string]struct{ text, hosts string }{
	"the first value counts": {"Host b1\n  User one\nHost *\n  User two\n  Port 2222\n", "b1 b2"},
	"patterns":               {"Host b? !b3 *.example.com\n  User one\nHost 10.0.0.?\n  User two\n", "b1 b3 b b10 x.example.com 10.0.0.1 10.0.0.12"},
	"tabs, quotes, equals signs and comments": {"# Host *\nHost\tb1\tb2 # two\n\tUser = \"one\"\n  IdentityFile '/a b/key'\n Port=2222\n", "b1 b2 b3"},
	"keys that add up":                        {"Host b1\n  IdentityFile /one\n  CertificateFile /c1\nHost *\n  IdentityFile /two\n  CertificateFile /c2\n  IdentitiesOnly yes\n", "b1 b2"},
	"several files":                           {"Host b1\n  UserKnownHostsFile /one \"/t w o\"\n  UserKnownHostsFile /three\n  GlobalKnownHostsFile /four /five\n", "b1"},
	"Match host with a list":                  {"Match host b1,b2\n  User one\nMatch all\n  Port 2222\n", "b1 b2 b3"},
	"Match with two conditions":               {"Host b2\n  User kafka\nMatch host b* user kafka\n  Port 2222\nMatch originalhost b1 !user root\n  Port 2223\n", "b1 b2 c1"},
	"Match host after HostName":               {"Host b1\n  HostName %h.example.com\nMatch host *.example.com\n  User one\nMatch originalhost b1\n  Port 2222\n", "b1 b2"},
	"Match exec that cannot matter":           {"Match exec false host b1\n  User one\nHost b2\n  Port 2222\n", "b2"},
	"a jump host and a command":               {"Host b1\n  ProxyJump ops@bastion:2222,inner\nHost *\n  ProxyCommand nc %h %p\n", "b1"},
	"none is said first":                      {"Host b1\n  ProxyJump none\nHost *\n  ProxyJump bastion\n", "b1 b2"},
	"an alias":                                {"Host b1\n  HostKeyAlias kafka-1\n  Port 2222\n", "b1"},
	"other files":                             {"Host b1\n  Include DIR/more*\nHost *\n  User last\n", "b1 b2"},
}

// A section that applied where ssh does not apply it, or the other way round,
// meant another user, port or jump host without an error.
func TestAnSSHConfigIsReadAsSSHReadsIt(t *testing.T) {
	if _, err := exec.LookPath("ssh"); err != nil {
		t.Skip("needs ssh, whose reading is compared (as root: make sshd)")
	}
	for name, c := range configs {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "config")
			write(t, path, strings.ReplaceAll(c.text, "DIR", dir))
			write(t, filepath.Join(dir, "more1"), "Port 2222\nHost b2\n  User never\nHost b1\n  IdentityFile /more\n")
			write(t, filepath.Join(dir, "more2"), "User more\n")
			for _, host := range strings.Fields(c.hosts) {
				l, err := resolve(Way{Host: host, SSH: config.SSH{Config: path}})
				if err != nil {
					t.Errorf("%s: %v", host, err)
					continue
				}
				if diff := cmp.Diff(asSSH(t, path, host), told(l)); diff != "" {
					t.Errorf("%s: ssh (-) and we (+):\n%s", host, diff)
				}
			}
		})
	}
}

// told is a login in the words of ssh -G.
func told(l login) map[string]string {
	out := map[string]string{"hostname": l.host, "port": l.port, "user": l.user, "hostkeyalias": l.alias,
		"certificatefile": strings.Join(l.certificates, " "), "globalknownhostsfile": strings.Join(l.globalHosts, " ")}
	if l.keysGiven {
		out["identityfile"] = strings.Join(l.keys, " ")
	}
	if l.jump != nil {
		out["proxyjump"] = l.jump.Host
	}
	for key, value := range out {
		if value == "" {
			delete(out, key)
		}
	}
	return out
}

// asSSH is what ssh would do, in as far as told says it.
func asSSH(t *testing.T, path, host string) map[string]string {
	t.Helper()
	text, err := exec.Command("ssh", "-G", "-F", path, host).Output()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch key {
		case "hostname", "port", "user", "hostkeyalias", "globalknownhostsfile":
			out[key] = value
		case "identityfile", "certificatefile":
			if !strings.HasPrefix(value, "~/") { // the usual names
				out[key] = strings.TrimSpace(out[key] + " " + value)
			}
		case "proxyjump":
			value = value[strings.LastIndexAny(value, ",@")+1:]
			out[key], _, _ = strings.Cut(value, ":")
		}
	}
	return out
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// An ssh_config that cannot be understood must not be passed over: it may say
// which host, user or jump host is meant.
func TestAnSSHConfigThatIsNotUnderstood(t *testing.T) {
	for text, want := range map[string]string{
		"Match exec true\n  User root\n":               "config:1: Match exec is not supported",
		"Host b1\nMatch host b1 exec \"test -e /x\"\n": "config:2: Match exec is not supported",
		"Match final all\n  User root\n":               "Match final is not supported",
		"Match tagged a\n  User root\n":                "access.config",
		"Host \"b1\n":                                  "config:1: unterminated quote",
		"Host b1\n  User\n":                            "config:2: user has no value",
		"Include DIR/config\n":                         "includes are nested",
		"Host *\n  ProxyCommand nc -X connect %h %p\n": "ProxyCommand is not supported",
		"Host *\n  ProxyJump bastion:http\n":           "jump host",
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, "config")
		write(t, path, strings.ReplaceAll(text, "DIR", dir))
		_, err := resolve(Way{Host: "b1", SSH: config.SSH{Config: path}})
		says(t, err, want)
	}
}
