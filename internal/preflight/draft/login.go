package draft

import (
	"fmt"
	"strings"

	"migrator/internal/config"
)

func zooKeeperLogin(line func(string, ...any), z config.ZooKeeper) {
	if z.ClientProperties != "" {
		line("      client_properties: %s", quote(z.ClientProperties))
	}
	if z.TLS != nil && (z.ClientProperties == "" || z.Overrides) {
		line("      tls: %s", tls(z.TLS))
	}
	if z.Digest != nil {
		line("      digest: %s", pairs{}.text("user", z.Digest.User).secret("password", z.Digest.Password))
	}
	if z.SASL != nil {
		line("      sasl: %s", sasl(z.SASL))
	}
}

func kafkaLogin(line func(string, ...any), k config.Kafka) {
	if k.ClientProperties != "" {
		line("      client_properties: %s", quote(k.ClientProperties))
		if !k.Overrides {
			return
		}
	}
	if k.TLS != nil {
		line("      tls: %s", tls(k.TLS))
	}
	if k.SASL != nil {
		line("      sasl: %s", sasl(k.SASL))
	}
}

func sasl(s *config.SASL) pairs {
	p := pairs{}.text("mechanism", s.Mechanism).text("user", s.User).secret("password", s.Password)
	if s.DelegationToken {
		p = append(p, "delegation_token: true")
	}
	if k := s.Kerberos; k != nil {
		p = p.text("principal", k.Principal).text("keytab", k.Keytab).text("ticket_cache", k.TicketCache).text("service", k.Service).text("service_host", k.Host).list("kdc", k.KDCs).text("krb5_conf", k.Conf)
	}
	if o := s.OAuth; o != nil {
		p = p.secret("token", o.Token).text("token_url", o.TokenURL).text("token_ca", o.TokenCA).text("client_id", o.ClientID).
			secret("client_secret", o.ClientSecret).text("scope", o.Scope).text("audience", o.Audience).list("extensions", o.Extensions)
		// Secrets in JAAS options cannot be named here, so their file has to give the whole trust.
		if t := o.TokenTLS; t != nil && t.InlineCA == nil && (t.TruststorePassword == nil || t.TruststorePassword.Option == "") {
			p = append(p, "token_tls: "+tls(o.TokenTLS).String())
		}
	}
	return p
}

func tls(t *config.TLS) pairs {
	p := pairs{}.text("ca", t.CA).text("cert", t.Cert).text("key", t.Key).secret("key_password", t.KeyPassword).
		text("truststore", t.Truststore).secret("truststore_password", t.TruststorePassword).
		text("keystore", t.Keystore).secret("keystore_password", t.KeystorePassword).text("server_name", t.ServerName)
	if t.NoHostCheck {
		p = append(p, "host_check: false")
	}
	return p
}

// pairs is a flow mapping.
type pairs []string

func (p pairs) text(key, value string) pairs {
	if value == "" {
		return p
	}
	return append(p, key+": "+quote(value))
}

func (p pairs) list(key string, values []string) pairs {
	if len(values) == 0 {
		return p
	}
	return append(p, key+": ["+strings.Join(quoted(values), ", ")+"]")
}

// secret names where a secret is kept.
func (p pairs) secret(key string, s *config.SecretSource) pairs {
	switch {
	case s == nil, s.Option != "": // migrations.yaml cannot name an option, so client_properties gives that secret
		return p
	case s.Section != "":
		return p.text("jaas_file", s.File)
	case s.Env != "":
		return append(p, fmt.Sprintf("%s: {env: %s}", key, quote(s.Env)))
	case s.Key != "":
		return append(p, fmt.Sprintf("%s: {file: %s, key: %s}", key, quote(s.File), quote(s.Key)))
	case s.File != "":
		return append(p, fmt.Sprintf("%s: {file: %s}", key, quote(s.File)))
	}
	return append(p, fmt.Sprintf("%s: {command: [%s]}", key, strings.Join(quoted(s.Command), ", ")))
}

func (p pairs) String() string { return "{" + strings.Join(p, ", ") + "}" }
