package connect

import (
	"bytes"
	"context"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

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
		return poolOf(list), nil
	}
	return nil, nil
}

func trustStore(ctx context.Context, t *config.TLS) ([]*x509.Certificate, error) {
	data, err := readStore(t.Truststore)
	if err != nil {
		return nil, err
	}
	password, err := readPassword(ctx, t.TruststorePassword)
	if err != nil {
		return nil, err
	}
	if t.TruststorePassword == nil {
		password = config.DefaultTruststorePassword(t.Truststore)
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
	if !isJavaStore(data) {
		if err := checkIterations(data); err != nil {
			return nil, err
		}
		list, err := pkcs12.DecodeTrustStore(data, password.Reveal())
		if err != nil {
			if _, all, err := readPKCS12(data, password.Reveal()); err == nil {
				return all, errKeyBeside
			}
		}
		if err == nil && len(list) == 0 {
			err = errors.New("it contains no trusted certificate")
		}
		return list, explainPKCS12(data, password, err)
	}
	entries, err := readJavaStore(data, password.Reveal())
	if err != nil {
		return nil, err
	}
	var list []*x509.Certificate
	for _, entry := range entries {
		if len(entry.chain) == 0 {
			continue
		}
		c, err := x509.ParseCertificate(entry.chain[0]) // Java trusts a key's own certificate, but not its CAs
		if err != nil {
			return nil, fmt.Errorf("entry %q: %w", entry.alias, err)
		}
		list = append(list, c)
	}
	if len(list) == 0 {
		return nil, errors.New("it contains no trusted certificate")
	}
	return list, nil
}

// Authorities are those of a node's trust store: JKS, JCEKS, PKCS12 or PEM. Errors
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
	return poolOf(list), nil
}

// AuthoritiesAsPEM converts a node's truststore, without any key beside its certificates. It is nil if that fails.
func AuthoritiesAsPEM(data []byte, password config.Secret) (out []byte) {
	certificates := pemCertificates(string(data))
	list, _ := trustEntries(data, password)
	for _, c := range list {
		certificates = append(certificates, c.Raw)
	}
	for _, der := range certificates {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return out
}

func poolOf(certificates []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range certificates {
		pool.AddCert(c)
	}
	return pool
}

// own are the certificates that we can show. A keystore can have several.
func own(ctx context.Context, t *config.TLS) ([]tls.Certificate, error) {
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

func ownPEM(ctx context.Context, t *config.TLS) ([]tls.Certificate, error) {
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
		password, err := readPassword(ctx, t.KeyPassword)
		if err != nil {
			return nil, err
		}
		if password.Empty() {
			return nil, fmt.Errorf("%s is encrypted: set key_password", keyName)
		}
		leaf, err := firstCertificate(cert)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", certName, err)
		}
		open, err := decryptKey(block.Bytes, leaf.Raw, password.Reveal())
		if err != nil {
			return nil, fmt.Errorf("%s: %w", keyName, err)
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
	return []tls.Certificate{pair}, nil
}

func firstCertificate(text []byte) (*x509.Certificate, error) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			return x509.ParseCertificate(block.Bytes)
		}
	}
	return nil, errors.New("it contains no PEM certificate: add the certificate of the key")
}

func keyStore(ctx context.Context, t *config.TLS) ([]tls.Certificate, error) {
	data, err := readStore(t.Keystore)
	if err != nil {
		return nil, err
	}
	password, err := readPassword(ctx, t.KeystorePassword)
	if err != nil {
		return nil, err
	}
	if !isJavaStore(data) {
		return fromPKCS12(data, password)
	}
	keyPassword := password
	if t.KeyPassword != nil {
		if keyPassword, err = readPassword(ctx, t.KeyPassword); err != nil {
			return nil, err
		}
	}
	return fromJavaStore(data, password, keyPassword)
}

func fromPKCS12(data []byte, password config.Secret) (out []tls.Certificate, err error) {
	if err := checkIterations(data); err != nil {
		return nil, err
	}
	keys, all, err := readPKCS12(data, password.Reveal())
	if err != nil {
		return nil, explainPKCS12(data, password, err)
	}
	for _, key := range keys {
		pair, err := withChain(key, slices.Clone(all))
		if err != nil {
			return nil, err
		}
		out = append(out, pair...)
	}
	return out, nil
}

