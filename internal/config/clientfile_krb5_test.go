package config_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
)

// stockKrb5 has the keys of the default files of RHEL 9 and Debian 12.
const stockKrb5 = `dns_lookup_realm = false
ticket_lifetime = 24h
renew_lifetime = 7d
forwardable = true
proxiable = true
rdns = false
pkinit_anchors = FILE:/etc/pki/tls/certs/ca-bundle.crt
spake_preauth_groups = edwards25519
dns_canonicalize_hostname = fallback
qualify_shortname = ""
default_ccache_name = KEYRING:persistent:%{uid}
permitted_enctypes = aes256-cts-hmac-sha384-192 aes256-cts-hmac-sha1-96
kdc_timesync = 1
ccache_type = 4
fcc-mit-ticketflags = true
[realms]
R = {
admin_server = kdc
master_kdc = kdc
default_domain = example.com
}`

func TestKrb5Conf_WarnsOfKeysThatOnlyJavaApplies(t *testing.T) {
	for text, want := range map[string]string{
		stockKrb5:                                    "",
		"kdc_timeout = 3s\nkdc_timeout = 4s":         ":2:1: kdc_timeout: ignored",
		"[realms]\nR = {\nmax_retries = 1\n}":        ":4:1: max_retries: ignored",
		"[appdefaults]\nkdc_timeout = 1":             "",
		"canonicalize = true":                        "canonicalize: ignored",
		"canonicalize = false\ncanonicalize = true":  "",
		"noaddresses = false":                        "noaddresses: ignored",
		"noaddresses = true\nextra_addresses = ::1":  "",
		"default_checksum = rsa-md5":                 "default_checksum: ignored",
		"dns_lookup_realm = true":                    "dns_lookup_realm: ignored",
		"dns_lookup_realm = true\ndefault_realm = R": "",
		"clockskew = soon":                           "clockskew: ignored",
		"udp_preference_limit = -1":                  "udp_preference_limit: ignored",
		"[capaths]\nR = {\nA = B\nC = B\n}":          "[capaths]: ignored",
		"[capaths]\nR = {\nA = .\n}":                 "",
	} {
		path := writeClientFile(t, "[libdefaults]\n"+text)
		login := fmt.Sprintf(`bootstrap: ["127.0.0.1:9092"], sasl: {mechanism: GSSAPI, principal: m@R, keytab: /m.keytab, krb5_conf: %q}`, path)
		f, err := config.Load(writeClientFile(t, withKafka(t, login)))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, w := range f.Warnings {
			if strings.Contains(w.Message, path) {
				got = append(got, w.Message)
			}
		}
		if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestKrb5Conf_ReadsDurations(t *testing.T) {
	for text, want := range map[string]time.Duration{"90": 90 * time.Second, "1:30": 90 * time.Minute, "0:01:01": 61 * time.Second, "1d 2H": 26 * time.Hour, "1:99": 0, "-5": 0, "99999999999d": 0} {
		if got := (config.Krb5Setting{Values: strings.Fields(text)}).Duration(); got != want {
			t.Errorf("%s: %v, want %v", text, got, want)
		}
	}
}

func TestKrb5Conf_MapsSubdomainsAsJavaDoes(t *testing.T) {
	conf, err := config.ReadKrb5Conf(writeClientFile(t, "[domain_realm]\nA.com = A\nb.com = HOST\n.b.com = B"))
	if got := fmt.Sprint(conf.DomainRealms()); err != nil || got != "map[.a.com:A .b.com:B a.com:A b.com:HOST]" {
		t.Errorf("%s, %v", got, err)
	}
}

func TestKrb5Conf_MustBeARegularFile(t *testing.T) {
	if _, err := config.ReadKrb5Conf(t.TempDir()); !strings.Contains(fmt.Sprint(err), "not a regular file") {
		t.Error(err)
	}
}
