package config_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

const scramLogin = `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
    username="migrator" \
    password="hunter2";
`

func writeClientFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "client.properties")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// withKafka returns the minimal migrations.yaml with the given keys in place of kafka.bootstrap.
func withKafka(t *testing.T, more string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Replace(string(data), `bootstrap: ["127.0.0.1:9092"]`, more, 1)
}

func TestClientFile_ProvidesTLSAndSASL(t *testing.T) {
	type tls = config.TLS
	for name, c := range map[string]struct {
		text, overrides string
		tls             func(from func(key string) *config.SecretSource) *config.TLS
		sasl            *config.SASL // without its password
	}{
		"SCRAM over TLS": {text: "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nssl.truststore.location=/t.jks\nssl.truststore.password=x\n" + scramLogin,
			tls: func(from func(string) *config.SecretSource) *tls {
				return &tls{Truststore: "/t.jks", TruststorePassword: from("ssl.truststore.password")}
			},
			sasl: &config.SASL{Mechanism: "SCRAM-SHA-512", User: "migrator"}},
		"client certificate without hostname verification": {text: "security.protocol: ssl\nssl.keystore.location=/k.p12\nssl.keystore.password=x\nssl.key.password=y\nssl.endpoint.identification.algorithm=\n",
			tls: func(from func(string) *config.SecretSource) *tls {
				return &tls{Keystore: "/k.p12", KeystorePassword: from("ssl.keystore.password"), KeyPassword: from("ssl.key.password"), NoHostCheck: true}
			}},
		"PEM": {text: "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=/ca.pem\nssl.keystore.type=PEM\nssl.keystore.location=/me.pem\n",
			tls: func(func(string) *config.SecretSource) *tls {
				return &tls{CA: "/ca.pem", Cert: "/me.pem", Key: "/me.pem"}
			}},
		"migrations.yaml takes precedence": {text: "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nssl.truststore.location=/t.jks\nssl.truststore.password=x\n" + scramLogin,
			overrides: `, tls: {ca: /mine.pem, server_name: b1}, sasl: {user: ops}`,
			tls:       func(func(string) *config.SecretSource) *tls { return &tls{CA: "/mine.pem", ServerName: "b1"} },
			sasl:      &config.SASL{Mechanism: "SCRAM-SHA-512", User: "ops"}},
		"PLAIN overrides Kerberos": {text: "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=GSSAPI\n",
			overrides: `, sasl: {mechanism: PLAIN, user: ops, password: {env: P}}`, sasl: &config.SASL{Mechanism: "PLAIN", User: "ops"}},
		"plain text": {text: "# nothing to say\nsecurity.protocol=PLAINTEXT\n"},
	} {
		t.Run(name, func(t *testing.T) {
			path := writeClientFile(t, c.text)
			f, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: "`+path+`"`+c.overrides)))
			if err != nil {
				t.Fatal(err)
			}
			got := f.Migrations[0].Kafka
			want := config.Kafka{Version: "3.9.2", Bootstrap: []string{"b1:9092"}, SASL: c.sasl}
			if c.tls != nil {
				want.TLS = c.tls(func(key string) *config.SecretSource { return &config.SecretSource{File: path, Key: key} })
			}
			want.ClientProperties, want.Overrides = path, c.overrides != ""
			if got.SASL != nil {
				password := &config.SecretSource{File: path, Key: "sasl.jaas.config"}
				if strings.Contains(c.overrides, "env: P") {
					password = &config.SecretSource{Env: "P"}
				}
				if diff := cmp.Diff(password, got.SASL.Password); diff != "" {
					t.Errorf("the password's source differs (-want +got):\n%s", diff)
				}
				got.SASL.Password = nil
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Kafka config differs (-want +got):\n%s", diff)
			}
		})
	}
}

func TestClientFile_RejectsUnsupportedConfigs(t *testing.T) {
	const user = "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n"
	for text, want := range map[string]string{
		"security.protocol=SASL_SSL\n" + scramLogin:                                                "or sasl.mechanism here if the listener does not use GSSAPI",
		"security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n":                                 "sasl.oauthbearer.token.endpoint.url: missing",
		"security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\n":                                 ":2:1: sasl.mechanism: migrator does not support AWS_MSK_IAM",
		user + "sasl.jaas.config=x required password=\"hunter2;\n":                                 "a quote is not closed",
		user + "config.providers=v\nconfig.providers.v.class=x.Vault\nsasl.jaas.config=${v:a:b}\n": "cannot run the Java class \"x.Vault\"",
		user + scramLogin + "sasl.login.callback.handler.class=org.x.H\n":                          ":6:1: sasl.login.callback.handler.class: not supported by migrator: a custom login requires a Java class",
		user: "sasl.jaas.config: missing, so the credentials are in a JAAS file: add them here, or set sasl: {jaas_file: ...}",
		user + "sasl.jaas.config=x required password=\"hunter2\";\n": `:3:1: sasl.jaas.config: it has no username="..."`,
		"security.protocol=TLS\n":                                    `security.protocol: "TLS" is not valid: use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`,
		"security.protocol=SSL\nssl.truststore.location=t.jks\n":     `:2:1: ssl.truststore.location: "t.jks" is neither beside this file nor in the working directory: write an absolute path`,
		"security.protocol=\\u00zz\n":                                "client.properties: line 1: ",
	} {
		path := writeClientFile(t, text)
		_, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: `+path)))
		if err == nil || !strings.Contains(err.Error(), "migrations[0].kafka.client_properties: "+path) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s\ngot  %v\nwant %s", text, err, want)
		}
		if _, err := config.LoadLogin(path); err == nil || !strings.Contains(err.Error(), want) && text != "security.protocol=\\u00zz\n" {
			t.Errorf("%s\nLoadLogin: got %v\nwant %s", text, err, want)
		}
	}
	_, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: /absent/client.properties`)))
	if err == nil || !strings.Contains(err.Error(), "/absent/client.properties: no such file or directory: migrator reads this file on its own host") {
		t.Errorf("missing file: %v", err)
	}
}

func TestClientFile_ProvidesBootstrapServers(t *testing.T) {
	path := writeClientFile(t, "bootstrap.servers=b1:9092, b2:9092\nsecurity.protocol=PLAINTEXT\n")
	f, err := config.Parse("f.yaml", []byte(withKafka(t, `client_properties: `+path)))
	if err != nil || !cmp.Equal(f.Migrations[0].Kafka.Bootstrap, []string{"b1:9092", "b2:9092"}) {
		t.Errorf("bootstrap %v, %v", f.Migrations, err)
	}
}

func TestLoadLogin_AcceptsClientFile(t *testing.T) {
	path := writeClientFile(t, "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n"+scramLogin+
		"zookeeper.ssl.client.enable=true\nzookeeper.ssl.keystore.location=/zk.p12\nzookeeper.ssl.keystore.password=x\nzookeeper.ssl.truststore.location=/ca.pem\n")
	login, err := config.LoadLogin(path)
	if err != nil {
		t.Fatal(err)
	}
	from := func(key string) *config.SecretSource { return &config.SecretSource{File: path, Key: key} }
	if diff := cmp.Diff(config.ZooKeeper{ClientProperties: path, TLS: &config.TLS{CA: "/ca.pem", Keystore: "/zk.p12", KeystorePassword: from("zookeeper.ssl.keystore.password")}}, login.ZooKeeper); diff != "" {
		t.Errorf("zookeeper (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(config.Kafka{ClientProperties: path, SASL: &config.SASL{Mechanism: "SCRAM-SHA-512", User: "migrator", Password: from("sasl.jaas.config")}}, login.Kafka); diff != "" {
		t.Errorf("kafka (-want +got):\n%s", diff)
	}
}

func TestClientFile_WarnsOfEachIgnoredSecurityConfig(t *testing.T) {
	const scram = "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\n"
	for text, want := range map[string]string{
		scram + scramLogin + "request.timeout.ms=1\nssl.enabled.protocols=TLSv1.2,TLSv1.1\n": "",
		scram + scramLogin + "ssl.cipher.suites=TLS_AES_128_GCM_SHA256\n":                    ":6:1: ssl.cipher.suites: ignored",
		scram + scramLogin + "ssl.truststore.locaton=/t.jks\n":                               "ssl.truststore.locaton: ignored",
		scram + strings.Replace(scramLogin, ";", " retries=\"3\";", 1):                       "the option retries is ignored",
		"ssl.truststore.location=/t.jks\n":                                                   "security.protocol: missing, so migrator and Kafka's tools use PLAINTEXT",
	} {
		f, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: `+writeClientFile(t, text))))
		warnings := fmt.Sprint(f.Warnings)
		if err != nil || !strings.Contains(warnings, want) || want == "" && len(f.Warnings) > 0 || strings.Contains(warnings, "hunter2") {
			t.Errorf("%s\ngot %v, %s\nwant %q", text, err, warnings, want)
		}
	}
}

