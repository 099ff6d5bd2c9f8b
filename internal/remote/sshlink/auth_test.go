package sshlink

import (
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"migrator/internal/config"
	"migrator/internal/remote/sshtest"
)

func TestKeys(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	dir := t.TempDir()
	locked := filepath.Join(dir, "locked")
	public := sshtest.NewKey(t, locked, "open sesame")
	server.Authorize(public)
	other := filepath.Join(dir, "other")
	sshtest.NewKey(t, other)
	kept := filepath.Join(dir, "passphrase")
	write(t, kept, "open sesame\n")
	passphrase := func(text string) *config.SecretSource {
		t.Setenv("SSHLINK_PASSPHRASE_"+text[:4], text)
		return &config.SecretSource{Env: "SSHLINK_PASSPHRASE_" + text[:4]}
	}
	for _, tt := range []struct {
		name   string
		change func(*Way)
		says   []string // none: it works
	}{
		{"a key file", func(*Way) {}, nil},
		{"a locked key with its passphrase", func(w *Way) { w.KeyFile, w.Passphrase = locked, passphrase("open sesame") }, nil},
		{"a passphrase in a file", func(w *Way) { w.KeyFile, w.Passphrase = locked, &config.SecretSource{File: kept} }, nil},
		{"a passphrase that a command prints", func(w *Way) { w.KeyFile, w.Passphrase = locked, &config.SecretSource{Command: []string{"cat", kept}} }, nil},
		{"a locked key without one", func(w *Way) { w.KeyFile = locked }, []string{"protected by a passphrase", locked, "access.passphrase"}},
		{"a locked key with another passphrase", func(w *Way) { w.KeyFile, w.Passphrase = locked, passphrase("hunter2!") }, []string{"is wrong:", "SSHLINK_PASSPHRASE_hunt"}},
		{"a key that the host does not know", func(w *Way) { w.KeyFile = other }, []string{"authentication as " + server.User + " failed", other, "SHA256:", "authorized_keys"}},
		{"a user that the host does not have", func(w *Way) { w.User = "nosuchuser" }, []string{"authentication as nosuchuser failed", "access.user"}},
		{"a key file that is not there", func(w *Way) { w.KeyFile = other + "x" }, []string{other + "x", "no such file"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := NewWay(server.Access())
			tt.change(&w)
			_, err := try(t, newPool(t), w, "true")
			if len(tt.says) == 0 && err != nil {
				t.Fatal(err)
			}
			if len(tt.says) > 0 {
				says(t, err, tt.says...)
				if strings.Contains(err.Error(), "hunter2!") {
					t.Errorf("the passphrase is shown: %v", err)
				}
			}
		})
	}
}

