package connect

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
)

func libdefaults(t *testing.T, text string) config.Krb5Conf {
	t.Helper()
	conf, err := config.ReadKrb5Conf(file(t, []byte("[libdefaults]\n"+text)))
	if err != nil {
		t.Fatal(err)
	}
	return conf
}

// withLibdefaults returns a login whose krb5.conf begins with more settings.
func withLibdefaults(t *testing.T, k config.Kerberos, text string) *config.Kerberos {
	t.Helper()
	rest, err := os.ReadFile(k.Conf)
	if err != nil {
		t.Fatal(err)
	}
	k.Conf = file(t, fmt.Appendf(nil, "[libdefaults]\n%s\n%s", text, rest))
	return &k
}

func TestEncryptionTypes_FollowKrb5Conf(t *testing.T) {
	for _, c := range []struct{ text, login, session string }{
		{"", "[18 17]", "[18 17 20 19]"},
		{"permitted_enctypes = aes128-cts, AES256-CTS camellia256-cts-cmac", "[17 18]", "[17 18]"},
		{"permitted_enctypes = aes256-sha2\ndefault_tkt_enctypes = aes128-sha1", "[17]", "[20]"},
		{"default_tgs_enctypes = DEFAULT -aes256-cts", "[18 17]", "[17 20 19]"},
		{"permitted_enctypes = rc4 aes\nallow_weak_crypto = true", "[18 17]", "[18 17 20 19 23]"},
		{"permitted_enctypes = DEFAULT -rc4\nallow_weak_crypto = true", "[18 17]", "[18 17 20 19]"},
		{"permitted_enctypes = rc4-hmac", "[23]", "RC4 requires allow_weak_crypto"},
		{"permitted_enctypes = rc4-hmac\nallow_weak_crypto = false", "store:3) forbids", "store:2) allows no AES"},
		{"permitted_enctypes = des3-cbc-sha1", "key that permitted_enctypes = des3-cbc-sha1", "allows no AES"},
	} {
		conf := libdefaults(t, c.text)
		login, session := fmt.Sprint(loginTypes(conf, []int32{17, 18, 23})), fmt.Sprint(sessionTypes(conf))
		if !strings.Contains(login, c.login) || !strings.Contains(session, c.session) {
			t.Errorf("%q: login %s, session %s", c.text, login, session)
		}
	}
}

func TestKerberos_RequestsOnlyPermittedTypes(t *testing.T) {
	_, k := realm(t, time.Hour)
	restricted := withLibdefaults(t, *k, "permitted_enctypes = aes128-cts")
	getsTicket(t, restricted, "localhost:9092", noError)
	if _, key, _ := identityOf(restricted).client.GetCachedTicket("kafka/localhost"); key.KeyType != 17 {
		t.Errorf("the session key has the type %d", key.KeyType)
	}
	if offered := identityOf(restricted).client.Config.LibDefaults.DefaultTktEnctypeIDs; fmt.Sprint(offered) != "[17]" {
		t.Errorf("the login offers the types %v", offered)
	}
	getsTicket(t, withLibdefaults(t, *k, "default_tkt_enctypes = aes128-sha2"), "localhost:9092", "default_tkt_enctypes = aes128-sha2")
	getsTicket(t, withLibdefaults(t, *k, "default_tgs_enctypes = aes128-sha2"), "localhost:9092", "default_tgs_enctypes = aes128-sha2")
}

func TestLibraryConfig_AppliesKrb5Conf(t *testing.T) {
	for text, want := range map[string]string{
		"": "1 5m0s 24h0m0s true",
		"udp_preference_limit = 99999\nclockskew = 600\nticket_lifetime = 1d 2h\ndns_fallback = no":                         "32700 10m0s 26h0m0s false",
		"udp_preference_limit = 1\ndns_fallback = no\ndns_lookup_kdc = yes\n[realms]\nR = {\nudp_preference_limit = 900\n}": "900 5m0s 24h0m0s true",
	} {
		conf, err := libraryConfig(&config.Kerberos{}, libdefaults(t, text), "R", quirks{})
		if d := conf.LibDefaults; err != nil || fmt.Sprint(d.UDPPreferenceLimit, d.Clockskew, d.TicketLifetime, d.DNSLookupKDC) != want {
			t.Errorf("%q: %+v, %v", text, d, err)
		}
	}
}

func TestKerberos_ResolvesOnlyAddressesWithoutDNSCanonicalizeHostname(t *testing.T) {
	off, on := &config.Kerberos{Conf: file(t, []byte("[libdefaults]\ndns_canonicalize_hostname = false"))}, &config.Kerberos{Conf: file(t, nil)}
	if allowsCanonicalName(off, "alias") || !allowsCanonicalName(off, "127.0.0.1") || !allowsCanonicalName(on, "alias") {
		t.Error("dns_canonicalize_hostname is not applied to names only")
	}
}
