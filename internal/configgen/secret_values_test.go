package configgen

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

func TestComments_HideSecrets(t *testing.T) {
	for _, file := range []string{
		"# user_carol=\"hush\"\n",
		"#   username=\"a\" user_carol@example.com = 'hush';\n",
		"# removed in May: user_carol=hush\n",
		"#sasl.jaas.config=a.PlainLoginModule required \\\n  user_carol=\"hush\";\n",
		"sasl.jaas.config=a.PlainLoginModule required \\\n# user_carol=\"hush\" \\\n user_bob=\"b\";\n",
		"# keytool -list -storepass hush\nssl.keystore.password=hush\n",
		"#a.secret=\\\n#  hush\n",
		"# -----BEGIN PRIVATE KEY-----\n# hush\n# -----END PRIVATE KEY-----\n",
	} {
		file += "# the end\n"
		parts, _ := Parts([]byte(file))
		for _, shown := range []string{Diff("f", nil, []byte(file)), fmt.Sprint(parts)} {
			if strings.Contains(shown, "hush") || !strings.Contains(shown, "# the end") {
				t.Errorf("%q is shown as\n%s", file, shown)
			}
		}
	}
}

func TestSecrets_AreFoundInEachKindOfFile(t *testing.T) {
	for _, file := range []string{
		"ssl.key.password hu\\\n  sh\n",
		"#ssl.key.password=hush\n",
		"sasl.jaas.config=a.Module required username=\"alice\" pin=hush;",
		"KafkaServer {\n a.Module required\n username=\"alice\"\n // user_bob=\"hush\";\n};",
		"registry=https://alice:hush@host/",
		"basic.auth.user.info=alice:hush",
		"export KAFKA_OPTS=\"-Xmx1g -Djavax.net.ssl.keyStorePassword=hush\"",
		"PWD=/opt/kafka\x00USER_NAME=alice\x00USE_TOKEN=true\x00SECRET_CLASS=a.Module\x00KAFKA_SSL_KEY_PASSWORD=hush\x00",
	} {
		var s Secrets
		s.AddFile([]byte(file))
		const public = "a.Module in /opt/kafka is true for alice and "
		if got := s.Hide(public + "hush."); got != public+"[redacted]." {
			t.Errorf("%q: %s", file, got)
		}
	}
}

func TestSecrets_WeakPasswordsLeaveOutputReadable(t *testing.T) {
	var s Secrets
	for _, value := range []string{"kafka", "admin", "1", "1234", `p"ss&word1`, "word1-and-more"} {
		s.Add(value)
	}
	for text, want := range map[string]string{
		"systemctl stop kafka: User:admin cannot read /etc/kafka (kafka.Kafka$)": "",
		"broker 1 is at offset 912345 of orders-1234":                            "",
		"Value not specified for key 'admin'; the password is kafka.":            "Value not specified for key '[redacted]'; the password is [redacted].",
		`tried 1234, xp\"ss&word1x and p%22ss%26word1`:                           "tried [redacted], x[redacted]x and [redacted]",
		`p"ss&word1-and-more`: "[redacted]",
	} {
		if got := s.Hide(text); got != cmp.Or(want, text) {
			t.Errorf("%s\nis shown as %s", text, got)
		}
	}
}

func TestSecrets_AreFoundInOtherSyntaxes(t *testing.T) {
	const secret = "Zq8xW3vLk9Tb"
	for _, template := range []string{
		"KafkaServer {\n x required\n password=\n \"@\";};",
		"# keytool -list -storepass @",
		"x.headers=Authorization=Bearer @",
		"KAFKA_CLIENT_PASSWORDS=abcd1234x,@",
		`Environment="KAFKA_OPTS=-Dzookeeper.ssl.keyStore.password=@"`,
		"x.url=jdbc:postgresql://h/d?user=a&password=@",
		"azure.sas.token=sv=1&sig=@",
		"# old password: @",
		"# kafka-configs --add-config 'SCRAM-SHA-512=[password=@]'",
	} {
		var known Secrets
		file := []byte(strings.Replace(template, "@", secret, 1) + "\n")
		known.AddFile(file)
		if shown := known.Hide("rejected "+secret+"\n") + Diff("file", nil, file); strings.Contains(shown, secret) {
			t.Errorf("%s:\n%s", template, shown)
		}
	}
	for _, template := range []string{"Value not specified for key '@' in JAAS config", "keytool -srcstorepass @ -list", "ssl.key.password=ab\\\n  @"} {
		shown := RedactText(strings.Replace(template, "@", secret, 1) + "\nnext line")
		if strings.Contains(shown, secret) || !strings.HasSuffix(shown, "next line") {
			t.Errorf("%s:\n%s", template, shown)
		}
	}
}
