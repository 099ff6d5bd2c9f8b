package sshlink

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"migrator/internal/config"
	"migrator/internal/remote/sshtest"
)

// plainKey is a public key as known_hosts has it.
func plainKey(key ssh.PublicKey) string {
	return strings.TrimSpace(string(ssh.MarshalAuthorizedKey(key)))
}

func TestHowKnownHostsMayNameAHost(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	fields := strings.Fields(string(read(t, server.Known)))
	key := strings.Join(fields[1:], " ")
	other := plainKey(sshtest.NewKey(t, filepath.Join(t.TempDir(), "other")))
	port := strconv.Itoa(server.Port)
	full := "[127.0.0.2]:" + port
	for _, tt := range []struct {
		name, known, alias string
		says               []string // none: it is let in
	}{
		{name: "hashed", known: knownhosts.HashHostname(full) + " " + key},
		{name: "a wildcard", known: "127.0.0.* " + key},
		{name: "a wildcard with a port", known: "[127.0.0.*]:" + port + " " + key},
		{name: "without its port", known: "127.0.0.2 " + key},
		{name: "an alias stands without the port", alias: "kafka-1", known: "kafka-1 " + key},
		{name: "an alias that is not there", alias: "kafka-1", known: full + " " + key, says: []string{"host key is unknown", "no entry for kafka-1", "-p " + port + " 127.0.0.2 | sed 's/^[^# ][^ ]*/kafka-1/' >> "}},
		{name: "one that is excluded", known: "127.0.0.*,!127.0.0.2 " + key, says: []string{"host key is unknown"}},
		{name: "a revoked key", known: full + " " + key + "\n@revoked * " + key, says: []string{":2 marks as revoked"}},
		{name: "another key without its port", known: "127.0.0.2 " + other, says: []string{"host key is unknown"}},
		{name: "an authority, and no certificate of it", known: "@cert-authority " + full + " " + other, says: []string{"host key is unknown"}},
		{name: "another key", known: full + " " + other, says: []string{"has changed"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := NewWay(server.Access())
			w.KnownHosts, w.Config = filepath.Join(t.TempDir(), "known_hosts"), filepath.Join(t.TempDir(), "config")
			write(t, w.KnownHosts, tt.known+"\n")
			write(t, w.Config, "")
			if tt.alias != "" {
				write(t, w.Config, "HostKeyAlias "+tt.alias+"\n")
			}
			_, err := try(t, newPool(t), w, "true")
			if len(tt.says) > 0 {
				says(t, err, tt.says...)
			} else if err != nil {
				t.Error(err)
			}
			sameAsSSH(t, server, w, err == nil)
		})
	}
}

// sameAsSSH sees whether ssh itself lets the host pass or not.
func sameAsSSH(t *testing.T, server *sshtest.Server, w Way, want bool) {
	t.Helper()
	out, err := exec.Command("ssh", "-F", w.Config, "-i", w.KeyFile, "-p", strconv.Itoa(w.Port), "-o", "UserKnownHostsFile="+w.KnownHosts,
		"-o", "GlobalKnownHostsFile=none", "-o", "StrictHostKeyChecking=yes", "-o", "BatchMode=yes", w.User+"@"+w.Host, "true").CombinedOutput()
	if (err == nil) != want {
		t.Errorf("ssh says otherwise: %v, %s", err, out)
	}
}

// The line that the message advises must help whoever types it.
func TestTheAdvisedKeyscanLineMakesTheHostKnown(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	for _, text := range []string{"", "HostKeyAlias kafka-1\n"} {
		w := NewWay(server.Access())
		dir := t.TempDir()
		w.KnownHosts, w.Config = filepath.Join(dir, "known_hosts"), filepath.Join(dir, "config")
		write(t, w.Config, text)
		_, err := try(t, newPool(t), w, "true")
		says(t, err, "host key is unknown")
		_, line, _ := strings.Cut(err.Error(), "on the host's console. Only if they match, run: ")
		if out, err := exec.Command("sh", "-c", line).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v, %s", line, err, out)
		}
		if _, err := try(t, newPool(t), w, "true"); err != nil {
			t.Errorf("after %s: %v", line, err)
		}
	}
	w := NewWay(server.Access())
	w.KnownHosts, w.Config = "", filepath.Join(t.TempDir(), "config")
	write(t, w.Config, "UserKnownHostsFile /dev/null\n")
	_, err := try(t, newPool(t), w, "true")
	says(t, err, "access.known_hosts")
	if strings.Contains(err.Error(), ">> /dev/null") {
		t.Errorf("it advises to write into nothing: %v", err)
	}
}

