package connect

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"

	"migrator/internal/config"
)

// The keys of krb5.conf that restrict the encryption types. As in Java, permitted_enctypes is the default of both.
const (
	loginTypesKey   = "default_tkt_enctypes"
	sessionTypesKey = "default_tgs_enctypes"
)

// encryptionTypes are the supported ones, in the default order, with their names and families in krb5.conf.
var encryptionTypes = []struct {
	id    int32
	names []string
}{
	{etypeID.AES256_CTS_HMAC_SHA1_96, []string{"aes256-cts-hmac-sha1-96", "aes256-cts", "aes256-sha1", "aes"}},
	{etypeID.AES128_CTS_HMAC_SHA1_96, []string{"aes128-cts-hmac-sha1-96", "aes128-cts", "aes128-sha1", "aes"}},
	{etypeID.AES256_CTS_HMAC_SHA384_192, []string{"aes256-cts-hmac-sha384-192", "aes256-sha2", "aes"}},
	{etypeID.AES128_CTS_HMAC_SHA256_128, []string{"aes128-cts-hmac-sha256-128", "aes128-sha2", "aes"}},
	{etypeID.RC4_HMAC, []string{"arcfour-hmac", "arcfour-hmac-md5", "rc4-hmac", "rc4"}},
}

func restriction(conf config.Krb5Conf, key string) config.Krb5Setting {
	return conf.Default(key, "permitted_enctypes")
}

// allowedTypes returns the AES types of a list in its order, and whether it has RC4.
// It also reads DEFAULT, families and -NAME, as MIT Kerberos does.
func allowedTypes(list config.Krb5Setting) (aes []int32, rc4 bool) {
	words := list.Values
	if !list.IsSet() {
		words = []string{"DEFAULT"}
	}
	for _, word := range words {
		name := strings.ToLower(strings.TrimLeft(word, "+-"))
		for _, t := range encryptionTypes {
			switch remove := word[0] == '-'; {
			case name != "default" && !slices.Contains(t.names, name):
			case t.id == etypeID.RC4_HMAC:
				rc4 = !remove
			case remove:
				aes = slices.DeleteFunc(aes, func(id int32) bool { return id == t.id })
			case !slices.Contains(aes, t.id):
				aes = append(aes, t.id)
			}
		}
	}
	return aes, rc4
}

// loginTypes are only those of the keytab, because the KDC may answer with any type that is offered.
func loginTypes(conf config.Krb5Conf, inKeytab []int32) ([]int32, error) {
	missing := func(id int32) bool { return !slices.Contains(inKeytab, id) }
	list, weak := restriction(conf, loginTypesKey), conf.Default("allow_weak_crypto")
	aes, rc4 := allowedTypes(list)
	switch aes = slices.DeleteFunc(aes, missing); {
	case len(aes) > 0:
		return aes, nil
	case rc4 && !missing(etypeID.RC4_HMAC) && weak.IsFalse():
		return nil, fmt.Errorf("the principal's only usable key is RC4, which %s forbids: export the keytab with AES", weak)
	case rc4 && !missing(etypeID.RC4_HMAC):
		return []int32{etypeID.RC4_HMAC}, nil
	case list.IsSet():
		return nil, fmt.Errorf("the principal has no AES or RC4 key that %s allows: export the keytab with an allowed AES type, or extend the list", list)
	}
	return nil, errors.New("the principal has no AES key: export the keytab with AES; DES and Camellia are not supported")
}

// sessionTypes has RC4 last, and like Java 17, only with allow_weak_crypto.
func sessionTypes(conf config.Krb5Conf) ([]int32, error) {
	list := restriction(conf, sessionTypesKey)
	types, rc4 := allowedTypes(list)
	if rc4 && conf.Default("allow_weak_crypto").IsTrue() {
		types = append(types, etypeID.RC4_HMAC)
	}
	if len(types) == 0 {
		return nil, fmt.Errorf("%s allows no AES session key: add aes256-cts-hmac-sha1-96; RC4 requires allow_weak_crypto = true, and DES and Camellia are not supported", list)
	}
	return types, nil
}

// restrictionOf names the list that may be why the KDC finds no common type. It is empty without one.
func restrictionOf(k *config.Kerberos, key string) string {
	conf, _ := config.ReadKrb5Conf(k.Conf) // newKerberosClient reports the error
	if list := restriction(conf, key); list.IsSet() {
		return fmt.Sprintf(" that %s allows", list)
	}
	return ""
}
