package connect

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/remote/connect/kdctest"
)

func init() { kdcPause = 0 }

// realm has the principals of migrator and of a broker on this host.
func realm(t *testing.T, lifetime time.Duration) (*kdctest.KDC, *config.Kerberos) {
	t.Helper()
	t.Parallel()
	kdc := kdctest.Start(t)
	kdc.Add("kafka/localhost", "kafka.keytab", time.Hour)
	return kdc, &config.Kerberos{Principal: "migrator@EXAMPLE.COM", Keytab: kdc.Add("migrator", "migrator.keytab", lifetime), Service: "kafka", Conf: kdc.Conf}
}

func getsTicket(t *testing.T, k *config.Kerberos, address, want string) {
	t.Helper()
	_, token, err := gssapi{k}.Authenticate(t.Context(), address)
	if !strings.Contains(fmt.Sprint(err), want) || err == nil && len(token) == 0 {
		t.Errorf("%v, want %s", err, want)
	}
}

const noError = "<nil>"

func TestKerberos_ReadsAStockKrb5Conf(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	text, err := os.ReadFile("testdata/rhel-krb5.conf")
	dir := t.TempDir()
	k.Principal, k.Conf = "migrator", dir+"/krb5.conf"
	if err = errors.Join(err, os.Mkdir(dir+"/krb5.conf.d", 0o700),
		os.WriteFile(k.Conf, []byte(strings.NewReplacer("DIR", dir, "\n", "\r\n").Replace(string(text))), 0o600),
		os.WriteFile(dir+"/krb5.conf.d/realm.rpmsave", []byte("[libdefaults]\ndefault_realm = OLD.EXAMPLE.COM\n"), 0o600),
		os.WriteFile(dir+"/krb5.conf.d/realm", []byte("[realms]\nEXAMPLE.COM = {\n kdc = "+kdc.Address+"\n}\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if conf, err := config.ReadKrb5Conf(k.Conf); err != nil || !slices.Equal(conf.KDCs()[kdctest.Realm], []string{kdc.Address}) {
		t.Fatalf("%+v, %v", conf, err)
	}
	getsTicket(t, k, "localhost:9092", noError)
}

func TestKerberos_NamesEachMistake(t *testing.T) {
	kdc, good := realm(t, time.Hour)
	deleted := kdc.Add("former", "former.keytab", time.Hour)
	kdc.Admin("delprinc", "former")
	kdc.Admin("addprinc", "-randkey", "legacy")
	kdc.Admin("ktadd", "-k", kdc.Dir+"/rc4.keytab", "-e", "arcfour-hmac:normal", "legacy")
	for want, edit := range map[string]func(*config.Kerberos){
		noError:                                  func(*config.Kerberos) {},
		"only for: migrator@EXAMPLE.COM":         func(k *config.Kerberos) { k.Principal = "migrator@example.com" },
		"is not a keytab":                        func(k *config.Kerberos) { k.Keytab = kdc.Conf },
		"no such file":                           func(k *config.Kerberos) { k.Keytab += ".absent" },
		"none of the keytab's encryption types":  func(k *config.Kerberos) { k.Principal, k.Keytab = "legacy", kdc.Dir+"/rc4.keytab" },
		"the KDC does not know this principal":   func(k *config.Kerberos) { k.Principal, k.Keytab = "former", deleted },
		"the server's principal other/localhost": func(k *config.Kerberos) { k.Service = "other" },
	} {
		k := *good
		edit(&k)
		getsTicket(t, &k, "127.0.0.1:9092", want) // an address, which takes a reverse lookup
	}
}

func TestKerberos_OutlivesItsTicketsTheKDCAndItsKey(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	kdc.Add("zookeeper/localhost", "zookeeper.keytab", time.Hour)
	uncached := *k
	uncached.Service = "zookeeper"
	getsTicket(t, k, "localhost:9092", noError)

	kdc.Stop()
	getsTicket(t, k, "localhost:9092", noError)
	getsTicket(t, &uncached, "localhost:2181", "the KDC is unreachable")
	kdc.Resume()
	getsTicket(t, &uncached, "localhost:2181", noError)

	// A new key, with short tickets. The old keytab fails until the new one is in place.
	kdc.Admin("modprinc", "-maxlife", "2 seconds", "migrator")
	kdc.Admin("ktadd", "-k", k.Keytab+".new", "migrator")
	if err := os.Chtimes(k.Keytab, time.Time{}, time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	getsTicket(t, k, "localhost:9092", "the KDC rejects the key")
	if err := os.Rename(k.Keytab+".new", k.Keytab); err != nil {
		t.Fatal(err)
	}
	keys := map[string]bool{}
	for len(keys) < 3 && !t.Failed() && sleep.For(t.Context(), 100*time.Millisecond) == nil {
		getsTicket(t, k, "localhost:9092", noError)
		if _, key, ok := identityOf(k).client.GetCachedTicket("kafka/localhost"); ok {
			keys[string(key.KeyValue)] = true
		}
	}
}

func TestKerberos_NamesClockSkew(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	for _, offset := range []string{"+20m", "-20m"} {
		kdc.Stop()
		// A killed faketime command leaves a semaphore that fails the next one with its PID.
		kdc.Resume("LD_PRELOAD=/usr/$LIB/faketime/libfaketime.so.1", "FAKETIME="+offset)
		getsTicket(t, k, "localhost:9092", "synchronize the clocks")
	}
}

func TestKerberos_ASilentKDCDoesNotOutlastTheContext(t *testing.T) {
	_, k := realm(t, time.Hour)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	k.KDCs = []string{silent.Addr().String()}
	ctx, cancel := context.WithCancel(t.Context())
	accepted := make(chan net.Conn, 1)
	go func() {
		conn, _ := silent.Accept()
		accepted <- conn
		cancel()
	}()
	if _, _, err := (gssapi{k}).Authenticate(ctx, "localhost:9092"); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
	_ = (<-accepted).Close()
}
