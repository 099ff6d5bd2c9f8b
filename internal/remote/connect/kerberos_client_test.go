package connect

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"

	"migrator/internal/config"
	"migrator/internal/remote/connect/kdctest"
)

func TestKerberos_AcceptsTheRightKeyUnderAnotherVersion(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	k.KDCs = []string{addKeyVersion(t, kdc.Address, 7)}
	getsTicket(t, k, "localhost:9092", noError)
}

func TestKerberos_UsesTheLastExportedKeyOfARecreatedPrincipal(t *testing.T) {
	kdc, k := realm(t, time.Hour)
	keys, err := keytab.Load(k.Keytab)
	if err == nil {
		err = keys.AddEntry("migrator", kdctest.Realm, "outdated", time.Now().Add(-time.Hour), 5, etypeID.AES256_CTS_HMAC_SHA1_96)
	}
	data, marshalErr := keys.Marshal()
	if err := errors.Join(err, marshalErr, os.WriteFile(k.Keytab, data, 0o600)); err != nil {
		t.Fatal(err)
	}
	getsTicket(t, k, "localhost:9092", noError)
	if kdc.Rejections("migrator") == 0 {
		t.Error("the highest key version was not tried first")
	}
}

// addKeyVersion relays to a KDC, and states a key version in each AS-REP. MIT's KDC leaves that optional field out.
func addKeyVersion(t *testing.T, kdc string, kvno int) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			if server, err := net.Dial("tcp", kdc); err == nil {
				writeFrame(server, readFrame(client))
				data := readFrame(server)
				if reply := new(messages.ASRep); reply.Unmarshal(data) == nil {
					reply.EncPart.KVNO = kvno
					data, _ = reply.Marshal()
				}
				writeFrame(client, data)
				server.Close()
			}
			client.Close()
		}
	}()
	return l.Addr().String()
}

// readFrame and writeFrame drop their errors, which make the login fail.
func readFrame(r io.Reader) []byte {
	var size uint32
	_ = binary.Read(r, binary.BigEndian, &size)
	data, _ := io.ReadAll(io.LimitReader(r, int64(size)))
	return data
}

func writeFrame(w io.Writer, data []byte) {
	_, _ = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...))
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
