package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func asUTF16(t *testing.T, mark unicode.BOMPolicy, text string) string {
	t.Helper()
	encoded, err := unicode.UTF16(unicode.LittleEndian, mark).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func TestParseClientProperties_KeepsTheCharactersOfAPassword(t *testing.T) {
	for name, c := range map[string]struct{ file, want string }{
		"ISO-8859-1":                    {"password=p\xe4ss\r\n", "päss"},
		"an escape":                     {`password=p\u20acss`, "p€ss"},
		"UTF-8, as Java reads it":       {"password=päss", "pÃ¤ss"},
		"UTF-8 with a mark, as in Java": {"\ufeff# saved by Notepad\r\npassword=päss", "pÃ¤ss"},
		"UTF-16":                        {asUTF16(t, unicode.UseBOM, "# 证书\r\npassword=pä€𝄞\r\n"), "pä€𝄞"},
		"UTF-16 with backslashes":       {asUTF16(t, unicode.UseBOM, `password=\€ \\€ \\\€ \u00e4`), `€ \€ \€ ä`},
	} {
		doc, err := ParseClientProperties([]byte(c.file))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got, _ := doc.Value("password"); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestConfigProviders_ReadUTF8(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "password")
	for class, c := range map[string]struct{ path, prefix string }{
		"FileConfigProvider":      {file, "password="},
		"DirectoryConfigProvider": {dir, ""},
	} {
		read := func(password string) (string, error) {
			if err := os.WriteFile(file, []byte(c.prefix+password), 0o600); err != nil {
				t.Fatal(err)
			}
			return provide(class, c.path, "password")
		}
		if got, err := read("pä€"); err != nil || got != "pä€" {
			t.Errorf("%s: %q, %v", class, got, err)
		}
		if _, err := read("p\xe4ss"); err == nil || !strings.Contains(err.Error(), file+": line 1 contains a character") {
			t.Errorf("%s with Latin-1: %v", class, err)
		}
	}
}

func TestReaders_NameAnUnsupportedEncoding(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	unmarked := asUTF16(t, unicode.IgnoreBOM, "security.protocol=SSL\n")
	load := func() error { _, err := Load(file); return err }
	for name, c := range map[string]struct {
		read       func() error
		text, want string
	}{
		"YAML in Windows-1252": {load, "migrations:\n# f\xfcr\n", file + ":2:4: contains a character that is damaged, or in an encoding"},
		"YAML in UTF-16":       {load, unmarked, file + ":1:2: contains a NUL byte"},
		"login":                {func() error { _, err := LoadLogin(file); return err }, unmarked, file + ":1:2: contains a NUL byte"},
		"client.properties":    {func() error { _, err := openClientFile(file, ""); return err }, unmarked, file + ": line 1 contains a NUL"},
		"krb5.conf":            {func() error { _, err := ReadKrb5Conf(file); return err }, unmarked, file + ": line 1 contains a NUL"},
		"JAAS":                 {func() error { _, err := JAASModule(file, "A"); return err }, "A {\n// f\xfcr\n};", "line 2 contains"},
	} {
		if err := os.WriteFile(file, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := c.read(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

func TestListedUsers_SurviveALatin1ByteInAnotherEntry(t *testing.T) {
	file := filepath.Join(t.TempDir(), "users.yaml")
	if err := os.WriteFile(file, []byte("- name: j\xfcrgen\n- name: anna\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if users := listedUsers(file); len(users) != 1 || users[0].Name != "anna" {
		t.Errorf("users %v, want only anna", users)
	}
}
