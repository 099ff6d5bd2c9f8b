package config

import (
	"slices"
	"strings"
)

// Configs and JAAS options for which migrator behaves as Java does, or whose value does not matter to it.
var (
	equivalentKeys = []string{"ssl.truststore.type", "ssl.keystore.type", "ssl.protocol", "ssl.client.enable", "ssl.client.auth", "ssl.endpoint.identification.algorithm",
		"sasl.mechanism", "sasl.oauthbearer.header.urlencode", "sasl.oauthbearer.sub.claim.name", "sasl.oauthbearer.scope.claim.name"}
	equivalentOptions = []string{"useKeyTab", "storeKey", "doNotPrompt", "refreshKrb5Config", "isInitiator", "client", "debug", "ssl.truststore.type", "ssl.protocol", "oauth.ssl.truststore.type"}
)

// markOverridden counts as used what the file would contribute without migrations.yaml.
func (f *clientFile) markOverridden(own rawKafkaLogin) {
	alone := clientFile{path: f.path, prefix: f.prefix, doc: f.doc, used: f.used}
	var login rawKafkaLogin
	if own.SASL != nil && own.SASL.JAASFile.set {
		login.SASL = &rawSASL{JAASFile: own.SASL.JAASFile}
	}
	alone.merge(login)
}

// warnOfIgnored names each security config of the file that has had no effect.
func (f *clientFile) warnOfIgnored() {
	for _, name := range f.doc.Keys() {
		key, ours := strings.CutPrefix(name, f.prefix)
		switch family, _, _ := strings.Cut(key, "."); {
		case !ours || !slices.Contains([]string{"ssl", "sasl", "security"}, family) || f.used[key] || slices.Contains(equivalentKeys, key):
		case key == "ssl.enabled.protocols" && slices.Contains(f.doc.List(name), "TLSv1.2"):
		case key == "ssl.enabled.protocols":
			f.warn(key, "ignored: migrator uses TLS 1.2 or 1.3, as the server chooses")
		default:
			f.warn(key, "ignored by migrator")
		}
	}
	for _, o := range f.module.Options {
		if !f.used[jaasKey+" "+o.Name] && !slices.Contains(equivalentOptions, o.Name) && !strings.HasPrefix(o.Name, "user_") {
			f.warn(jaasKey, "the option %s is ignored by migrator", o.Name)
		}
	}
}
