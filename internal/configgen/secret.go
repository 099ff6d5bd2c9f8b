package configgen

import (
	"slices"
	"strings"
)

// Secret says whether a key holds a secret, in a file or in any text. When in
// doubt it says yes: Kafka's own keys are known, those of plug-ins and agents are not.
func Secret(key string) bool { return surelySecret(key) || soundsSecret(key) }

var keySeparators = strings.NewReplacer(".", "", "_", "", "-", "")

// soundsSecret knows the names that others give to secrets: datadog.api_key,
// authToken, db.pwd. What a key says about one, such as its age, is none.
func soundsSecret(key string) bool {
	key = strings.ToLower(key)
	last := key[strings.LastIndexAny(key, "._-")+1:]
	if describesSecret(key) {
		return false
	}
	joined := keySeparators.Replace(key)
	return last == "pass" || strings.HasSuffix(joined, "key") || slices.ContainsFunc([]string{"token", "pwd", "apikey", "accesskey", "connectionstring"},
		func(word string) bool { return strings.Contains(joined, word) })
}

// describesSecret reports whether a key ends with an attribute, such as a class or a path.
func describesSecret(key string) bool {
	return slices.Contains([]string{"ms", "seconds", "class", "type", "location", "file", "path", "url", "algorithm", "length", "iterations", "enable", "enabled", "name", "topic"},
		strings.ToLower(key[strings.LastIndexAny(key, "._-")+1:]))
}

// surelySecret knows Kafka's own, and words that mean nothing else. A key of
// the sasl family is public only if it is known to be.
func surelySecret(key string) bool {
	key = strings.ToLower(key)
	for _, word := range []string{"secret", "credential", "jaas", "passwd", "passphrase", "user.info", "apikey", "api.key", "private.key", "license"} {
		if strings.Contains(key, word) && !publicEncoder(key) {
			return true
		}
	}
	if strings.Contains(key, "password") {
		return !publicEncoder(key)
	}
	if at := strings.LastIndex(key, "sasl."); at >= 0 && (at == 0 || key[at-1] == '.') {
		return !publicSASL(key[at:])
	}
	last := key[strings.LastIndexByte(key, '.')+1:]
	switch last {
	case "key", "token":
		return true
	}
	// PEM text in the file itself (KIP-651).
	return strings.HasSuffix(key, "ssl.keystore.certificate.chain") || strings.HasSuffix(key, "ssl.truststore.certificates")
}

// publicEncoder: only the secrets of password.encoder.* are secret.
func publicEncoder(key string) bool {
	return strings.HasPrefix(key, "password.encoder.") && !strings.HasSuffix(key, "secret")
}

func publicSASL(key string) bool {
	for _, prefix := range []string{"sasl.mechanism", "sasl.enabled.mechanisms", "sasl.kerberos.", "sasl.login.refresh.", "sasl.server."} {
		if strings.HasPrefix(key, prefix) {
			return true
		}
	}
	for _, suffix := range []string{".class", ".ms", ".seconds", ".name", ".audience", ".issuer", ".url"} {
		if strings.HasSuffix(key, suffix) {
			return true
		}
	}
	return false
}
