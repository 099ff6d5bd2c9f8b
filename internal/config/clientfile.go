package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/configgen"
	"migrator/internal/kafka/jaas"
)

// clientFile is a client.properties file, as Kafka's tools accept with --command-config. Its
// ZooKeeper keys have the prefix "zookeeper.".
type clientFile struct {
	path   string
	prefix string // "" or zookeeper.
	doc    *configgen.Document
	// The Path of each problem and warning is a property key.
	problems, warnings []Problem
	used               map[string]bool // the keys that have been read
	module             jaas.Module
	moduleFrom         rawSecret
}

// openClientFile reads and parses the file. It returns the OS error if the file does not exist.
func openClientFile(path, prefix string) (*clientFile, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a file", path)
	}
	data, err := limit.ConfigFile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	doc, err := ParseClientProperties(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return &clientFile{path: path, prefix: prefix, doc: doc, used: map[string]bool{}}, nil
}

func (f *clientFile) problem(key, format string, args ...any) Problem {
	line, _ := f.doc.Line(f.prefix + key)
	return Problem{Path: f.prefix + key, Line: max(line, 1), Column: 1, Message: fmt.Sprintf(format, args...)}
}

func (f *clientFile) addProblem(key, format string, args ...any) {
	if p := f.problem(key, format, args...); !slices.Contains(f.problems, p) {
		f.problems = append(f.problems, p)
	}
}

func (f *clientFile) warn(key, format string, args ...any) {
	if p := f.problem(key, format, args...); !slices.Contains(f.warnings, p) {
		f.warnings = append(f.warnings, p)
	}
}

// value returns the value of a key. An empty value is treated as unset.
func (f *clientFile) value(key string) text {
	f.used[key] = true
	v, err := ProvidedValue(f.doc, f.prefix+key)
	if err != nil {
		f.addProblem(key, "%v", err)
	}
	if m := providerUse.FindStringSubmatch(v); m != nil && !slices.Contains(f.doc.List("config.providers"), m[1]) {
		f.warn(key, "it has a placeholder whose provider is not listed in config.providers, so the placeholder is used literally")
	}
	v = strings.TrimSpace(v)
	return text{value: v, set: v != ""}
}

// locate makes a path absolute. Java resolves it against the working directory, which is usually
// the file's own directory for a user, and never for a service.
func (f *clientFile) locate(key, path string) text {
	if path == "" || filepath.IsAbs(path) {
		return text{value: path, set: path != ""}
	}
	if strings.ContainsAny(path[:1], `"'`) {
		f.addProblem(key, "remove the quotes: in a properties file, they are part of the path")
		return text{}
	}
	for _, dir := range []string{filepath.Dir(f.path), "."} {
		if found, err := filepath.Abs(filepath.Join(dir, path)); err == nil {
			if _, err := os.Stat(found); err == nil {
				return text{value: found, set: true}
			}
		}
	}
	f.addProblem(key, "%q is neither beside this file nor in the working directory: write an absolute path", path)
	return text{}
}

// secret returns a reference to the secret under key, so that it can be read on demand.
func (f *clientFile) secret(key string) rawSecret {
	if !f.value(key).set {
		return rawSecret{}
	}
	return rawSecret{set: true, file: text{value: f.path, set: true}, key: text{value: f.prefix + key, set: true}}
}

// login returns the file's TLS and SASL configs. The values in own come from migrations.yaml and
// take precedence.
func (f *clientFile) login(own rawKafkaLogin) (*rawTLS, *rawSASL) {
	tls, sasl := f.merge(own)
	if len(f.problems) == 0 {
		f.markOverridden(own)
		f.warnOfIgnored()
	}
	return tls, sasl
}

func (f *clientFile) merge(own rawKafkaLogin) (*rawTLS, *rawSASL) {
	protocol := f.protocol()
	tls, sasl := own.TLS, own.SASL
	if strings.HasSuffix(protocol, "SSL") {
		tls = f.tls(own.TLS)
		if f.value("ssl.engine.factory.class").set && own.TLS == nil {
			f.addProblem("ssl.engine.factory.class", "not supported by migrator: a custom SSL engine requires a Java class; set tls in migrations.yaml instead")
		}
	}
	if strings.HasPrefix(protocol, "SASL_") {
		sasl = f.sasl(own.SASL)
	}
	return tls, sasl
}

