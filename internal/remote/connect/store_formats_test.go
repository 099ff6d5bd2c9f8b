package connect

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"software.sslmate.com/src/go-pkcs12"

	"migrator/internal/config"
	"migrator/internal/remote/connect/certtest"
)

const fixtures = "testdata/stores/"

var pemSchemes = []string{"MD5-DES", "SHA1-3DES", "SHA1-RC2-40", "SHA1-RC2-128", "SHA1-RC4-40", "SHA1-RC4-128", "PBES2"}

func fixture(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(fixtures + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func storePasswords(t *testing.T) (right, wrong *config.SecretSource) {
	t.Setenv("RIGHT", "changeit")
	t.Setenv("WRONG", "hush-hush")
	return &config.SecretSource{Env: "RIGHT"}, &config.SecretSource{Env: "WRONG"}
}

func failsWith(t *testing.T, c config.TLS, fragments ...string) {
	t.Helper()
	_, err := build(t.Context(), &c)
	text := fmt.Sprint(err)
	if slices.ContainsFunc(fragments, func(f string) bool { return !strings.Contains(text, f) }) || strings.Contains(text, "changeit") || strings.Contains(text, "hush") {
		t.Errorf("%v, want %q and no password", err, fragments)
	}
}

func TestKeystore_HasEachKeyInTheOrderOfAliases(t *testing.T) {
	right, _ := storePasswords(t)
	for _, name := range []string{"two.jks", "two.jceks", "two.pkcs12"} {
		pairs, err := own(t.Context(), &config.TLS{Keystore: fixtures + name, KeystorePassword: right})
		var subjects []string
		for _, pair := range pairs {
			leaf, _ := x509.ParseCertificate(pair.Certificate[0])
			if leaf.PublicKey.(interface{ Equal(crypto.PublicKey) bool }).Equal(pair.PrivateKey.(crypto.Signer).Public()) {
				subjects = append(subjects, leaf.Subject.CommonName)
			}
		}
		if !slices.Equal(subjects, []string{"a", "b"}) {
			t.Errorf("%s: %v, %v", name, subjects, err)
		}
	}
}

func TestTruststore_MayContainKeys(t *testing.T) {
	right, _ := storePasswords(t)
	for _, c := range []config.TLS{{Truststore: "two.jceks"}, {Truststore: "two.jceks", TruststorePassword: right}, {Truststore: "two.pkcs12", TruststorePassword: right}} {
		c.Truststore = fixtures + c.Truststore
		if list, err := trustStore(t.Context(), &c); len(list) != 3 {
			t.Errorf("%s: %d certificates, %v", c.Truststore, len(list), err)
		}
	}
}

func TestStore_NamesTheWrongPassword(t *testing.T) {
	right, wrong := storePasswords(t)
	for _, path := range []string{fixtures + "two.jks", fixtures + "two.jceks", fixtures + "two.pkcs12"} {
		failsWith(t, config.TLS{Keystore: path, KeystorePassword: wrong, KeyPassword: right}, path, "the password is wrong")
		failsWith(t, config.TLS{Truststore: path, TruststorePassword: wrong}, path, "the password is wrong")
		failsWith(t, config.TLS{Keystore: path}, path, "no password is set")
		if !strings.HasSuffix(path, "pkcs12") {
			failsWith(t, config.TLS{Keystore: path, KeystorePassword: right, KeyPassword: wrong}, path, `key "a"`, "set key_password")
		}
	}
}

func TestJavaStore_RejectsEveryTruncationAndChangedByte(t *testing.T) {
	for _, name := range []string{"two.jks", "two.jceks"} {
		data := fixture(t, name)
		for i := range data {
			if _, err := readJavaStore(data[:i], ""); err != errCorruptStore {
				t.Fatalf("%s, cut at %d: %v", name, i, err)
			}
			changed := slices.Clone(data)
			changed[i] ^= 0xff
			if _, err := readJavaStore(changed, "changeit"); err == nil {
				t.Fatalf("%s: byte %d is not checked", name, i)
			}
		}
	}
}

func TestPKCS12_RejectsADamagedStoreWithSeveralKeys(t *testing.T) {
	right, _ := storePasswords(t)
	data := fixture(t, "two.pkcs12")
	failsWith(t, config.TLS{Keystore: file(t, data[:len(data)/2]), KeystorePassword: right}, "corrupt")
	data[len(data)-10] ^= 1 // in the MAC's salt, so that only the MAC reveals it
	failsWith(t, config.TLS{Keystore: file(t, data), KeystorePassword: right}, "corrupt")
}

func TestPEMKey_IsDecryptedWithEachScheme(t *testing.T) {
	right, wrong := storePasswords(t)
	for _, scheme := range pemSchemes {
		c := config.TLS{Cert: fixtures + "cert.pem", Key: fixtures + scheme + ".pem", KeyPassword: right}
		if _, err := own(t.Context(), &c); err != nil {
			t.Error(err)
		}
		c.KeyPassword = wrong
		failsWith(t, c, c.Key, "the password is wrong")
	}
	failsWith(t, config.TLS{Cert: fixtures + "cert.pem", Key: fixtures + "SHA1-DES.pem", KeyPassword: right}, "SHA1-DES.pem", "convert it with openssl")
	failsWith(t, config.TLS{Cert: fixtures + "PBES2.pem", Key: fixtures + "PBES2.pem", KeyPassword: right}, "no PEM certificate")
}

func TestEncryptedKey_DamageIsAnErrorAndNoPanic(t *testing.T) {
	cert, _ := pem.Decode(fixture(t, "cert.pem"))
	var keys [][]byte
	for _, scheme := range pemSchemes {
		block, _ := pem.Decode(fixture(t, scheme+".pem"))
		keys = append(keys, block.Bytes)
	}
	for _, name := range []string{"two.jks", "two.jceks"} {
		entries, _ := readJavaStore(fixture(t, name), "")
		keys = append(keys, entries[0].key)
	}
	for n, der := range keys {
		for i := range min(len(der), 100) { // the parameters, and the beginning of the data
			if _, err := decryptKey(der[:i], cert.Bytes, "changeit"); !strings.Contains(fmt.Sprint(err), "truncated") {
				t.Fatalf("key %d, cut at %d: %v", n, i, err)
			}
			changed := slices.Clone(der)
			changed[i]--
			_, _ = decryptKey(changed, cert.Bytes, "changeit") // not every scheme detects it
		}
	}
}

func TestTruststoreOfTheJVM_TakesItsPasswordFromKafkaOpts(t *testing.T) {
	store, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{certtest.Issue(t, "ca", nil, nil).Cert}, "changeit")
	if err != nil {
		t.Fatal(err)
	}
	path := file(t, store)
	for _, named := range []string{path, "store"} {
		t.Setenv("KAFKA_OPTS", "-Djavax.net.ssl.trustStore="+named+" -Djavax.net.ssl.trustStorePassword=changeit")
		failsWith(t, config.TLS{Truststore: path}, noError)
	}
	t.Setenv("KAFKA_OPTS", "-Djavax.net.ssl.trustStore="+path+" -Djavax.net.ssl.trustStorePassword=hush-hush")
	failsWith(t, config.TLS{Truststore: path}, path, "the password is wrong")
	failsWith(t, config.TLS{Truststore: file(t, store)}, "no password is set")
	right, _ := storePasswords(t)
	failsWith(t, config.TLS{Truststore: path, TruststorePassword: right}, noError)
}

func TestJavaStore_IgnoresATrailingNewline(t *testing.T) {
	data, err := os.ReadFile("testdata/stores/two.jks")
	if err != nil {
		t.Fatal(err)
	}
	if entries, err := readJavaStore(append(data, '\n'), "changeit"); err != nil || len(entries) < 2 {
		t.Errorf("%d entries, %v", len(entries), err)
	}
}
