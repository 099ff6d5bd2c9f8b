package connect

import (
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"

	"migrator/internal/config"
)

// fuzzIterations skips inputs that are within the limit but take seconds.
const fuzzIterations = 20_000

func fixtureDER(t testing.TB, name string) []byte {
	block, _ := pem.Decode(fixture(t, name+".pem"))
	return block.Bytes
}

// Without a password, the integrity check does not hide the parser from the fuzzer.
func FuzzJavaStore(f *testing.F) {
	f.Add(fixture(f, "two.jks"))
	f.Add(fixture(f, "two.jceks"))
	f.Fuzz(func(t *testing.T, data []byte) {
		entries, err := readJavaStore(data, "")
		if err != nil && entries != nil {
			t.Errorf("entries with the error %v", err)
		}
		for _, e := range entries {
			if iterations(e.key, 0) <= fuzzIterations {
				_, _ = keyEntry(e, config.NewSecret("changeit"))
			}
		}
	})
}

func FuzzPKCS12(f *testing.F) {
	f.Add(fixture(f, "two.pkcs12"))
	f.Fuzz(func(_ *testing.T, data []byte) {
		if iterations(data, 0) > fuzzIterations {
			return
		}
		_, _ = fromPKCS12(data, config.NewSecret("changeit"))
		if keys, others, encrypted, err := splitPKCS12(data); err == nil { // decodeBags computes a valid MAC
			_, _, _ = decodeBags(append(others, keys[0]), encrypted, "changeit")
		}
	})
}

func FuzzEncryptedKey(f *testing.F) {
	for _, scheme := range pemSchemes {
		f.Add(fixtureDER(f, scheme))
	}
	certificate := fixtureDER(f, "cert")
	f.Fuzz(func(t *testing.T, der []byte) {
		if iterations(der, 0) > fuzzIterations {
			return
		}
		if key, err := decryptKey(der, certificate, "changeit"); (key == nil) == (err == nil) {
			t.Errorf("a key of type %T with the error %v", key, err)
		}
	})
}

func TestPKCS12_RejectsExcessiveIterations(t *testing.T) {
	var store pfx
	unmarshals(fixture(t, "two.pkcs12"), &store)
	store.MAC.Iterations = 1 << 40
	data, _ := asn1.Marshal(store)
	_, asKeys := fromPKCS12(data, config.NewSecret("changeit"))
	_, asTrusted := Authorities(data, config.NewSecret("changeit"))
	for _, err := range []error{asKeys, asTrusted} {
		if !strings.Contains(fmt.Sprint(err), "limit of 10000000 iterations") {
			t.Error(err)
		}
	}
}

func TestIterations_AreFoundInEveryScheme(t *testing.T) {
	for _, scheme := range pemSchemes {
		if got := iterations(fixtureDER(t, scheme), 0); got != 2048 {
			t.Errorf("%s: %d", scheme, got)
		}
	}
}