// An expired certificate is refused with nothing but "permission denied"; who
// looks at the service must read why.
func TestAnAgentAndCertificates(t *testing.T) {
	dir := t.TempDir()
	ca := filepath.Join(dir, "ca")
	sshtest.NewKey(t, ca)
	server := sshtest.Start(t, "127.0.0.2", "TrustedUserCAKeys "+ca+".pub")
	for _, name := range []string{"good", "expired", "inagent"} {
		sshtest.NewKey(t, filepath.Join(dir, name))
	}
	sign(t, ca, filepath.Join(dir, "good"), ssh.UserCert, server.User, time.Hour)
	sign(t, ca, filepath.Join(dir, "expired"), ssh.UserCert, server.User, -time.Hour)
	w := NewWay(server.Access())
	w.KeyFile = filepath.Join(dir, "good")
	if _, err := try(t, newPool(t), w, "true"); err != nil {
		t.Errorf("a certificate: %v", err)
	}
	w.KeyFile = filepath.Join(dir, "expired")
	_, err := try(t, newPool(t), w, "true")
	says(t, err, "authentication as", "certificate", "expired at")

	w.KeyFile, w.Config = "", filepath.Join(dir, "none") // no key file of the usual names is looked for
	if err := os.WriteFile(w.Config, []byte("Host *\n  IdentityFile "+filepath.Join(dir, "absent")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SSH_AUTH_SOCK", "")
	_, err = try(t, newPool(t), w, "true")
	says(t, err, "no SSH key is available for", "SSH_AUTH_SOCK")
	t.Setenv("SSH_AUTH_SOCK", serveAgent(t, server.KeyFile))
	if _, err := try(t, newPool(t), w, "true"); err != nil {
		t.Errorf("with an agent: %v", err)
	}
	t.Setenv("OTHER_AGENT", os.Getenv("SSH_AUTH_SOCK"))
	t.Setenv("SSH_AUTH_SOCK", "")
	for said, works := range map[string]bool{"$OTHER_AGENT": true, os.Getenv("OTHER_AGENT"): true, "none": false} {
		text := "Host *\n  IdentityFile " + filepath.Join(dir, "absent") + "\n  IdentityAgent " + said + "\n"
		if err := os.WriteFile(w.Config, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := try(t, newPool(t), w, "true"); (err == nil) != works {
			t.Errorf("IdentityAgent %s: %v", said, err)
		}
	}
}

// sign writes a certificate beside a key.
func sign(t *testing.T, ca, key string, kind uint32, name string, life time.Duration) {
	t.Helper()
	signer, err := ssh.ParsePrivateKey(read(t, ca))
	if err != nil {
		t.Fatal(err)
	}
	public, _, _, _, err := ssh.ParseAuthorizedKey(read(t, key+".pub"))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	cert := &ssh.Certificate{Key: public, KeyId: "migrator", CertType: kind, ValidPrincipals: []string{name},
		ValidAfter: uint64(now.Add(-2 * time.Hour).Unix()), ValidBefore: uint64(now.Add(life).Unix())}
	if err := cert.SignCert(rand.Reader, signer); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(key+"-cert.pub", ssh.MarshalAuthorizedKey(cert), 0o600); err != nil {
		t.Fatal(err)
	}
}

func serveAgent(t *testing.T, files ...string) (socket string) {
	t.Helper()
	keys := agent.NewKeyring()
	for _, key := range files {
		private, err := ssh.ParseRawPrivateKey(read(t, key))
		if err != nil {
			t.Fatal(err)
		}
		if err := keys.Add(agent.AddedKey{PrivateKey: private}); err != nil {
			t.Fatal(err)
		}
	}
	socket = filepath.Join(t.TempDir(), "agent")
	l, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go agent.ServeAgent(keys, conn)
		}
	}()
	return socket
}

// A server counts every key that it does not know as a failure, and ends the
// connection after six: the agent of somebody with many keys never came to the
// right one.
func TestIdentitiesOnlyChoosesAmongTheKeysOfALargeAgent(t *testing.T) {
	dir := t.TempDir()
	ca := filepath.Join(dir, "ca")
	sshtest.NewKey(t, ca)
	server := sshtest.Start(t, "127.0.0.2", "TrustedUserCAKeys "+ca+".pub")
	var files []string
	for i := range 8 {
		files = append(files, filepath.Join(dir, fmt.Sprint("key", i)))
		sshtest.NewKey(t, files[i])
	}
	t.Setenv("SSH_AUTH_SOCK", serveAgent(t, append(files, server.KeyFile)...))
	sign(t, ca, files[7], ssh.UserCert, server.User, time.Hour)
	certificate := filepath.Join(dir, "certificate")
	write(t, certificate, string(read(t, files[7]+"-cert.pub")))
	public := filepath.Join(dir, "public") // its private half is in the agent alone
	write(t, public+".pub", string(read(t, server.KeyFile+".pub")))
	w := NewWay(server.Access())
	w.KeyFile, w.Config = "", filepath.Join(dir, "config")
	for text, works := range map[string]bool{
		"IdentityFile " + filepath.Join(dir, "absent") + "\n":                                      false,
		"IdentitiesOnly yes\nIdentityFile " + public + "\n":                                        true,
		"IdentitiesOnly yes\nIdentityFile " + public + ".pub\n":                                    true,
		"IdentitiesOnly yes\nIdentityFile " + files[0] + "\n":                                      false,
		"IdentitiesOnly yes\nIdentityFile " + files[0] + "\nCertificateFile " + certificate + "\n": true,
	} {
		write(t, w.Config, text)
		_, err := try(t, newPool(t), w, "true")
		if (err == nil) != works {
			t.Errorf("%s%v", text, err)
		}
	}
}
