package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"migrator/internal/base/textfile"
	"migrator/internal/configgen"
)

// clientFile is a client.properties, as Kafka's own tools take it with
// --command-config; its keys for ZooKeeper begin with zookeeper.
type clientFile struct {
	path   string
	prefix string // "" or zookeeper.
	doc    *configgen.Document
	faults []Problem // with a key for a path
}

// Beyond these a client of another kind would be needed, or code of somebody's own.
var refusedClientKeys = map[string]string{
	"sasl.login.class":                   "a custom login requires a Java class",
	"sasl.login.callback.handler.class":  "a custom login requires a Java class",
	"sasl.client.callback.handler.class": "a custom login requires a Java class",
	"ssl.engine.factory.class":           "a custom SSL engine requires a Java class",
	"config.providers":                   "a config provider requires a Java class",
	"ssl.truststore.certificates":        "inline certificates: move them to a separate file, and set ssl.truststore.type=PEM and ssl.truststore.location=FILE",
	"ssl.keystore.certificate.chain":     "an inline certificate: move it and its key to a separate file, and set ssl.keystore.type=PEM and ssl.keystore.location=FILE",
}

// openClientFile reads the file; one that is not there is the system's error.
func openClientFile(path, prefix string) (*clientFile, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a file", path)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	doc, err := configgen.Parse(textfile.Normalize(data))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return &clientFile{path: path, prefix: prefix, doc: doc}, nil
}

func (f *clientFile) fault(key, format string, args ...any) {
	line, _ := f.doc.Line(f.prefix + key)
	f.faults = append(f.faults, Problem{Path: f.prefix + key, Line: max(line, 1), Column: 1, Message: fmt.Sprintf(format, args...)})
}

// value is a key's text; one that is empty says as much as one that is missing.
func (f *clientFile) value(key string) text {
	v, _ := f.doc.Value(f.prefix + key)
	v = strings.TrimSpace(v)
	return text{value: v, set: v != ""}
}

// secret is where the file has one: it is read when it is needed.
func (f *clientFile) secret(key string) rawSecret {
	if !f.value(key).set {
		return rawSecret{}
	}
	return rawSecret{set: true, file: text{value: f.path, set: true}, key: text{value: f.prefix + key, set: true}}
}

// login is what the file says of TLS and of a user; own is what migrations.yaml
// says beside it, which counts first.
func (f *clientFile) login(own rawKafkaLogin) (*rawTLS, *rawSASL) {
	protocol := f.protocol()
	for _, key := range f.doc.Keys() {
		if why, refused := refusedClientKeys[strings.TrimPrefix(key, f.prefix)]; refused && strings.HasPrefix(key, f.prefix) && !f.namesStockHandler(key) {
			f.fault(strings.TrimPrefix(key, f.prefix), "not supported by migrator: %s", why)
		}
	}
	tls, sasl := own.TLS, own.SASL
	if strings.HasSuffix(protocol, "SSL") {
		tls = f.tls(own.TLS)
	}
	if strings.HasPrefix(protocol, "SASL_") {
		sasl = f.sasl(own.SASL)
	}
	return tls, sasl
}

// protocol is Kafka's name for how the file says to connect. Without one Kafka's tools
// take PLAINTEXT, which nobody means who names stores or a user.
func (f *clientFile) protocol() string {
	said := f.value("security.protocol")
	protocol := strings.ToUpper(said.value)
	switch secured := f.says("ssl.") || f.says("sasl."); {
	case f.prefix != "" && !secured:
		f.fault("ssl.client.enable", "missing, like every other zookeeper.ssl key: this file has no ZooKeeper configuration")
	case f.prefix != "" && strings.EqualFold(f.value("ssl.client.enable").value, "false"):
	case f.prefix != "":
		return "SSL"
	case !said.set && secured:
		f.fault("security.protocol", "missing, so Kafka's tools use PLAINTEXT and ignore the ssl and sasl keys: set it to %s", oneOf(protocols()))
	case said.set && !slices.Contains(protocols(), protocol):
		f.fault("security.protocol", "%q is not valid: use %s", said.value, oneOf(protocols()))
	case said.set:
		return protocol
	}
	return "PLAINTEXT"
}

// says tells whether the file has a key that begins so.
func (f *clientFile) says(beginning string) bool {
	return slices.ContainsFunc(f.doc.Keys(), func(key string) bool { return strings.HasPrefix(key, f.prefix+beginning) })
}

