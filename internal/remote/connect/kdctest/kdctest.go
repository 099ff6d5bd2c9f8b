// Package kdctest runs a real MIT Kerberos KDC for tests. `make kdc` installs it.
package kdctest

import (
	"bytes"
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

// Realm is that of the KDC that Start returns.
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
	return start(t, Realm)
}

// TrustedRealm is that of the KDC that StartTrusted returns.
const TrustedRealm = "CORP.TEST"

// Trust is the principal whose key both realms share.
const Trust = "krbtgt/" + Realm + "@" + TrustedRealm

// StartTrusted starts a second realm, whose principals can use the services of k, and adds it to k.Conf.
func (k *KDC) StartTrusted() *KDC {
	k.t.Helper()
	trusted := start(k.t, TrustedRealm)
	for _, side := range []*KDC{k, trusted} {
		side.Admin("addprinc", "-pw", "throwaway", Trust)
	}
	conf, err := os.ReadFile(k.Conf)
	if err == nil {
		err = os.WriteFile(k.Conf, fmt.Appendf(conf, "%s = {\nkdc = %s\n}\n", TrustedRealm, trusted.Address), 0o600)
	}
	if err != nil {
		k.t.Fatal(err)
	}
	return trusted
}

func start(t testing.TB, realm string) *KDC {
	t.Helper()
	dir := t.TempDir()
	k := &KDC{t: t, Dir: dir, Address: reserveAddress(t), Conf: filepath.Join(dir, "krb5.conf")}
	conf := fmt.Sprintf(`[libdefaults]
default_realm = %[1]s
dns_lookup_kdc = false
udp_preference_limit = 1
allow_rc4 = true
[logging]
kdc = FILE:%[3]s/kdc.log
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
`, realm, k.Address, dir)
	if err := os.WriteFile(k.Conf, []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	k.run("/usr/sbin/kdb5_util", "create", "-s", "-r", realm, "-P", "throwaway")
	k.Resume()
	t.Cleanup(k.Stop)
	return k
}

// reserveAddress binds a port without listening on it, so that the kernel does
// not assign it to another test while the KDC is stopped.
func reserveAddress(t testing.TB) string {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	syscall.CloseOnExec(fd)
	t.Cleanup(func() { _ = syscall.Close(fd) })
	shared := syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	bound := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}})
	address, err := syscall.Getsockname(fd)
	if err := errors.Join(shared, bound, err); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("127.0.0.1:%d", address.(*syscall.SockaddrInet4).Port)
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

// Rejections counts the logins of a principal that had a wrong key.
func (k *KDC) Rejections(principal string) int {
	k.t.Helper()
	log, err := os.ReadFile(filepath.Join(k.Dir, "kdc.log"))
	if err != nil {
		k.t.Fatal(err)
	}
	return bytes.Count(log, []byte("PREAUTH_FAILED: "+principal+"@"))
}

// Resume starts a stopped KDC, with additional environment variables.
func (k *KDC) Resume(env ...string) {
	k.t.Helper()
	k.process = k.command("/usr/sbin/krb5kdc", "-n")
	k.process.Env = append(k.process.Env, env...)
	k.process.Stderr = k.t.Output()
	if err := k.process.Start(); err != nil {
		k.t.Fatal(err)
	}
	k.await(true)
}

// Stop ends the KDC, if it runs.
func (k *KDC) Stop() {
	if k.process != nil {
		_ = k.process.Process.Signal(syscall.SIGTERM) // lets libfaketime remove its semaphore
		_ = k.process.Wait()                          // the exit code does not matter
		k.process = nil
		k.await(false)
	}
}

func (k *KDC) await(listening bool) {
	k.t.Helper()
	for range sleep.PollFor(context.Background(), 20*time.Millisecond, time.Minute) {
		conn, err := net.Dial("tcp", k.Address)
		if err == nil {
			_ = conn.Close() // nothing was sent
		}
		if listening == (err == nil) {
			return
		}
	}
	k.t.Fatalf("the KDC at %s: listening is not %t", k.Address, listening)
}
