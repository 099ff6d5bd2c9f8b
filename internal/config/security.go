package config

import (
	"slices"
	"strings"
)

// TLS says how this program proves who it is and whom it trusts, as a client.
// Files are on the service's machine. The zero TLS trusts the system's
// authorities and shows no certificate.
type TLS struct {
	CA   string // PEM with one or more certificates
	Cert string // PEM of our certificate and its chain
	Key  string // PEM of its key
	// Truststore and Keystore are Java stores, JKS, JCEKS or PKCS12, in place of CA
	// and of Cert with Key.
	Truststore         string
	TruststorePassword *SecretSource
	Keystore           string
	KeystorePassword   *SecretSource
	KeyPassword        *SecretSource // of the key itself, in Key or in a JKS store
	// ServerName is compared with the server's certificate instead of the name
	// we connect to; NoHostCheck compares none, as Kafka does with an empty
	// ssl.endpoint.identification.algorithm.
	ServerName  string
	NoHostCheck bool
	// These are PEM texts in a client.properties, in place of CA, Cert and Key.
	InlineCA, InlineCert, InlineKey *SecretSource
}

// Digest is a user of ZooKeeper's digest scheme (addauth).
type Digest struct {
	User     string
	Password *SecretSource
}

type rawZooKeeperLogin struct {
	overrides bool

	Client text       `yaml:"client_properties"`
	TLS    *rawTLS    `yaml:"tls"`
	Digest *rawDigest `yaml:"digest"`
	SASL   *rawSASL   `yaml:"sasl"`
}

type rawKafkaLogin struct {
	Client text     `yaml:"client_properties"`
	TLS    *rawTLS  `yaml:"tls"`
	SASL   *rawSASL `yaml:"sasl"`

	overrides bool
}

// rawLogin is a file of its own, for a cluster that is only looked at.
type rawLogin struct {
	ZooKeeper rawZooKeeperLogin `yaml:"zookeeper"`
	Kafka     rawKafkaLogin     `yaml:"kafka"`
}

type rawTLS struct {
	CA                 text      `yaml:"ca"`
	Cert               text      `yaml:"cert"`
	Key                text      `yaml:"key"`
	KeyPassword        rawSecret `yaml:"key_password"`
	Truststore         text      `yaml:"truststore"`
	TruststorePassword rawSecret `yaml:"truststore_password"`
	Keystore           text      `yaml:"keystore"`
	KeystorePassword   rawSecret `yaml:"keystore_password"`
	ServerName         text      `yaml:"server_name"`
	HostCheck          text      `yaml:"host_check"`

	inlineCA, inlineCert, inlineKey rawSecret
}

type rawDigest struct {
	User     text      `yaml:"user"`
	Password rawSecret `yaml:"password"`
}

func (c *checker) tls(at string, raw *rawTLS) *TLS {
	if raw == nil {
		return nil
	}
	out := &TLS{
		KeyPassword:        c.secret(at+".key_password", raw.KeyPassword),
		TruststorePassword: c.secret(at+".truststore_password", raw.TruststorePassword),
		KeystorePassword:   c.secret(at+".keystore_password", raw.KeystorePassword),
		InlineCA:           c.secret(at+".ca", raw.inlineCA),
		InlineCert:         c.secret(at+".cert", raw.inlineCert),
		InlineKey:          c.secret(at+".key", raw.inlineKey),
		CA:                 c.localPath(at+".ca", raw.CA),
		Cert:               c.localPath(at+".cert", raw.Cert),
		Key:                c.localPath(at+".key", raw.Key),
		Truststore:         c.localPath(at+".truststore", raw.Truststore),
		Keystore:           c.localPath(at+".keystore", raw.Keystore),
	}
	out.ServerName, _ = c.scalar(at+".server_name", raw.ServerName)
	check := true
	c.boolean(at+".host_check", raw.HostCheck, &check)
	out.NoHostCheck = !check
	switch {
	case (out.Cert == "") != (out.Key == ""):
		c.add(at, "cert and key must be set together")
	case out.Keystore != "" && out.Cert != "":
		c.add(at+".keystore", "cannot be combined with cert: set only one")
	case out.Truststore != "" && out.CA != "":
		c.add(at+".truststore", "cannot be combined with ca: set only one")
	case out.KeystorePassword != nil && out.Keystore == "":
		c.add(at+".keystore_password", "requires keystore")
	case out.TruststorePassword != nil && out.Truststore == "":
		c.add(at+".truststore_password", "requires truststore")
	}
	return out
}