func (f *clientFile) tls(own *rawTLS) *rawTLS {
	out := rawTLS{}
	if own != nil {
		out = *own
	}
	if !out.CA.set && !out.Truststore.set {
		out.CA, out.Truststore = f.store("ssl.truststore")
		if out.Truststore.set && !out.TruststorePassword.set {
			out.TruststorePassword = f.secret("ssl.truststore.password")
		}
	}
	if !out.Cert.set && !out.Key.set && !out.Keystore.set {
		out.Cert, out.Keystore = f.store("ssl.keystore")
		out.Key = out.Cert // one file has both
		if out.Keystore.set && !out.KeystorePassword.set {
			out.KeystorePassword = f.secret("ssl.keystore.password")
		}
		if !out.KeyPassword.set {
			out.KeyPassword = f.secret("ssl.key.password")
		}
	}
	if check, said := f.doc.Value(f.prefix + "ssl.endpoint.identification.algorithm"); said && strings.TrimSpace(check) == "" && !out.HostCheck.set {
		out.HostCheck = text{value: "false", set: true}
	}
	return &out
}

// store is where a store lies: as PEM, or as one of Java's.
func (f *clientFile) store(name string) (pem, java text) {
	at := f.value(name + ".location")
	if at.set && !filepath.IsAbs(at.value) {
		f.fault(name+".location", "%q is relative to the working directory: write an absolute path", at.value)
		return text{}, text{}
	}
	if kind := f.value(name + ".type").value; strings.EqualFold(kind, "PEM") || f.prefix != "" && kind == "" && strings.HasSuffix(at.value, ".pem") {
		return at, text{}
	}
	return text{}, at
}

// clientFiles puts what client.properties say where migrations.yaml could say it
// itself, so that everything after it knows one form.
func (c *checker) clientFiles(at string, raw *rawMigration) {
	c.clientFile(at+".quorum", "", &raw.Quorum.Login)
	if doc := c.clientFile(at+".kafka", "", &raw.Kafka.Login); doc != nil && !raw.Kafka.Bootstrap.set {
		if servers, ok := doc.Value("bootstrap.servers"); ok {
			raw.Kafka.Bootstrap.set = true
			for server := range strings.SplitSeq(servers, ",") {
				raw.Kafka.Bootstrap.items = append(raw.Kafka.Bootstrap.items, text{value: strings.TrimSpace(server), set: true})
			}
		}
	}
	c.zooKeeperClientFile(at+".zookeeper", &raw.ZooKeeper.Login)
}

func (c *checker) zooKeeperClientFile(at string, raw *rawZooKeeperLogin) {
	l := rawKafkaLogin{Client: raw.Client, TLS: raw.TLS}
	c.clientFile(at, "zookeeper.", &l)
	raw.Client, raw.TLS = l.Client, l.TLS
}

// clientFile reads the file that a section names, if any, into its other keys.
func (c *checker) clientFile(at, prefix string, raw *rawKafkaLogin) *configgen.Document {
	at += ".client_properties"
	v, ok := c.scalar(at, raw.Client)
	if !ok {
		return nil
	}
	if v = c.here(at, v); !filepath.IsAbs(v) {
		return nil
	}
	raw.Client.value = v
	f, err := openClientFile(v, prefix)
	if err != nil {
		c.add(at, "%v: migrator reads this file on its own host, as the user that starts it", err)
		return nil
	}
	if raw.TLS != nil || raw.SASL != nil {
		raw.Client = text{} // it does not say all
	}
	raw.TLS, raw.SASL = f.login(*raw)
	if c.doc == nil { // no migrations.yaml names it: it is what is read
		c.problems = append(c.problems, f.faults...)
		return f.doc
	}
	for _, p := range f.faults {
		c.add(at, "%s", p.In(v))
	}
	return f.doc
}

// loadClientLogin takes a client.properties for what LoadLogin reads; ok is false
// for a file of another kind. ZooKeeper's keys in it count too.
func loadClientLogin(path string, data []byte) (raw rawLogin, ok bool) {
	doc, err := configgen.Parse(textfile.Normalize(data))
	if err != nil {
		return raw, false
	}
	whole, err := filepath.Abs(path)
	at := text{value: whole, set: true}
	for _, key := range doc.Keys() {
		switch {
		case err != nil:
		case strings.HasPrefix(key, "zookeeper.ssl."):
			raw.ZooKeeper.Client = at
		case key == "security.protocol" || strings.HasPrefix(key, "ssl.") || strings.HasPrefix(key, "sasl."):
			raw.Kafka.Client = at
		}
	}
	return raw, raw.ZooKeeper.Client.set || raw.Kafka.Client.set
}
