package config_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"migrator/internal/config"
)

func TestSASL_ComesFromAClientFile(t *testing.T) {
	const oauth = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler\n"
	const endpoint = oauth + "sasl.oauthbearer.token.endpoint.url="
	for text, want := range map[string]func(file string) config.SASL{
		"security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=broker\nsasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required \\\n useKeyTab=true keyTab=\"/k.keytab\" principal=\"ops@EXAMPLE.COM\";\n": func(string) config.SASL {
			return config.SASL{Mechanism: "GSSAPI", Kerberos: &config.Kerberos{Principal: "ops@EXAMPLE.COM", Keytab: "/k.keytab", Service: "broker"}}
		},
		endpoint + "https://idp/token\nsasl.jaas.config=x required clientId='ops' clientSecret='hunter2' scope='kafka' extension_logicalCluster='lkc-1';\n": func(file string) config.SASL {
			return config.SASL{Mechanism: "OAUTHBEARER", OAuth: &config.OAuth{TokenURL: "https://idp/token", ClientID: "ops", Scope: "kafka",
				ClientSecret: &config.SecretSource{File: file, Key: "sasl.jaas.config"}, Extensions: []string{"logicalCluster=lkc-1"}}}
		},
		endpoint + "https://idp/token\nsasl.oauthbearer.client.credentials.client.id=ops\nsasl.oauthbearer.client.credentials.client.secret=hunter2\n": func(file string) config.SASL {
			return config.SASL{Mechanism: "OAUTHBEARER", OAuth: &config.OAuth{TokenURL: "https://idp/token", ClientID: "ops",
				ClientSecret: &config.SecretSource{File: file, Key: "sasl.oauthbearer.client.credentials.client.secret"}}}
		},
		endpoint + "file:///run/token\n": func(string) config.SASL {
			return config.SASL{Mechanism: "OAUTHBEARER", OAuth: &config.OAuth{Token: &config.SecretSource{File: "/run/token"}}}
		},
	} {
		path := writeClientFile(t, text)
		f, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], client_properties: `+path)))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want(path), *f.Migrations[0].Kafka.SASL, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s(-want +got):\n%s", text, diff)
		}
	}
}

func TestSASL_MistakesAreNamed(t *testing.T) {
	for sasl, want := range map[string]string{
		"{mechanism: GSSAPI, principal: ops}":                                                                 "keytab: missing",
		"{mechanism: GSSAPI, principal: a@b@c, keytab: /k}":                                                   "is malformed",
		"{mechanism: GSSAPI, principal: ops, keytab: /k, service: kafka/b1}":                                  "only the part before the slash",
		"{mechanism: GSSAPI, principal: ops, keytab: /k, user: ops}":                                          "user: is used only with PLAIN, SCRAM or DIGEST-MD5",
		"{mechanism: PLAIN, user: ops, password: {env: P}, keytab: /k}":                                       "keytab: is used only with GSSAPI",
		"{mechanism: OAUTHBEARER, token: hunter2}":                                                            "a secret must not be written in this file",
		"{mechanism: OAUTHBEARER, token: {env: T}, client_id: ops}":                                           "cannot be combined",
		"{mechanism: OAUTHBEARER, token_url: 'https://a:hunter2@idp', client_id: a, client_secret: {env: S}}": "without credentials",
	} {
		_, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], sasl: `+sasl)))
		if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "hunter2") || strings.Contains(text, "\n") {
			t.Errorf("%s: %v, want only %q", sasl, err, want)
		}
	}
}

func TestSASL_ATokenURLWithoutTLSIsAWarningUnlessItIsLocal(t *testing.T) {
	for url, want := range map[string]int{"http://idp.example.com/token": 1, "http://127.0.0.1:8080/token": 0, "https://idp.example.com/token": 0} {
		f, err := config.Parse("f.yaml", []byte(withKafka(t, `bootstrap: ["b1:9092"], sasl: {mechanism: OAUTHBEARER, token_url: "`+url+`", client_id: a, client_secret: {env: S}}`)))
		if err != nil {
			t.Fatal(err)
		}
		if len(f.Warnings) != want {
			t.Errorf("%s: %v, want %d warnings", url, f.Warnings, want)
		}
	}
}