// protocol returns the file's security protocol. The default is PLAINTEXT, as in Kafka's tools,
// which is rarely intended if the file configures stores or credentials.
func (f *clientFile) protocol() string {
	configured := f.value("security.protocol")
	protocol := strings.ToUpper(configured.value)
	switch secured := f.hasKeyWithPrefix("ssl.") || f.hasKeyWithPrefix("sasl."); {
	case f.prefix != "" && !secured:
		f.addProblem("ssl.client.enable", "missing, like every other zookeeper.ssl key: this file has no ZooKeeper configuration")
	case f.prefix != "" && strings.EqualFold(f.value("ssl.client.enable").value, "false"):
	case f.prefix != "":
		return "SSL"
	case !configured.set && secured:
		f.warn("security.protocol", "missing, so migrator and Kafka's tools use PLAINTEXT and ignore the ssl and sasl keys: set it to %s", oneOf(protocols()))
	case configured.set && !slices.Contains(protocols(), protocol):
		f.addProblem("security.protocol", "%q is not valid: use %s", configured.value, oneOf(protocols()))
	case configured.set:
		return protocol
	}
	return "PLAINTEXT"
}

// hasKeyWithPrefix reports whether any key in the file starts with prefix.
func (f *clientFile) hasKeyWithPrefix(prefix string) bool {
	return slices.ContainsFunc(f.doc.Keys(), func(key string) bool { return strings.HasPrefix(key, f.prefix+prefix) })
}

func (f *clientFile) tls(own *rawTLS) *rawTLS {
	out := rawTLS{}
	if own != nil {
		out = *own
	}
	if !out.CA.set && !out.Truststore.set {
		out.CA, out.Truststore = f.storePath("ssl.truststore")
		out.inlineCA = f.secret("ssl.truststore.certificates")
		if out.Truststore.set && !out.TruststorePassword.set {
			out.TruststorePassword = f.secret("ssl.truststore.password")
		}
		if !out.CA.set && !out.Truststore.set && !out.inlineCA.set {
			out.Truststore = f.defaultTruststore("ssl.truststore.location")
		}
	}
	if !out.Cert.set && !out.Key.set && !out.Keystore.set {
		out.Cert, out.Keystore = f.storePath("ssl.keystore")
		out.Key = out.Cert // one PEM file contains both
		out.inlineCert, out.inlineKey = f.secret("ssl.keystore.certificate.chain"), f.secret("ssl.keystore.key")
		if out.inlineCert.set != out.inlineKey.set {
			f.addProblem("ssl.keystore.key", "must be set together with ssl.keystore.certificate.chain")
		}
		if out.Keystore.set && !out.KeystorePassword.set {
			out.KeystorePassword = f.secret("ssl.keystore.password")
		}
		if !out.KeyPassword.set {
			out.KeyPassword = f.secret("ssl.key.password")
		}
	}
	if check, present := f.doc.Value(f.prefix + "ssl.endpoint.identification.algorithm"); present && strings.TrimSpace(check) == "" && !out.HostCheck.set {
		out.HostCheck = text{value: "false", set: true}
	}
	return &out
}

// defaultTruststore returns the truststore that KAFKA_OPTS passes to the JVM, if any.
func (f *clientFile) defaultTruststore(key string) text {
	return f.locate(key, toolOption(truststoreOption))
}

const truststoreOption = "javax.net.ssl.trustStore"

// DefaultTruststorePassword is the password in KAFKA_OPTS if path is the truststore that is named there.
// It is read on each use, so that it is never part of a loaded configuration.
func DefaultTruststorePassword(path string) Secret {
	named := filepath.Clean(toolOption(truststoreOption))
	relative := strings.ReplaceAll(named, "../", "") // locate has made it absolute
	if path = filepath.Clean(path); path != named && !strings.HasSuffix(path, "/"+relative) {
		return Secret{}
	}
	return NewSecret(toolOption(truststoreOption + "Password"))
}

