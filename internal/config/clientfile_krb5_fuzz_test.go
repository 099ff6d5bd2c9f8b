package config

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/base/textfile"
)

func FuzzKrb5Conf(f *testing.F) {
	f.Add([]byte("[libdefaults]\n default_realm = \"A\" # b\n ticket_lifetime = 1d 2h\n clockskew = 1:00\n[realms]\n A =\n {\n kdc = tcp/a:88, b\n c = {\n }\n }*\n[domain_realm]\n .a = A\n"))
	file := filepath.Join(f.TempDir(), "krb5.conf")
	f.Fuzz(func(t *testing.T, data []byte) {
		if text, _ := textfile.Decode(data); bytes.Contains(text, []byte("include")) {
			return // it would read this host's files
		}
		if err := os.WriteFile(file, data, 0o600); err != nil {
			t.Fatal(err)
		}
		c, _ := ReadKrb5Conf(file)
		c.KDCs()
		c.DomainRealms()
		for _, s := range c.settings {
			if s.Value() == "" || s.Duration() < 0 || strings.ContainsAny(s.String(), "\n\x1b") {
				t.Errorf("%q lasts %s", s, s.Duration())
			}
		}
	})
}
