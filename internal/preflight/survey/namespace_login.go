package survey

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote/kube"
)

// chartLogin is the inter-broker listener of a chart that has generated its own credentials.
type chartLogin struct {
	kube.Credentials
	listener string
	kafka    config.Kafka // without the paths of the stores
	// keystore and truststore are file names among the Stores.
	keystore, truststore string
}

// findLogin chooses the brokers' own identity, which exists in every release and may do everything.
// Only the inter-broker listener knows it.
func (n *Namespace) findLogin(ctx context.Context, pod *kube.Node, configs map[string]string) (err error) {
	l := chartLogin{listener: configs["inter.broker.listener.name"]}
	protocol, mechanism := configgen.ListenerProtocol(configs, l.listener), configs["sasl.mechanism.inter.broker.protocol"]
	location := func(store string) string {
		key := "ssl." + store + ".location"
		return strings.TrimSpace(cmp.Or(configs["listener.name."+strings.ToLower(l.listener)+"."+key], configs[key]))
	}
	// The controllers need the stores with which the brokers connect to each other and to ZooKeeper.
	files := []string{strings.TrimSpace(configs["zookeeper.ssl.keystore.location"]), strings.TrimSpace(configs["zookeeper.ssl.truststore.location"])}
	encrypted := strings.HasSuffix(protocol, "SSL")
	if encrypted {
		files = append(files, location("keystore"), location("truststore"))
	}
	if n.stores, err = pod.GeneratedStores(ctx, files); err != nil {
		return err
	}
	if l.Credentials, err = pod.Credentials(ctx); err != nil {
		return err
	}
	if strings.HasPrefix(protocol, "SASL_") {
		if l.InterBroker.User == "" || mechanism != "PLAIN" && !strings.HasPrefix(mechanism, "SCRAM-") {
			return nil
		}
		l.kafka.SASL = &config.SASL{Mechanism: mechanism, User: l.InterBroker.User, Password: fromSecret(pod.Pod, l.InterBroker.Password, "%s")}
	}
	if encrypted {
		if l.keystore, l.truststore = n.storeKey(location("keystore")), n.storeKey(location("truststore")); l.keystore == "" || l.truststore == "" {
			return nil
		}
		verification, set := configs["ssl.endpoint.identification.algorithm"]
		l.kafka.TLS = &config.TLS{KeystorePassword: fromSecret(pod.Pod, l.KeystorePassword, "%s"), TruststorePassword: fromSecret(pod.Pod, l.TruststorePassword, "%s"),
			KeyPassword: fromSecret(pod.Pod, l.KeyPassword, "%s"), NoHostCheck: set && strings.TrimSpace(verification) == ""}
	}
	if l.kafka.SASL == nil && l.kafka.TLS == nil {
		return nil
	}
	for endpoint := range strings.SplitSeq(configs["advertised.listeners"], ",") {
		if address, ok := strings.CutPrefix(endpoint, l.listener+"://"); ok {
			l.kafka.Bootstrap = []string{address}
		}
	}
	n.login = l
	return nil
}

// storeKey is empty for a file that the chart does not generate.
func (n Namespace) storeKey(file string) string {
	if at := slices.IndexFunc(n.stores, func(s kube.Store) bool { return s.Path == file }); at >= 0 {
		return n.stores[at].Key()
	}
	return ""
}

// Stores are the keystores that the chart generates, by file name.
func (n Namespace) Stores() map[string][]byte {
	out := map[string][]byte{}
	for _, s := range n.stores {
		out[s.Key()] = s.Data
	}
	return out
}

// Kafka is how to log in to the brokers with the chart's own credentials and with the Stores in
// dir. It is zero if the chart has none.
func (n Namespace) Kafka(dir string) config.Kafka {
	out := n.login.kafka
	if out.TLS != nil {
		tls := *out.TLS
		tls.Keystore, tls.Truststore = path.Join(dir, n.login.keystore), path.Join(dir, n.login.truststore)
		if n.isPEM(n.login.truststore) {
			tls.CA, tls.Truststore, tls.TruststorePassword = tls.Truststore, "", nil
		}
		if n.isPEM(n.login.keystore) { // Kafka has the key and its chain in one file
			tls.Cert, tls.Key, tls.Keystore, tls.KeystorePassword = tls.Keystore, tls.Keystore, "", nil
		}
		out.TLS = &tls
	}
	return out
}

func (n Namespace) isPEM(store string) bool {
	return bytes.Contains(n.Stores()[store], []byte("-----BEGIN "))
}

// fromSecret is a command that prints format with the value, or nil if there is none.
func fromSecret(p config.Pod, k kube.SecretKey, format string) *config.SecretSource {
	if k.Key == "" {
		return nil
	}
	value := fmt.Sprintf("{{index .data %q | base64decode}}", k.Key)
	return &config.SecretSource{Command: p.Kubectl("get", "secret", k.Secret, "--output=go-template="+strings.ReplaceAll(format, "%s", value))}
}

// describeLogin secures the controller listener as the chart would in KRaft mode. own is true if
// the cluster was discovered with the chart's credentials.
func (n Namespace) describeLogin(c *draft.Cluster, pods *draft.Pods, own bool) {
	if own && len(n.login.kafka.Bootstrap) > 0 {
		if _, err := os.Stat(kube.OwnStoresDir); err == nil && c.Kafka.TLS != nil { // in migrator's pod, whose other files are temporary
			c.Kafka.TLS, pods.OwnSecret = n.Kafka(kube.OwnStoresDir).TLS, kube.OwnStoresSecret
		}
		if slices.Equal(c.Bootstrap, n.login.kafka.Bootstrap) {
			c.Bootstrap = nil
			for _, b := range c.Brokers[:min(3, len(c.Brokers))] {
				if at := slices.IndexFunc(b.Listeners, func(l draft.Listener) bool { return l.Name == n.login.listener }); at >= 0 {
					c.Bootstrap = append(c.Bootstrap, b.Listeners[at].Address)
				}
			}
		}
	}
	if l := n.login.Controller; l.User != "" {
		jaas := `org.apache.kafka.common.security.plain.PlainLoginModule required username="` + l.User + `" password="%s" user_` + l.User + `="%s";`
		pods.Quorum = &draft.QuorumLogin{JAAS: fromSecret(pods.Access, l.Password, jaas),
			SASL: &config.SASL{Mechanism: "PLAIN", User: l.User, Password: fromSecret(pods.Access, l.Password, "%s")}}
	}
	pods.Stores = slices.Sorted(maps.Keys(n.Stores()))
}
