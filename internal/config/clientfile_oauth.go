package config

import (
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
	out.TokenURL = orText(out.TokenURL, f.value(urlKey).value, f.option("oauth.token.endpoint.uri"))
	out.ClientID = orText(out.ClientID, f.value(credentials+"id").value, f.option("clientId"), f.option("oauth.client.id"))
	out.Scope = orText(out.Scope, f.value("sasl.oauthbearer.scope").value, f.option("scope"), f.option("oauth.scope"))
	out.Audience = orText(out.Audience, f.option("oauth.audience"))
	if trust := f.tokenTLS(); !out.TokenCA.set && out.TokenTLS == nil {
		out.TokenTLS = trust
	}
	ownSecret := out.ClientSecret.set
	for _, from := range []rawSecret{f.secret(credentials + "secret"), f.secretOption("clientSecret"), f.secretOption("oauth.client.secret")} {
		if !out.ClientSecret.set {
			out.ClientSecret = from
		}
	}
	switch grant := slices.IndexFunc(otherGrants, func(name string) bool { return f.option(name) != "" }); {
	case grant >= 0 && !ownSecret:
		f.fault(jaasKey, "migrator does not implement the grant of %s: use client credentials, or set sasl: {token: {command: ...}} in migrations.yaml", otherGrants[grant])
	case !out.TokenURL.set:
		f.fault(urlKey, "missing: add it here, or set sasl: {token: ...} in migrations.yaml")
	case !out.ClientID.set || !out.ClientSecret.set:
		f.fault(jaasKey, "it has no client ID with a client secret")
	}
}

// readyToken finds a token that needs no identity provider.
func (f *clientFile) readyToken(out *rawSASL, endpoint string) {
	file, isFile := strings.CutPrefix(endpoint, "file:")
	switch location := f.option("oauth.access.token.location"); {
	case isFile:
		out.Token = rawSecret{set: true, file: text{value: path.Clean(file), set: true}}
	case location != "":
		out.Token = rawSecret{set: true, file: f.locate(jaasKey, location)}
	case f.option("oauth.access.token") != "":
		out.Token = f.secretOption("oauth.access.token")
	case !f.value(loginHandlerKey).set:
		out.unsecuredClaims = f.optionsAfter("unsecuredLoginStringClaim_")
	}
}

// tokenTLS is how the handler verifies the identity provider; nil if it uses the default.
func (f *clientFile) tokenTLS() *rawTLS {
	for _, prefix := range []string{"ssl.", "oauth.ssl."} {
		var out rawTLS
		store := f.locate(jaasKey, f.option(prefix+"truststore.location"))
		if strings.EqualFold(f.option(prefix+"truststore.type"), "PEM") {
			out.CA = store
		} else if out.Truststore = store; store.set {
			out.TruststorePassword = f.secretOption(prefix + "truststore.password")
		}
		out.inlineCA = f.secretOption(prefix + "truststore.certificates")
		name := prefix + "endpoint.identification.algorithm"
		if f.option(name) == "" && f.hasOption(name) {
			out.HostCheck = text{value: "false", set: true}
		}
		if store.set || out.inlineCA.set || out.HostCheck.set {
			return &out
		}
	}
	return nil
}
