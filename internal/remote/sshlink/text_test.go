package sshlink

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/remote/sshtest"
)

// The SSH library reports only "ssh: no key found" for such files.
func TestReadKey_ExplainsWrongFileType(t *testing.T) {
	dir := t.TempDir()
	good := filepath.Join(dir, "good")
	sshtest.NewKey(t, good)
	key, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	public, err := os.ReadFile(good + ".pub")
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct{ text, want string }{
		"saved on Windows":   {"\ufeff" + strings.ReplaceAll(string(key), "\n", "\r\n"), ""},
		"UTF-16, no mark":    {"-\x00-\x00", "line 1 contains a NUL byte"},
		"empty":              {" \r\n", "it is empty"},
		"PuTTY key":          {"PuTTY-User-Key-File-3: ssh-ed25519\r\nEncryption: none\r\n", "a PuTTY key: export it as an OpenSSH key"},
		"public key":         {string(public), "a public key"},
		"public, for TLS":    {"-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n", "a public key"},
		"public, RFC 4716":   {"---- BEGIN SSH2 PUBLIC KEY ----\nAAAA\n---- END SSH2 PUBLIC KEY ----\n", "a public key"},
		"a certificate":      {"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n", "a TLS certificate"},
		"pasted in one line": {string(bytes.ReplaceAll(key, []byte("\n"), []byte(" "))), "whose lines were joined"},
		"something else":     {"hello\n", "the file contains no private key"},
	} {
		path := filepath.Join(dir, "key")
		write(t, path, tt.text)
		_, err := readKey(t.Context(), login{}, path, nil)
		if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), path)) {
			t.Errorf("%s: got %v, want %q", name, err, tt.want)
		}
	}
}

// ssh treats a byte order mark as part of the first hostname, and reports only that the host is
// unknown.
func TestKnownHosts_ReportsUnreadableEncoding(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	w := NewWay(server.Access())
	known, err := os.ReadFile(w.KnownHosts)
	if err != nil {
		t.Fatal(err)
	}
	w.KnownHosts = filepath.Join(t.TempDir(), "known_hosts")
	write(t, w.KnownHosts, "\ufeff"+string(known))
	_, err = try(t, newPool(t), w, "true")
	says(t, err, "the SSH host key is unknown", w.KnownHosts+" was saved with a byte order mark")
	write(t, w.KnownHosts, strings.ReplaceAll(string(known), "\n", "\r\n"))
	if _, err := try(t, newPool(t), w, "true"); err != nil {
		t.Errorf("with Windows line endings: %v", err)
	}
}
