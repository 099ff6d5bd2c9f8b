package connect

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	krbclient "github.com/jcmturner/gokrb5/v8/client"
	krbconfig "github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
)

// aesTypes are the encryption types whose GSSAPI tokens the library implements, strongest first.
var aesTypes = []int32{etypeID.AES256_CTS_HMAC_SHA1_96, etypeID.AES128_CTS_HMAC_SHA1_96, etypeID.AES256_CTS_HMAC_SHA384_192, etypeID.AES128_CTS_HMAC_SHA256_128}

// quirks are what a login has found out about a KDC.
type quirks struct {
	// kvno is the KDC's version of the key. Like Java, migrator takes the keytab's newest key for
	// it, because Active Directory counts versions without regard to exported keytabs.
	kvno uint32
	udp  bool
}

// newKerberosClient also returns when the client's only credential expires; zero with a keytab.
func newKerberosClient(k *config.Kerberos, q quirks) (*krbclient.Client, time.Time, error) {
	file, err := readKrb5Conf(k.Conf)
	if err != nil {
		return nil, time.Time{}, fmt.Errorf("read the Kerberos configuration: %w", err)
	}
	if k.TicketCache != "" {
		cache, err := readTicketCache(k, file)
		if err == nil {
			client, err := krbclient.NewFromCCache(cache.CCache, libraryConfig(k, file, cache.GetClientRealm(), q), krbclient.DisablePAFXFAST(true))
			return client, cache.expires, err
		}
		if k.Keytab == "" {
			return nil, time.Time{}, err
		}
	}
	name, realm, _ := strings.Cut(k.Principal, "@")
	if realm = cmp.Or(realm, file.defaultRealm); realm == "" {
		return nil, time.Time{}, errors.New("the principal has no realm, and krb5.conf has no default_realm: write NAME@REALM")
	}
	keys, types, err := readKeytab(keytabPath(k, file), name+"@"+realm)
	if err != nil {
		return nil, time.Time{}, err
	}
	orderByVersion(keys, q.kvno)
	conf := libraryConfig(k, file, realm, q)
	conf.LibDefaults.DefaultTktEnctypeIDs = types // the KDC may answer with any key that we offer
	return krbclient.NewWithKeytab(name, realm, keys, conf, krbclient.DisablePAFXFAST(true)), time.Time{}, nil
}

// orderByVersion makes the library, which goes by timestamps, prefer the highest key version.
// It also lists every key under the KDC's version.
func orderByVersion(keys *keytab.Keytab, kvno uint32) {
	for i := range keys.Entries {
		keys.Entries[i].Timestamp = time.Unix(int64(keys.Entries[i].KVNO), 0)
	}
	if kvno != 0 {
		for _, alias := range slices.Clone(keys.Entries) {
			alias.KVNO = kvno
			keys.Entries = append(keys.Entries, alias)
		}
	}
}

func libraryConfig(k *config.Kerberos, file krb5Conf, realm string, q quirks) *krbconfig.Config {
	if len(k.KDCs) > 0 {
		file.kdcs[realm] = nil
		for _, kdc := range k.KDCs {
			file.kdcs[realm] = append(file.kdcs[realm], withKDCPort(kdc))
		}
	}
	conf := krbconfig.New()
	conf.DomainRealm = file.realms
	for realm, kdcs := range file.kdcs {
		conf.Realms = append(conf.Realms, krbconfig.Realm{Realm: realm, KDC: kdcs})
	}
	d := &conf.LibDefaults
	d.DefaultRealm, d.DNSLookupKDC = realm, file.allowsDNS() // only for a realm without KDCs
	d.UDPPreferenceLimit, d.RenewLifetime = 1, 0             // TCP; and a new login instead of a renewal, which has a limit
	d.DefaultTGSEnctypeIDs = aesTypes
	if q.udp {
		d.UDPPreferenceLimit = 32700 // the largest that MIT Kerberos allows; TCP stays the fallback
	}
	return conf
}

// keytabPath looks for the default keytab where Java does.
func keytabPath(k *config.Kerberos, file krb5Conf) string {
	if k.Keytab != config.DefaultKeytab {
		return k.Keytab
	}
	home, _ := os.UserHomeDir() // without one, the file is reported as missing
	return cmp.Or(strings.TrimPrefix(file.defaultKeytab, "FILE:"), filepath.Join(home, "krb5.keytab"))
}

// readKeytab also returns the usable encryption types that it has for a principal.
func readKeytab(path, principal string) (*keytab.Keytab, []int32, error) {
	data, err := readStore(path)
	if err != nil {
		return nil, nil, err
	}
	keys := keytab.New()
	if keys.Unmarshal(data) != nil { // its error quotes the keys
		return nil, nil, fmt.Errorf("%s is not a keytab", path)
	}
	var principals []string
	var types []int32
	for _, e := range keys.Entries {
		name := strings.Join(e.Principal.Components, "/") + "@" + e.Principal.Realm
		if principals = append(principals, sanitize.Line(name)); name == principal {
			types = append(types, e.Key.KeyType)
		}
	}
	if len(types) == 0 {
		slices.Sort(principals)
		return nil, nil, fmt.Errorf("%s has no key for %s, only for: %s", path, principal, cmp.Or(humanize.List(slices.Compact(principals), 3), "no principal"))
	}
	usable := slices.DeleteFunc(slices.Clone(aesTypes), func(t int32) bool { return !slices.Contains(types, t) })
	switch {
	case len(usable) > 0:
		return keys, usable, nil
	case slices.Contains(types, etypeID.RC4_HMAC): // only for the login: service tickets still have AES session keys
		return keys, []int32{etypeID.RC4_HMAC}, nil
	}
	return nil, nil, fmt.Errorf("%s has no AES key for %s: export the keytab with AES; DES and Camellia are not supported", path, principal)
}
