package draft

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/jaas"
)

// Credentials are a broker's files. They contain secrets.
type Credentials struct {
	Properties []byte
	JAASFile   string // the path in its JVM options
	JAAS       string
	CA         []byte // the truststore of the inter-broker listener, as PEM
}

// The SASL/PLAIN users of the controller listener. They are super users there, also for requests that
// a broker forwards, so their names must not be those of the cluster's clients.
const (
	nodeUser     = "kraft-node"
	migratorUser = "kraft-migrator"
)

// The keys of the file with the generated secrets.
const (
	kafkaPassword     = "kafka.password"
	zooKeeperPassword = "zookeeper.password"
	quorumPassword    = "quorum.password"
	brokerLogin       = "broker.jaas"
	controllerLogin   = "controller.jaas"
)

const (
	plain       = "PLAIN"
	plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule required "
)

// security is how the brokers protect their own connections, and how the controller listener follows them.
type security struct {
	configgen.InterBroker
	Credentials                   // of the first inspected broker
	configs     map[string]string // the same broker's
	encrypted   bool
	// mechanism is that of the controller listener. It is empty for PLAINTEXT and for client certificates.
	mechanism string
}

// security keeps the brokers' kind of login if migrator has one too. Otherwise it uses PLAIN, whose
// passwords init can generate. SCRAM is impossible on a controller listener (KAFKA-15513).
func (c Cluster) security() (s security) {
	var files [][]byte
	for _, b := range c.Brokers {
		if b.Node != nil && b.Node.Credentials.Properties != nil {
			files = append(files, b.Node.Credentials.Properties)
		}
	}
	if len(files) > 0 {
		s.Credentials = typicalNode(c.Brokers).Credentials
		s.InterBroker, _ = configgen.FromBrokers(files) // preflight reports a faulty file
		s.configs, _ = configgen.Values(files[0])
	} else if c.secured() { // any listener may be the inter-broker one, so the strongest counts
		s.Protocol = saslProtocol(c.anyListener(func(l Listener) bool { return strings.HasSuffix(l.Protocol, "SSL") }))
	}
	s.Protocol = strings.ToUpper(cmp.Or(s.Protocol, "PLAINTEXT"))
	s.encrypted = strings.HasSuffix(s.Protocol, "SSL")
	brokers := cmp.Or(s.on(s.Listener, "sasl.mechanism.inter.broker.protocol"), config.GSSAPI)
	hasCertificate := c.Kafka.TLS.HasCertificate()
	mutual := s.Protocol == "SSL" && s.on(s.Listener, "ssl.client.auth") == "required"
	sameLogin := c.Kafka.SASL != nil && c.Kafka.SASL.Mechanism == brokers && c.Kafka.SASL.WorksOnControllers()
	switch {
	case s.Protocol == "PLAINTEXT", mutual && hasCertificate:
	case sameLogin && s.Protocol != "SSL":
		s.mechanism = brokers
	default:
		s.mechanism = plain
	}
	return s
}

func saslProtocol(encrypted bool) string {
	if encrypted {
		return "SASL_SSL"
	}
	return "SASL_PLAINTEXT"
}

// on returns a listener's own value of a config, or else the broker's.
func (s security) on(listener, name string) string {
	return strings.TrimSpace(cmp.Or(s.configs[configgen.ListenerKey(listener, name)], s.configs[name]))
}

func (s security) quorumProtocol() string {
	if s.mechanism == "" {
		return s.Protocol
	}
	return saslProtocol(s.encrypted)
}

// Authorizes reports whether the controllers need super users.
func (c Cluster) Authorizes() bool {
	s := c.security()
	return c.Quorum == nil && s.configs[configgen.AuthorizerKey] != "" && s.Protocol != "PLAINTEXT"
}

// GeneratesLogins reports whether init knows the controller listener's users, because it has made them.
func (c Cluster) GeneratesLogins() bool { return c.security().mechanism == plain }