func TestWhatAllUsersKnowCountsToo(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	w := NewWay(server.Access())
	dir := t.TempDir()
	global := filepath.Join(dir, "global")
	w.KnownHosts, w.Config = filepath.Join(dir, "none"), filepath.Join(dir, "config")
	write(t, w.Config, "GlobalKnownHostsFile "+global+"\n")
	write(t, global, string(read(t, server.Known)))
	if _, err := try(t, newPool(t), w, "true"); err != nil {
		t.Error(err)
	}
	_, key, _ := strings.Cut(string(read(t, server.Known)), " ")
	write(t, global, "@revoked * "+key)
	w.KnownHosts = server.Known
	_, err := try(t, newPool(t), w, "true")
	says(t, err, global+":1 marks as revoked")
}

// An authority signs keys of any kind; its own is often of another one.
func TestAnAuthorityWhoseKeyIsOfAnotherKind(t *testing.T) {
	dir := t.TempDir()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	block, err := ssh.MarshalPrivateKey(private, "")
	if err != nil {
		t.Fatal(err)
	}
	ca := filepath.Join(dir, "ca")
	write(t, ca, string(pem.EncodeToMemory(block)))
	authority, err := ssh.NewPublicKey(private.Public())
	if err != nil {
		t.Fatal(err)
	}
	host := filepath.Join(dir, "host")
	server := sshtest.Start(t, "127.0.0.2", "HostCertificate "+host+"-cert.pub")
	write(t, host+".pub", string(read(t, filepath.Join(server.Dir, "host_key.pub"))))
	w := NewWay(server.Access())
	w.Config, w.KnownHosts = filepath.Join(dir, "config"), filepath.Join(dir, "known_hosts")
	write(t, w.Config, "")
	for known, life := range map[string]time.Duration{"127.0.0.*": time.Hour, "127.0.0.2": time.Hour, "[127.0.0.2]:" + strconv.Itoa(server.Port): time.Hour, "127.0.0.2,*": -time.Hour} {
		sign(t, ca, host, ssh.HostCert, "127.0.0.2", life)
		server.Down()
		server.Up()
		write(t, w.KnownHosts, "@cert-authority "+known+" "+plainKey(authority)+"\n")
		_, err := try(t, newPool(t), w, "true")
		if (err == nil) != (life > 0) {
			t.Errorf("%s, valid for %s: %v", known, life, err)
		}
		sameAsSSH(t, server, w, err == nil)
	}
}

// A host that was set up anew with a key of another kind did not show it.
func TestAHostWithAKeyOfAnotherKindShowsBoth(t *testing.T) {
	server := sshtest.Start(t, "127.0.0.2")
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	old, err := ssh.NewPublicKey(private.Public())
	if err != nil {
		t.Fatal(err)
	}
	fields := strings.Fields(string(read(t, server.Known)))
	write(t, server.Known, fields[0]+" "+plainKey(old)+"\n")
	now, _, _, _, err := ssh.ParseAuthorizedKey([]byte(strings.Join(fields[1:], " ")))
	if err != nil {
		t.Fatal(err)
	}
	_, err = try(t, newPool(t), NewWay(server.Access()), "true")
	says(t, err, "has changed", ssh.FingerprintSHA256(old), ssh.FingerprintSHA256(now), "ssh-keygen -R")
}

func TestAHostWithAnIPv6Address(t *testing.T) {
	if _, err := os.Stat("/proc/net/if_inet6"); err != nil {
		t.Skip("this machine has no IPv6")
	}
	server := sshtest.Start(t, "::1")
	p := newPool(t)
	if out, err := try(t, p, NewWay(server.Access()), "echo $SSH_CONNECTION"); err != nil || !strings.HasPrefix(out, "::1 ") {
		t.Errorf("%q, %v", out, err)
	}
	bastion := server.Access()
	bastion.SSH.Jump = bastion.SSH.User + "@[::1]:" + strconv.Itoa(server.Port)
	if _, err := try(t, p, NewWay(config.Access{Host: "::1", SSH: bastion.SSH}), "true"); err != nil {
		t.Errorf("as its own jump host: %v", err)
	}
}