// withChain finds a key's certificate and its issuers. A PKCS12 store has them in any order, among trusted certificates.
func withChain(key any, all []*x509.Certificate) ([]tls.Certificate, error) {
	signer, signs := key.(crypto.Signer)
	next := slices.IndexFunc(all, func(c *x509.Certificate) bool {
		public, ok := c.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
		return signs && ok && public.Equal(signer.Public())
	})
	if next < 0 {
		return nil, errors.New("it contains no certificate for its key")
	}
	out := tls.Certificate{PrivateKey: key, Leaf: all[next]}
	for next >= 0 {
		last := all[next]
		out.Certificate = append(out.Certificate, last.Raw)
		all = slices.DeleteFunc(all, last.Equal)
		next = slices.IndexFunc(all, func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, last.RawIssuer) })
	}
	return []tls.Certificate{out}, nil
}

func fromJavaStore(data []byte, password, keyPassword config.Secret) ([]tls.Certificate, error) {
	if password.Empty() {
		return nil, errors.New("no password is set, but a keystore requires one: set keystore_password, or ssl.keystore.password in client.properties")
	}
	entries, err := readJavaStore(data, password.Reveal())
	if err != nil {
		return nil, err
	}
	var out []tls.Certificate
	for _, entry := range entries {
		if entry.key == nil {
			continue
		}
		pair, err := keyEntry(entry, keyPassword)
		if err != nil {
			return nil, fmt.Errorf("key %q: %w", entry.alias, err)
		}
		out = append(out, pair)
	}
	if len(out) == 0 {
		return nil, errNoKey
	}
	return out, nil
}

var errNoKey = errors.New("it contains no private key: check that it is not a truststore")

func keyEntry(entry javaEntry, password config.Secret) (out tls.Certificate, err error) {
	if out.Certificate = entry.chain; len(entry.chain) == 0 {
		return out, errors.New("it has no certificate")
	}
	out.PrivateKey, err = decryptKey(entry.key, entry.chain[0], password.Reveal())
	if errors.Is(err, errKeyPassword) {
		return out, errors.New("the key's password is wrong: set key_password, or ssl.key.password in client.properties")
	}
	if _, ok := out.PrivateKey.(crypto.Signer); err == nil && !ok {
		return out, errors.New("it cannot sign")
	}
	return out, err
}

// explainPKCS12 goes by the text where the library has no error value.
func explainPKCS12(data []byte, password config.Secret, err error) error {
	switch {
	case err == nil:
		return nil
	case bytes.Contains(data, []byte("-----BEGIN ")):
		return errors.New("it is a PEM file: set the store's type to PEM in client.properties, or use ca, cert and key")
	case errors.Is(err, pkcs12.ErrIncorrectPassword) && password.Empty():
		return errors.New("no password is set, but this PKCS12 store requires one")
	case strings.Contains(err.Error(), "private key missing"):
		return errNoKey
	case strings.Contains(err.Error(), "exactly one key bag"):
		return errors.New("it contains several keys in an encrypted section: export migrator's key with keytool -importkeystore -srcalias")
	}
	return wrongPassword(err)
}

// readPassword trims a value of a properties file, as Kafka does. A JAAS option is quoted, and stays as it is.
func readPassword(ctx context.Context, from *config.SecretSource) (config.Secret, error) {
	password, err := secrets.Read(ctx, from)
	if from != nil && from.Key != "" && !strings.HasSuffix(from.Key, "sasl.jaas.config") {
		password = config.NewSecret(strings.TrimSpace(password.Reveal()))
	}
	return password, err
}

func wrongPassword(err error) error {
	return fmt.Errorf("cannot be opened as JKS, JCEKS or PKCS12: the password is wrong, or the file is corrupt: %w", err)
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
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, fmt.Errorf("%s is not a PEM file: %w, or specify a JKS or PKCS12 file as truststore or keystore instead", path, err)
	}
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
	}
	return limit.KeyFile.ReadFile(path)
}