func (c *checker) digest(at string, raw *rawDigest) *Digest {
	if raw == nil {
		return nil
	}
	out := &Digest{Password: c.secret(at+".password", raw.Password)}
	out.User, _ = c.required(at+".user", raw.User, "the user of ZooKeeper's digest scheme")
	if !raw.Password.set {
		c.addMissing(at+".password", "specify where it is stored, such as {env: ZK_PASSWORD}")
	}
	return out
}

func protocols() []string { return []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"} }

func (c *checker) zooKeeperLogin(at string, raw rawZooKeeperLogin, m *Migration) {
	m.ZooKeeper.ClientProperties, m.ZooKeeper.Overrides = raw.Client.value, raw.overrides
	m.ZooKeeper.TLS = c.tls(at+".tls", raw.TLS)
	m.ZooKeeper.Digest = c.digest(at+".digest", raw.Digest)
	m.ZooKeeper.SASL = c.zooKeeperSASL(at+".sasl", raw.SASL)
}

func (c *checker) kafkaLogin(at string, raw rawKafkaLogin, m *Migration) {
	m.Kafka.ClientProperties, m.Kafka.Overrides = raw.Client.value, raw.overrides
	m.Kafka.TLS = c.tls(at+".tls", raw.TLS)
	m.Kafka.SASL = c.kafkaSASL(at+".sasl", raw.SASL)
}

// clients reads how this program itself gets in. The controllers take the
// brokers' TLS and SASL unless they have their own.
func (c *checker) clients(at string, raw rawMigration, m *Migration) {
	c.zooKeeperLogin(at+".zookeeper", raw.ZooKeeper.Login, m)
	c.kafkaLogin(at+".kafka", raw.Kafka.Login, m)
	m.Quorum.TLS = c.tls(at+".quorum.tls", raw.Quorum.Login.TLS)
	m.Quorum.SASL = c.kafkaSASL(at+".quorum.sasl", raw.Quorum.Login.SASL)

	protocol := m.Quorum.Listener.Protocol
	secure := slices.Contains([]string{"SSL", "SASL_SSL"}, protocol)
	named := slices.Contains([]string{"SASL_PLAINTEXT", "SASL_SSL"}, protocol)
	switch {
	case secure && m.Quorum.TLS == nil && m.Kafka.TLS != nil:
		m.Quorum.TLS = m.Kafka.TLS
	case secure && m.Quorum.TLS == nil:
		c.addMissing(at+".quorum.tls", "the controller listener uses %s, so migrator needs the CA to trust, such as {ca: /path/ca.pem}", protocol)
	case !secure && m.Quorum.TLS != nil:
		c.add(at+".quorum.tls", "the controller listener is %s, which does not use TLS", protocol)
	}
	switch unset := named && raw.Quorum.Login.SASL == nil; {
	case unset && m.Kafka.SASL.WorksOnControllers():
		m.Quorum.SASL = m.Kafka.SASL
	case unset:
		c.addMissing(at+".quorum.sasl", "the controller listener uses %s, so migrator needs credentials, such as {mechanism: PLAIN, user: migrator, password: {env: KAFKA_PASSWORD}}", protocol)
	case !named && raw.Quorum.Login.SASL != nil:
		c.add(at+".quorum.sasl", "the controller listener is %s, which does not use SASL", protocol)
	}
	if s := m.Quorum.SASL; s != nil && strings.HasPrefix(s.Mechanism, "SCRAM") {
		c.add(at+".quorum.sasl.mechanism", "%s cannot be used on the controller listener, because its credentials are stored in the metadata log, which needs a quorum (KAFKA-15513): use GSSAPI, OAUTHBEARER, PLAIN over SASL_SSL, or SSL with client certificates", s.Mechanism)
	}
}

// WorksOnControllers reports a login that another server verifies. Only the brokers know their passwords.
func (s *SASL) WorksOnControllers() bool {
	return s != nil && (s.Mechanism == GSSAPI || s.Mechanism == OAuthBearer)
}

// HasCertificate reports whether migrator can authenticate with these settings.
func (t *TLS) HasCertificate() bool {
	return t != nil && (t.Cert+t.Keystore != "" || t.InlineCert != nil)
}