func TestClientFile_ACustomLoginIsIgnoredIfMigrationsYAMLHasEveryValue(t *testing.T) {
	path := writeClientFile(t, "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=org.x.H\nsasl.jaas.config=org.x.M required metadataServerUrls=\"x\";\n")
	f, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: `+path+`, sasl: {token_url: "https://idp/token", client_id: me, client_secret: {env: S}}`)))
	if err != nil || f.Migrations[0].Kafka.SASL.OAuth.ClientID != "me" {
		t.Error(err)
	}
}

func TestJAASFile_GivesTheCredentialsOfBothServices(t *testing.T) {
	jaas := writeClientFile(t, "KafkaClient { com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true; };\r\n"+
		"Client { org.apache.zookeeper.server.auth.DigestLoginModule required username=\"kafka\" password=\"hunter2\"; };\r\n")
	login, err := config.LoadLogin(writeClientFile(t, "zookeeper: {sasl: {jaas_file: "+jaas+"}}\nkafka: {sasl: {jaas_file: "+jaas+"}}\n"))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&config.SASL{Mechanism: "DIGEST-MD5", User: "kafka", Password: &config.SecretSource{File: jaas, Section: "Client"}}, login.ZooKeeper.SASL); diff != "" {
		t.Errorf("zookeeper (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(&config.SASL{Mechanism: config.GSSAPI, Kerberos: &config.Kerberos{TicketCache: config.DefaultTicketCache, Service: "kafka"}}, login.Kafka.SASL); diff != "" {
		t.Errorf("kafka (-want +got):\n%s", diff)
	}
}
