package connect

import (
	"bytes"
	"context"
	"crypto"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"migrator/internal/base/textfile"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// maxStore bounds a key or trust store in bytes.
const maxStore = 4 << 20

// trusted are the authorities; nil means the system's.
func trusted(ctx context.Context, t *config.TLS) (*x509.CertPool, error) {
	switch {
	case t.CA != "" || t.InlineCA != nil:
		data, name, err := pemFrom(ctx, t.CA, t.InlineCA)
		if err != nil {
			return nil, err
		}
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(data) {
			return nil, fmt.Errorf("%s contains no PEM certificate", name)
		}
		return pool, nil
	case t.Truststore != "":
		list, err := trustStore(ctx, t)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.Truststore, err)
		}
		pool := x509.NewCertPool()
		for _, c := range list {
			pool.AddCert(c)
		}
		return pool, nil
	}
	return nil, nil
}

func trustStore(ctx context.Context, t *config.TLS) ([]*x509.Certificate, error) {
	data, err := readStore(t.Truststore)
	if err != nil {
		return nil, err
	}
	password, err := secrets.Read(ctx, t.TruststorePassword)
	if err != nil {
		return nil, err
	}
	list, err := trustEntries(data, password)
	if errors.Is(err, errKeyBeside) {
		return list, nil
	}
	return list, err
}

// errKeyBeside comes with all certificates of a store: which of them Java takes
// for authorities is a mark that the library does not hand on. Of a store of our
// own all are meant; of a node's it cannot be told.
var errKeyBeside = errors.New("it contains a private key as well as certificates, so the trusted certificates cannot be identified")

// trustEntries are the trusted certificates of a Java store.
func trustEntries(data []byte, password config.Secret) ([]*x509.Certificate, error) {
	if !isJKS(data) {
		list, err := pkcs12.DecodeTrustStore(data, password.Reveal())
		if err != nil {
			if _, cert, others, err := pkcs12.DecodeChain(data, password.Reveal()); err == nil {
				return append(others, cert), errKeyBeside
			}
		}
		if err == nil && len(list) == 0 {
			err = errors.New("it contains no trusted certificate")
		}
		return list, wrongPassword(err)
	}
	if password.Empty() {
		data = unsealed(data)
	}
	store := keystore.New()
	if err := store.Load(bytes.NewReader(data), []byte(password.Reveal())); err != nil {
		return nil, wrongPassword(err)
	}
	var list []*x509.Certificate
	for _, alias := range store.Aliases() {
		entry, err := store.GetTrustedCertificateEntry(alias)
		if err != nil {
			continue // a key of somebody's own is nobody to trust
		}
		c, err := x509.ParseCertificate(entry.Certificate.Content)
		if err != nil {
			return nil, fmt.Errorf("entry %q: %w", alias, err)
		}
		list = append(list, c)
	}
	if len(list) == 0 {
		return nil, errors.New("it contains no trusted certificate")
	}
	return list, nil
}

// Authorities are those of a node's trust store: JKS, PKCS12 or PEM. Errors
// hold nothing of the password.
func Authorities(data []byte, password config.Secret) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if pool.AppendCertsFromPEM(data) {
		return pool, nil
	}
	list, err := trustEntries(data, password)
	if err != nil {
		return nil, err
	}
	for _, c := range list {
		pool.AddCert(c)
	}
	return pool, nil
}

// own is the certificate that we show; nil when there is none.
func own(ctx context.Context, t *config.TLS) (*tls.Certificate, error) {
	switch {
	case t.Cert != "" || t.InlineCert != nil:
		return ownPEM(ctx, t)
	case t.Keystore != "":
		c, err := keyStore(ctx, t)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.Keystore, err)
		}
		return c, nil
	}
	return nil, nil
}

func ownPEM(ctx context.Context, t *config.TLS) (*tls.Certificate, error) {
	cert, certName, err := pemFrom(ctx, t.Cert, t.InlineCert)
	if err != nil {
		return nil, err
	}
	key, keyName, err := pemFrom(ctx, t.Key, t.InlineKey)
	if err != nil {
		return nil, err
	}
	block, rest := pem.Decode(key)
	for block != nil && block.Type == "CERTIFICATE" { // one file may have both
		block, rest = pem.Decode(rest)
	}
	if block != nil && block.Type == "ENCRYPTED PRIVATE KEY" {
		password, err := secrets.Read(ctx, t.KeyPassword)
		if err != nil {
			return nil, err
		}
		if password.Empty() {
			return nil, fmt.Errorf("%s is encrypted: set key_password", keyName)
		}
		open, err := pkcs8.ParsePKCS8PrivateKey(block.Bytes, []byte(password.Reveal()))
		if err != nil {
			return nil, fmt.Errorf("%s: the password is wrong, or the file is corrupt", keyName)
		}
		der, err := x509.MarshalPKCS8PrivateKey(open)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", keyName, err)
		}
		key = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("%s with %s: %w", certName, keyName, err)
	}
	return &pair, nil
}

