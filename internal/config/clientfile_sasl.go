package config

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/configgen"
)

const jaasKey = "sasl.jaas.config"

// namesStockHandler recognizes Kafka's own OAuth login, which migrator implements too.
func (f *clientFile) namesStockHandler(key string) bool {
	class, _ := f.doc.Value(key)
	return strings.Replace(strings.TrimSpace(class), ".secured.", ".", 1) == "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"
}

// sasl completes what migrations.yaml says with the file. It is nil after a fault.
func (f *clientFile) sasl(own *rawSASL) *rawSASL {
	out := rawSASL{}
	if own != nil {
		out = *own
	}
	if !out.Mechanism.set {
		out.Mechanism = orText(f.value("sasl.mechanism"), GSSAPI) // Kafka's default
		if !slices.Contains(kafkaMechanisms(), out.Mechanism.value) {
			f.fault("sasl.mechanism", "migrator does not support %s, only %s: create a user with one of these mechanisms, or use a client certificate", out.Mechanism.value, oneOf(kafkaMechanisms()))
			return nil
		}
	}
	complete := f.password
	switch strings.ToUpper(out.Mechanism.value) {
	case GSSAPI:
		complete = f.kerberos
	case OAuthBearer:
		complete = f.oauth
	}
	faults := len(f.faults)
	if complete(&out); len(f.faults) > faults {
		return nil
	}
	return &out
}

// orText is the first value that is set.
func orText(t text, others ...string) text {
	if v := cmp.Or(others...); !t.set && v != "" {
		return text{value: v, set: true}
	}
	return t
}

// option is one of sasl.jaas.config. Its value may be a secret.
func (f *clientFile) option(name string) string {
	jaas, _ := f.doc.Value(jaasKey)
	return configgen.LoginOption(jaas, name)
}

func (f *clientFile) password(out *rawSASL) {
	switch {
	case out.User.set && out.Password.set:
	case !f.value(jaasKey).set:
		f.fault(jaasKey, "missing, so the credentials are in a JAAS file: add them here, or set sasl: {user: ..., password: ...} in migrations.yaml")
	case strings.EqualFold(f.option("tokenauth"), "true"):
		f.fault(jaasKey, "migrator cannot authenticate with a delegation token: use a user with a password")
	case !out.User.set && f.option("username") == "":
		f.fault(jaasKey, "it has no username=\"...\"")
	case !out.Password.set && f.option("password") == "":
		f.fault(jaasKey, "it has no password=\"...\"")
	case !out.Password.set:
		out.Password = f.secret(jaasKey)
	}
	out.User = orText(out.User, f.option("username"))
}

func (f *clientFile) kerberos(out *rawSASL) {
	out.Service = orText(out.Service, f.value("sasl.kerberos.service.name").value, f.option("serviceName"))
	out.Principal = orText(out.Principal, f.option("principal"))
	switch keytab := f.option("keyTab"); {
	case out.Keytab.set && out.Principal.set:
	case !f.value(jaasKey).set:
		f.fault(jaasKey, "missing, so the Kerberos credentials are in a JAAS file: add them here, or set sasl: {principal: ..., keytab: ...} in migrations.yaml")
	case !out.Principal.set || !out.Keytab.set && keytab == "":
		f.fault(jaasKey, "it has no principal=\"...\" with keyTab=\"...\", and migrator cannot use a ticket cache: set sasl: {principal: ..., keytab: ...} in migrations.yaml, or sasl.mechanism here if the listener does not use GSSAPI")
	case !out.Keytab.set && !filepath.IsAbs(keytab):
		f.fault(jaasKey, "its keyTab is relative to the working directory: write an absolute path")
	default:
		out.Keytab = orText(out.Keytab, keytab)
	}
}

func (f *clientFile) oauth(out *rawSASL) {
	const urlKey, credentials = "sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.client.credentials.client."
	if !out.Extensions.set {
		jaas, _ := f.doc.Value(jaasKey)
		for _, m := range extensionOption.FindAllStringSubmatch(jaas, -1) {
			out.Extensions.set = true
			out.Extensions.items = append(out.Extensions.items, text{value: m[1] + "=" + f.option("extension_"+m[1]), set: true})
		}
	}
	endpoint := f.value(urlKey).value
	if file, ok := strings.CutPrefix(endpoint, "file:"); ok && !out.Token.set && !out.TokenURL.set {
		out.Token = rawSecret{set: true, file: text{value: path.Clean(file), set: true}}
	}
	if out.Token.set {
		return
	}
	out.TokenURL = orText(out.TokenURL, endpoint)
	out.ClientID = orText(out.ClientID, f.value(credentials+"id").value, f.option("clientId"))
	out.Scope = orText(out.Scope, f.value("sasl.oauthbearer.scope").value, f.option("scope"))
	if truststore := f.option("ssl.truststore.location"); strings.EqualFold(f.option("ssl.truststore.type"), "PEM") {
		out.TokenCA = orText(out.TokenCA, truststore)
	}
	switch {
	case out.ClientSecret.set:
	case f.value(credentials + "secret").set:
		out.ClientSecret = f.secret(credentials + "secret")
	case f.option("clientSecret") != "":
		out.ClientSecret = f.secret(jaasKey)
	}
	switch {
	case !out.TokenURL.set:
		f.fault(urlKey, "missing: add it here, or set sasl: {token: ...} in migrations.yaml")
	case !out.ClientID.set || !out.ClientSecret.set:
		f.fault(jaasKey, "it has no clientId=\"...\" with clientSecret=\"...\"")
	}
}

var extensionOption = regexp.MustCompile(`\bextension_(\w+)\s*=`)
