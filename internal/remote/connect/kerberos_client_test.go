package connect

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"migrator/internal/config"
)

func TestKerberos_AcceptsTheRightKeyUnderAnotherVersion(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	kdc.Admin("modprinc", "-kvno", "7", "migrator")
	getsTicket(t, k, "localhost:9092", noError)
}

func TestKerberos_LogsInWithAnRC4KeyButNeedsAnAESSessionKey(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	kdc.Admin("setstr", "krbtgt/EXAMPLE.COM", "session_enctypes", "aes256-cts,rc4-hmac")
	k.Keytab += ".rc4"
	kdc.Admin("ktadd", "-k", k.Keytab, "-e", "arcfour-hmac:normal", "migrator")
	getsTicket(t, k, "localhost:9092", noError)

	kdc.Admin("addprinc", "-randkey", "-e", "arcfour-hmac:normal", "legacy/localhost")
	kdc.Admin("setstr", "legacy/localhost", "session_enctypes", "rc4-hmac")
	k.Service = "legacy"
	getsTicket(t, k, "localhost:9092", "no AES session key for legacy/localhost")
}

func TestKerberos_UsesATicketCacheOnceKinitHasRun(t *testing.T) {
	kdc, withKeytab := realm(t, time.Hour)
	k := &config.Kerberos{TicketCache: kdc.Dir + "/cache", Service: "kafka", Conf: kdc.Conf}
	getsTicket(t, k, "localhost:9092", "run kinit")
	kinit := exec.Command("kinit", "-k", "-t", withKeytab.Keytab, "-c", k.TicketCache, "migrator")
	kinit.Env = append(os.Environ(), "KRB5_CONFIG="+kdc.Conf)
	if out, err := kinit.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	getsTicket(t, k, "localhost:9092", noError)
}

func TestKerberos_FindsTheDefaultKeytabAndObeysDNSLookupKDC(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	defaults := fmt.Sprintf("[libdefaults]\ndns_lookup_kdc = false\ndefault_keytab_name = FILE:%s # a comment\n", k.Keytab)
	k.Keytab, k.Conf = config.DefaultKeytab, file(t, []byte(defaults))
	getsTicket(t, k, "localhost:9092", "no KDC is known")
	k.Conf = file(t, fmt.Appendf(nil, "%s[realms]\nEXAMPLE.COM =\n{\nkdc = '%s'\n}\n", defaults, kdc.Address))
	getsTicket(t, k, "localhost:9092", noError)
}