// WithOwnLogins gives migrator the credentials that it was not given: the brokers' ZooKeeper login if the
// znodes need it, and a new SCRAM user, which `migrator grant` creates.
func (c Cluster) WithOwnLogins() Cluster {
	s := c.security()
	hasZooKeeperLogin := c.ZooKeeper.SASL != nil || c.ZooKeeper.Digest != nil
	if client := s.zooKeeperClient(); client.Option("password") != "" && !hasZooKeeperLogin {
		c.ZooKeeper.SASL = &config.SASL{User: client.Option("username"), Password: c.secret(zooKeeperPassword)}
	}
	mechanisms := lists.Split(s.on(c.ClientListener.Name, "sasl.enabled.mechanisms"), ",")
	scram := slices.IndexFunc(mechanisms, func(m string) bool { return strings.HasPrefix(m, "SCRAM-") })
	hasKafkaLogin := c.Kafka.ClientProperties != "" || c.Kafka.Protocol() != "PLAINTEXT"
	encrypted := c.ClientListener.Protocol == "SASL_SSL"
	canConnect := c.ClientListener.Protocol == "SASL_PLAINTEXT" || encrypted && s.CA != nil
	if hasKafkaLogin || scram < 0 || !canConnect {
		return c
	}
	c.Kafka.SASL = &config.SASL{Mechanism: mechanisms[scram], User: "migrator", Password: c.secret(kafkaPassword)}
	if encrypted {
		c.Kafka.TLS = c.trust(s)
	}
	return c
}

// zooKeeperClient is the brokers' login if their znodes have ACLs.
func (s security) zooKeeperClient() (m jaas.Module) {
	sections, _ := jaas.ParseFile(s.JAAS) // preflight reports a faulty file
	if client := sections["Client"]; len(client) > 0 && strings.EqualFold(s.on("", "zookeeper.set.acl"), "true") {
		m = client[0]
	}
	return m
}

// SecretsFile is the name of the file with the passwords that init generates for a migration.
func SecretsFile(migration string) string { return migration + "-secrets.properties" }

func (c Cluster) caFile() string { return c.Name + "-ca.pem" }

func (c Cluster) secret(key string) *config.SecretSource {
	return &config.SecretSource{File: path.Join(c.Dir, SecretsFile(c.Name)), Key: key}
}

// trust verifies a node as the brokers do.
func (c Cluster) trust(s security) *config.TLS {
	algorithm, set := s.configs["ssl.endpoint.identification.algorithm"]
	return &config.TLS{CA: path.Join(c.Dir, c.caFile()), NoHostCheck: set && strings.TrimSpace(algorithm) == ""}
}

// CredentialFiles returns the files of migrator's host that YAML refers to. generate makes a password.
func CredentialFiles(c Cluster, generate func() string) (files []File) {
	s, text := c.security(), YAML(c)
	node, own := generate(), generate()
	login := plainModule + `username="` + nodeUser + `" password="` + node + `"`
	values := map[string]string{kafkaPassword: generate(), zooKeeperPassword: s.zooKeeperClient().Option("password"), quorumPassword: own,
		brokerLogin: login + ";", controllerLogin: login + ` user_` + nodeUser + `="` + node + `" user_` + migratorUser + `="` + own + `";`}
	secrets, _ := configgen.Parse(nil)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if strings.Contains(text, pairs{}.secret("", c.secret(key))[0]) {
			_ = secrets.Append(key, values[key]) // any text can be escaped
		}
	}
	if len(secrets.Keys()) > 0 {
		files = append(files, File{SecretsFile(c.Name), string(secrets.Bytes()), "generated passwords, which only you can read"})
	}
	if strings.Contains(text, quote(c.trust(s).CA)) {
		files = append(files, File{c.caFile(), string(s.CA), "the certificate authorities that the brokers trust"})
	}
	return files
}
