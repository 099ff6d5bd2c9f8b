package draft

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// securedCluster has three brokers with these lines, in which HOST is the broker's own.
func securedCluster(protocol, lines string, own config.Kafka) Cluster {
	c := Cluster{Name: "payments", Connect: "z1:2181", Dir: "/home/ann", Kafka: own, Servers: []string{"za", "zb", "zc"},
		Bootstrap: []string{"k1:9092"}, ClientListener: Listener{Name: "INTERNAL", Protocol: protocol}}
	for i, host := range []string{"k1", "k2", "k3"} {
		file := fmt.Sprintf("broker.id=%d\nzookeeper.connect=z1:2181\nlisteners=INTERNAL://:9092\ninter.broker.listener.name=INTERNAL\n"+
			"listener.security.protocol.map=INTERNAL:%s\n%s\n", i+1, protocol, strings.ReplaceAll(lines, "HOST", host))
		node := &Node{Access: config.Access{Kind: config.OverSSH}, Properties: "/etc/kafka/server.properties", Unit: Unit{Name: "kafka"},
			Version: "3.9.2", LogDirs: []string{"/var/lib/kafka"}, Credentials: Credentials{Properties: []byte(file), CA: []byte("authority")}}
		c.Brokers = append(c.Brokers, Broker{ID: int32(i + 1), Host: host, Node: node, Listeners: []Listener{c.ClientListener}})
	}
	return c.WithOwnLogins()
}

func TestYAML_ProtectsTheControllerListenerLikeTheInterBrokerListener(t *testing.T) {
	const (
		prefix   = "listener.name.internal."
		keystore = prefix + "ssl.keystore.location=/etc/kafka/HOST.p12\n"
		mutual   = keystore + "ssl.client.auth=required"
		scram    = "sasl.enabled.mechanisms=SCRAM-SHA-512\nsasl.mechanism.inter.broker.protocol=SCRAM-SHA-512\n"
		kerberos = prefix + `gssapi.sasl.jaas.config=Krb5LoginModule required keyTab="/etc/kafka.keytab" principal="kafka/HOST@EXAMPLE.COM";`
		oauth    = "sasl.mechanism.inter.broker.protocol=OAUTHBEARER\n" + prefix + `oauthbearer.sasl.jaas.config=Module required clientId="a";`
	)
	certificate := config.Kafka{TLS: &config.TLS{CA: "/ca.pem", Cert: "/me.crt", Key: "/me.key"}}
	keytab := config.Kafka{SASL: &config.SASL{Mechanism: config.GSSAPI,
		Kerberos: &config.Kerberos{Principal: "migrator@EXAMPLE.COM", Keytab: "/me.keytab", KDCs: []string{"kdc:88"}}}}
	token := config.Kafka{SASL: &config.SASL{Mechanism: config.OAuthBearer, OAuth: &config.OAuth{Token: &config.SecretSource{File: "/token"}}}}
	for name, tt := range map[string]struct {
		cluster       Cluster
		listener      string // its protocol and mechanism
		controller    string // a line of the file of the controller on za
		files, needed int    // that init writes, and that it asks for
	}{
		"open":           {securedCluster("PLAINTEXT", "", config.Kafka{}), "PLAINTEXT ", "controller.listener.names=CONTROLLER", 0, 0},
		"SCRAM":          {securedCluster("SASL_PLAINTEXT", scram, config.Kafka{}), "SASL_PLAINTEXT PLAIN", "mechanisms=PLAIN", 1, 0},
		"SCRAM with TLS": {securedCluster("SASL_SSL", scram+keystore, config.Kafka{}), "SASL_SSL PLAIN", "controller.ssl.keystore.location=/etc/kafka/za.p12", 2, 1},
		"mutual TLS":     {securedCluster("SSL", mutual, certificate), "SSL ", "ssl.client.auth=required", 0, 1},
		"no certificate": {securedCluster("SSL", mutual, token), "SASL_SSL PLAIN", "mechanisms=PLAIN", 2, 1},
		"Kerberos":       {securedCluster("SASL_PLAINTEXT", kerberos, keytab), "SASL_PLAINTEXT GSSAPI", `controller.gssapi.sasl.jaas.config=Krb5`, 0, 1},
		"OAuth":          {securedCluster("SASL_PLAINTEXT", oauth, token), "SASL_PLAINTEXT OAUTHBEARER", "controller.oauthbearer.sasl", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			text := YAML(tt.cluster)
			file, err := config.Parse("migrations.yaml", []byte(text))
			if err != nil || len(file.Warnings) > 0 {
				t.Fatalf("%v %v\n%s", err, file.Warnings, text)
			}
			m := file.Migrations[0]
			if q := m.QuorumConfigs(); q.ListenerProtocol+" "+q.Mechanism != tt.listener {
				t.Errorf("the listener is %+v", q)
			}
			if got := renderController(t, m, tt.cluster); !strings.Contains(got, tt.controller) || strings.Contains(got, "/k1@") {
				t.Errorf("the controller gets:\n%s", got)
			}
			files := CredentialFiles(tt.cluster, func() string { return "hunter2" })
			if len(files) != tt.files || len(tt.cluster.KeyFiles()) != tt.needed || strings.Contains(text, "hunter2") {
				t.Errorf("init writes %+v, and asks for %v", files, tt.cluster.KeyFiles())
			}
		})
	}
}

func renderController(t *testing.T, m config.Migration, c Cluster) string {
	n := m.Nodes[slices.IndexFunc(m.Nodes, func(n config.Node) bool { return n.Role == cluster.Controller })]
	var extra []configgen.Setting
	for _, s := range n.Settings {
		extra = append(extra, configgen.Setting{Key: s.Key, Value: s.Value})
	}
	settings := configgen.Settings{Quorum: m.QuorumConfigs(), ZooKeeperConnect: c.Connect, KafkaVersion: "3.9.2", MetadataVersion: "3.9-IV0",
		InterBroker: c.security().InterBroker}
	rendered, err := configgen.Render(n.Node, cluster.KRaftMigrating, nil, settings, extra)
	if err != nil {
		t.Fatal(err)
	}
	return string(rendered.File)
}

func TestControllerSetup_GivesEachControllerItsOwnPrincipal(t *testing.T) {
	c := securedCluster("SASL_PLAINTEXT", "", config.Kafka{})
	for _, b := range c.Brokers {
		b.Node.Credentials.JAAS = `KafkaServer { Krb5LoginModule required principal="kafka/` + b.Host + `@EXAMPLE.COM"; };`
	}
	var hosts []string
	for _, f := range ControllerSetup(c).Files {
		if _, principal, found := strings.Cut(f.Text, `"kafka/`); found {
			hosts = append(hosts, principal[:2])
		}
	}
	if !slices.Equal(hosts, c.Servers) {
		t.Errorf("the JAAS files have the principals of %v", hosts)
	}
}