// storePath returns the location of a keystore or truststore, as either a PEM file or a Java store.
func (f *clientFile) storePath(name string) (pem, java text) {
	at := f.locate(name+".location", f.value(name+".location").value)
	switch kind := strings.ToUpper(f.value(name + ".type").value); {
	case kind == "PEM", f.prefix != "" && kind == "" && strings.HasSuffix(at.value, ".pem"):
		return at, text{}
	case at.set && !slices.Contains([]string{"", "JKS", "JCEKS", "PKCS12"}, kind):
		f.addProblem(name+".type", "migrator cannot read %s stores: convert it to PKCS12 with keytool -importkeystore", kind)
	}
	return text{}, at
}

// clientFiles merges the client.properties files into the equivalent migrations.yaml fields, so
// that later validation handles only one form.
func (c *checker) clientFiles(at string, raw *rawMigration) {
	c.clientFile(at+".quorum", "", &raw.Quorum.Login)
	if doc := c.clientFile(at+".kafka", "", &raw.Kafka.Login); doc != nil && !raw.Kafka.Bootstrap.set {
		raw.Kafka.Bootstrap = c.bootstrapServers(at+".kafka.client_properties", doc)
	}
	c.zooKeeperClientFile(at+".zookeeper", &raw.ZooKeeper.Login)
}

// bootstrapServers skips empty entries and prefixes such as SASL_SSL://, as Kafka does.
func (c *checker) bootstrapServers(at string, doc *configgen.Document) (out texts) {
	servers, err := ProvidedValue(doc, "bootstrap.servers")
	if err != nil {
		c.add(at, "bootstrap.servers: %v", err)
	}
	for server := range strings.SplitSeq(servers, ",") {
		if _, address, prefixed := strings.Cut(server, "://"); prefixed {
			server = address
		}
		if server = strings.TrimSpace(server); server != "" {
			out.set, out.items = true, append(out.items, text{value: server, set: true})
		}
	}
	return out
}

func (c *checker) zooKeeperClientFile(at string, raw *rawZooKeeperLogin) {
	l := rawKafkaLogin{Client: raw.Client, TLS: raw.TLS}
	c.clientFile(at, "zookeeper.", &l)
	raw.Client, raw.TLS, raw.overrides = l.Client, l.TLS, l.overrides
	raw.SASL = c.jaasLogin(at, zooKeeperSection, c.withJAASPath(at, raw.SASL))
}

// clientFile merges a section's client_properties file, if any, into the section's other fields.
func (c *checker) clientFile(at, prefix string, raw *rawKafkaLogin) *configgen.Document {
	if raw.SASL = c.withJAASPath(at, raw.SASL); !raw.Client.set {
		raw.SASL = c.jaasLogin(at, kafkaSection, raw.SASL)
	}
	section := at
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
	raw.overrides = raw.TLS != nil || raw.SASL != nil
	if raw.TLS, raw.SASL = f.login(*raw); !strings.HasPrefix(f.protocol(), "SASL_") {
		raw.SASL = c.jaasLogin(section, kafkaSection, raw.SASL)
	}
	if c.doc == nil { // the file is loaded directly, not through migrations.yaml
		c.problems, c.warnings = append(c.problems, f.problems...), append(c.warnings, f.warnings...)
		return f.doc
	}
	for _, p := range f.problems {
		c.add(at, "%s", p.In(v))
	}
	for _, p := range f.warnings {
		c.warn(at, "%s", p.In(v))
	}
	return f.doc
}

// loadClientLogin converts a client.properties file, including its ZooKeeper keys, into input for
// LoadLogin. ok is false for any other kind of file.
func loadClientLogin(path string, data []byte) (raw rawLogin, ok bool) {
	doc, err := ParseClientProperties(data)
	if err != nil {
		return raw, false
	}
	absPath, err := filepath.Abs(path)
	at := text{value: absPath, set: true}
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
