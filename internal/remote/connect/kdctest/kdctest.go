// Package kdctest runs a real MIT Kerberos KDC for tests. `make kdc` installs it.
package kdctest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"migrator/internal/base/sleep"
)

// Realm is that of every KDC.
const Realm = "EXAMPLE.COM"

// KDC listens on loopback until the test ends.
type KDC struct {
	Dir     string
	Address string
	Conf    string // a krb5.conf for Java and for MIT's tools

	t       testing.TB
	process *exec.Cmd
}

// Start creates the realm and starts its KDC.
func Start(t testing.TB) *KDC {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	k := &KDC{t: t, Dir: dir, Address: listener.Addr().String(), Conf: filepath.Join(dir, "krb5.conf")}
	conf := fmt.Sprintf(`[libdefaults]
default_realm = %[1]s
dns_lookup_kdc = false
udp_preference_limit = 1
[kdcdefaults]
kdc_listen = %[2]s
kdc_tcp_listen = %[2]s
[realms]
%[1]s = {
kdc = %[2]s
database_name = %[3]s/principal
key_stash_file = %[3]s/stash
supported_enctypes = aes256-cts-hmac-sha1-96:normal aes128-cts-hmac-sha1-96:normal
}
`, Realm, k.Address, dir)
	if err := errors.Join(os.WriteFile(k.Conf, []byte(conf), 0o600), listener.Close()); err != nil {
		t.Fatal(err)
	}
	k.run("/usr/sbin/kdb5_util", "create", "-s", "-r", Realm, "-P", "throwaway")
	k.Resume()
	t.Cleanup(k.Stop)
	return k
}

func (k *KDC) command(argv ...string) *exec.Cmd {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env = append(os.Environ(), "KRB5_CONFIG="+k.Conf, "KRB5_KDC_PROFILE="+k.Conf)
	return cmd
}

func (k *KDC) run(argv ...string) {
	k.t.Helper()
	if out, err := k.command(argv...).CombinedOutput(); err != nil {
		k.t.Fatalf("%v: %v; `make kdc` installs MIT Kerberos\n%s", argv, err, out)
	}
}

// Admin runs a kadmin command.
func (k *KDC) Admin(words ...string) {
	k.t.Helper()
	k.run(append([]string{"/usr/sbin/kadmin.local"}, words...)...)
}

// Add creates a principal whose tickets last for lifetime, and returns the path of its keytab.
func (k *KDC) Add(principal, keytab string, lifetime time.Duration) string {
	k.t.Helper()
	path := filepath.Join(k.Dir, keytab)
	k.Admin("addprinc", "-randkey", "+requires_preauth", "-maxlife", fmt.Sprintf("%.0f seconds", lifetime.Seconds()), principal)
	k.Admin("ktadd", "-k", path, principal)
	return path
}

// Resume starts a stopped KDC. prefix wraps its command, as faketime does.
func (k *KDC) Resume(prefix ...string) {
	k.t.Helper()
	k.process = k.command(append(prefix, "/usr/sbin/krb5kdc", "-n")...)
	k.process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := k.process.Start(); err != nil {
		k.t.Fatal(err)
	}
	k.await(true)
}

// Stop ends the KDC, if it runs.
func (k *KDC) Stop() {
	if k.process != nil {
		_ = syscall.Kill(-k.process.Process.Pid, syscall.SIGKILL)
		_ = k.process.Wait() // it was killed
		k.process = nil
		k.await(false)
	}
}

func (k *KDC) await(listening bool) {
	k.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for {
		conn, err := net.Dial("tcp", k.Address)
		if err == nil {
			_ = conn.Close() // nothing was sent
		}
		if listening == (err == nil) {
			return
		}
		if sleep.For(ctx, 20*time.Millisecond) != nil {
			k.t.Fatalf("the KDC at %s: listening is not %t", k.Address, listening)
		}
	}
}
