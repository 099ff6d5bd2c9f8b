package config

import (
	"cmp"
	"os"
	"path"
	"slices"
	"strings"
)

const (
	loginHandlerKey = "sasl.login.callback.handler.class"
	kafkaHandler    = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"
	strimziHandler  = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler"
)

// otherGrants select a flow of Strimzi's handler that migrator does not implement.
var otherGrants = []string{"oauth.refresh.token", "oauth.refresh.token.location", "oauth.password.grant.username", "oauth.client.assertion", "oauth.client.assertion.location"}

// oauth reads the options of Kafka's login handler and of Strimzi's.
func (f *clientFile) oauth(out *rawSASL) {
	const urlKey, credentials = "sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.client.credentials.client."
	if extensions := slices.Concat(f.optionsAfter("extension_"), f.optionsAfter("oauth.sasl.extension.")); !out.Extensions.set && len(extensions) > 0 {
		out.Extensions.set = true
		for _, e := range extensions {
			out.Extensions.items = append(out.Extensions.items, text{value: e, set: true})
		}
	}
	if !out.Token.set && !out.TokenURL.set {
		f.readyToken(out, f.value(urlKey).value)
	}
	if out.Token.set || len(out.unsecuredClaims) > 0 {
		return
	}
	if !out.TokenCA.set && out.TokenTLS == nil {
		out.TokenTLS = f.tokenTLS(!out.TokenURL.set)
	}
	out.TokenURL = orText(out.TokenURL, f.value(urlKey).value, f.strimziOption("oauth.token.endpoint.uri"))
	out.ClientID = orText(out.ClientID, f.value(credentials+"id").value, f.option("clientId"), f.strimziOption("oauth.client.id"))
	out.Scope = orText(out.Scope, f.value("sasl.oauthbearer.scope").value, f.option("scope"), f.strimziOption("oauth.scope"))
	out.Audience = orText(out.Audience, f.strimziOption("oauth.audience"))
	ownSecret := out.ClientSecret.set
	for _, from := range []rawSecret{f.secret(credentials + "secret"), f.secretOption("clientSecret"), f.strimziSecret("oauth.client.secret")} {
		if !out.ClientSecret.set {
			out.ClientSecret = from
		}
	}
	switch grant := slices.IndexFunc(otherGrants, func(name string) bool { return f.strimziOption(name) != "" }); {
	case grant >= 0 && !ownSecret:
		f.addProblem(jaasKey, "migrator does not implement the grant of %s: use client credentials, or set sasl: {token: {command: ...}} in migrations.yaml", otherGrants[grant])
	case !out.TokenURL.set && f.usesStrimzi():
		f.addProblem(jaasKey, "it has no oauth.token.endpoint.uri: add it, or set sasl: {token_url: ...} in migrations.yaml")
	case !out.TokenURL.set:
		f.addProblem(urlKey, "missing: add it here, or set sasl: {token: ...} in migrations.yaml")
	case !out.ClientID.set || !out.ClientSecret.set:
		f.addProblem(jaasKey, "it has no client ID with a client secret: add them here, or set sasl: {client_id: ..., client_secret: ...} in migrations.yaml")
	}
}

// readyToken finds a token that needs no identity provider.
func (f *clientFile) readyToken(out *rawSASL, endpoint string) {
	file, isFile := strings.CutPrefix(endpoint, "file:")
	switch location := f.strimziOption("oauth.access.token.location"); {
	case isFile:
		out.Token = rawSecret{set: true, file: text{value: path.Clean(file), set: true}}
	case location != "":
		out.Token = rawSecret{set: true, file: f.locate(jaasKey, location)}
	case f.strimziOption("oauth.access.token") != "":
		out.Token = f.strimziSecret("oauth.access.token")
	case !f.value(loginHandlerKey).set:
		out.unsecuredClaims = f.optionsAfter("unsecuredLoginStringClaim_")
	}
}

// tokenTLS is how the handler verifies the identity provider; nil if it uses the default.
// The JVM's truststore applies only to a provider that the file names.
func (f *clientFile) tokenTLS(ownProvider bool) *rawTLS {
	for _, prefix := range []string{"ssl.", "oauth.ssl."} {
		var out rawTLS
		store := f.locate(jaasKey, f.strimziOption(prefix+"truststore.location"))
		if strings.EqualFold(f.strimziOption(prefix+"truststore.type"), "PEM") {
			out.CA = store
		} else if out.Truststore = store; store.set {
			out.TruststorePassword = f.strimziSecret(prefix + "truststore.password")
		}
		out.inlineCA = f.strimziSecret(prefix + "truststore.certificates")
		// Kafka's own handler always verifies the hostname.
		if name := prefix + "endpoint.identification.algorithm"; prefix != "ssl." && f.usesStrimzi() && f.option(name) == "" && f.hasOption(name) {
			out.HostCheck = text{value: "false", set: true}
		}
		if store.set || out.inlineCA.set || out.HostCheck.set {
			return &out
		}
	}
	if !ownProvider {
		return nil
	}
	if store := f.defaultTruststore(jaasKey); store.set {
		return &rawTLS{Truststore: store}
	}
	return nil
}

func (f *clientFile) usesStrimzi() bool { return f.value(loginHandlerKey).value == strimziHandler }

// strimziOption lets a system property or an environment variable override an oauth option, as Strimzi's handler does.
func (f *clientFile) strimziOption(name string) string {
	option := f.option(name)
	if !f.usesStrimzi() || !strings.HasPrefix(name, "oauth.") {
		return option
	}
	return cmp.Or(toolOption(name), os.Getenv(strimziVariable(name)), option)
}

func (f *clientFile) strimziSecret(name string) rawSecret {
	switch {
	case f.strimziOption(name) == f.option(name):
		return f.secretOption(name)
	case toolOption(name) != "":
		f.warn(jaasKey, "-D%s in KAFKA_OPTS is ignored, because it is a secret: set the variable %s", name, strimziVariable(name))
		if os.Getenv(strimziVariable(name)) == "" {
			return f.secretOption(name)
		}
	}
	return rawSecret{set: true, env: text{value: strimziVariable(name), set: true}}
}

func strimziVariable(option string) string {
	return strings.ToUpper(strings.ReplaceAll(option, ".", "_"))
}
