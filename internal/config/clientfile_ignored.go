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

// warnOfIgnored names each security config of the file that has had no effect, unless
// the reason may be that own overrides it.
func (f *clientFile) warnOfIgnored(own rawKafkaLogin) {
	overridden := map[string]bool{"ssl": own.TLS != nil, "sasl": own.SASL != nil, "security": false}
	for _, name := range f.doc.Keys() {
		key, ours := strings.CutPrefix(name, f.prefix)
		family, _, _ := strings.Cut(key, ".")
		switch replaced, security := overridden[family]; {
		case !ours || !security || replaced || f.used[key] || slices.Contains(equivalentKeys, key):
		case key == "ssl.enabled.protocols" && slices.Contains(f.doc.List(name), "TLSv1.2"):
		case key == "ssl.enabled.protocols":
			f.warn(key, "ignored: migrator uses TLS 1.2 or 1.3, as the server chooses")
		default:
			f.warn(key, "ignored by migrator")
		}
	}
	for _, o := range f.module.Options {
		if own.SASL == nil && !f.used[jaasKey+" "+o.Name] && !slices.Contains(equivalentOptions, o.Name) && !strings.HasPrefix(o.Name, "user_") {
			f.warn(jaasKey, "the option %s is ignored by migrator", o.Name)
		}
	}
}