func keyStore(ctx context.Context, t *config.TLS) (*tls.Certificate, error) {
	data, err := readStore(t.Keystore)
	if err != nil {
		return nil, err
	}
	password, err := secrets.Read(ctx, t.KeystorePassword)
	if err != nil {
		return nil, err
	}
	if !isJKS(data) {
		key, cert, chain, err := pkcs12.DecodeChain(data, password.Reveal())
		if err != nil {
			return nil, wrongPassword(err)
		}
		out := &tls.Certificate{PrivateKey: key, Leaf: cert}
		for _, c := range append([]*x509.Certificate{cert}, chain...) {
			out.Certificate = append(out.Certificate, c.Raw)
		}
		return out, nil
	}
	keyPassword := password
	if t.KeyPassword != nil {
		if keyPassword, err = secrets.Read(ctx, t.KeyPassword); err != nil {
			return nil, err
		}
	}
	return fromJKS(data, password, keyPassword)
}

func fromJKS(data []byte, password, keyPassword config.Secret) (*tls.Certificate, error) {
	store := keystore.New()
	if err := store.Load(bytes.NewReader(data), []byte(password.Reveal())); err != nil {
		return nil, wrongPassword(err)
	}
	aliases := slices.DeleteFunc(store.Aliases(), func(a string) bool { return !store.IsPrivateKeyEntry(a) })
	if len(aliases) != 1 {
		return nil, fmt.Errorf("it contains %d keys, but exactly one is required", len(aliases))
	}
	entry, err := store.GetPrivateKeyEntry(aliases[0], []byte(keyPassword.Reveal()))
	if err != nil {
		return nil, wrongPassword(err)
	}
	key, err := x509.ParsePKCS8PrivateKey(entry.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("key %q: %w", aliases[0], err)
	}
	if _, ok := key.(crypto.Signer); !ok {
		return nil, fmt.Errorf("key %q cannot sign", aliases[0])
	}
	out := &tls.Certificate{PrivateKey: key}
	for _, c := range entry.CertificateChain {
		out.Certificate = append(out.Certificate, c.Content)
	}
	return out, nil
}

// unsealed is a JKS store with the seal of an empty password: certificates lie
// open in it, and without a password Java does not look at the seal.
func unsealed(data []byte) []byte {
	body := data[:max(0, len(data)-sha1.Size)]
	seal := sha1.Sum(append([]byte("Mighty Aphrodite"), body...))
	return append(slices.Clone(body), seal[:]...)
}

func isJKS(data []byte) bool { return bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}) }

func wrongPassword(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot be opened as JKS or PKCS12: the password is wrong, or the file is corrupt: %w", err)
}

// inlineBlock is a PEM block whose line breaks a properties file has removed or turned into spaces.
var inlineBlock = regexp.MustCompile(`(-----BEGIN [^-]+-----)([^-]*)(-----END [^-]+-----)`)

// pemFrom reads a file, or else a value of a client.properties. name is for errors.
func pemFrom(ctx context.Context, path string, inline *config.SecretSource) (text []byte, name string, err error) {
	if inline == nil {
		text, err = readPEM(path)
		return text, path, err
	}
	value, err := secrets.Read(ctx, inline)
	for _, m := range inlineBlock.FindAllStringSubmatch(value.Reveal(), -1) {
		text = fmt.Appendf(text, "%s\n%s\n%s\n", m[1], strings.Join(strings.Fields(m[2]), ""), m[3])
	}
	return text, inline.String(), err
}

// readPEM reads text, whatever editor saved it.
func readPEM(path string) ([]byte, error) {
	data, err := readStore(path)
	if err != nil {
		return nil, err
	}
	text := textfile.Normalize(data)
	if block, _ := pem.Decode(text); block == nil {
		return nil, fmt.Errorf("%s is not a PEM file (it does not start with -----BEGIN): specify a JKS or PKCS12 file as truststore or keystore instead", path)
	}
	return text, nil
}

func readStore(path string) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file", path)
	case info.Size() > maxStore:
		return nil, fmt.Errorf("%s has %d bytes, which exceeds the limit of %d", path, info.Size(), maxStore)
	}
	return os.ReadFile(path)
}
