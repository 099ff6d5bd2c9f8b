package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Mechanisms that do not use a password.
const (
	GSSAPI      = "GSSAPI"
	OAuthBearer = "OAUTHBEARER"
)

// SASL is a SASL mechanism with its credentials.
type SASL struct {
	Mechanism string // PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI or OAUTHBEARER; DIGEST-MD5 or GSSAPI for ZooKeeper
	User      string
	Password  *SecretSource
	// DelegationToken makes User and Password a token's ID and HMAC.
	DelegationToken bool
	Kerberos        *Kerberos // with GSSAPI
	OAuth           *OAuth    // with OAUTHBEARER
}

// DefaultTicketCache selects the cache that kinit would use.
const DefaultTicketCache = "default"

// DefaultKeytab selects default_keytab_name from krb5.conf, or else krb5.keytab in the home
// directory.
const DefaultKeytab = "default"

// Kerberos is a principal with its keytab or its ticket cache, and the service that it authenticates to.
type Kerberos struct {
	Principal   string   // the realm is optional; empty: the principal of the ticket cache
	Keytab      string   // a path or DefaultKeytab
	TicketCache string   // a path or DefaultTicketCache; it is tried before the keytab
	Service     string   // the first part of the servers' principals
	Host        string   // their second part; empty: each server's name
	KDCs        []string // of the principal's realm; empty: from Conf or DNS
	Conf        string   // krb5.conf; empty: $KRB5_CONFIG or /etc/krb5.conf
}

// OAuth is a pre-issued token, or the client credentials to request one.
type OAuth struct {
	Token        *SecretSource
	TokenURL     string
	TokenCA      string // PEM; empty: the system CAs
	TokenTLS     *TLS   // in place of TokenCA
	Audience     string
	ClientID     string
	ClientSecret *SecretSource
	Scope        string
	Extensions   []string // KEY=VALUE
	// UnsecuredClaims make an unsigned token, as Kafka's default login handler does; NAME=VALUE.
	UnsecuredClaims []string
}

type rawSASL struct {
	Mechanism       text      `yaml:"mechanism"`
	User            text      `yaml:"user"`
	Password        rawSecret `yaml:"password"`
	DelegationToken text      `yaml:"delegation_token"`
	JAASFile        text      `yaml:"jaas_file"`

	Principal   text  `yaml:"principal"`
	Keytab      text  `yaml:"keytab"`
	TicketCache text  `yaml:"ticket_cache"`
	Service     text  `yaml:"service"`
	ServiceHost text  `yaml:"service_host"`
	KDC         texts `yaml:"kdc"`
	Krb5Conf    text  `yaml:"krb5_conf"`

	Token        rawSecret `yaml:"token"`
	TokenURL     text      `yaml:"token_url"`
	TokenCA      text      `yaml:"token_ca"`
	TokenTLS     *rawTLS   `yaml:"token_tls"`
	Audience     text      `yaml:"audience"`
	ClientID     text      `yaml:"client_id"`
	ClientSecret rawSecret `yaml:"client_secret"`
	Scope        text      `yaml:"scope"`
	Extensions   texts     `yaml:"extensions"`

	unsecuredClaims []string
}

func kafkaMechanisms() []string {
	return []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", GSSAPI, OAuthBearer}
}

func (c *checker) kafkaSASL(at string, raw *rawSASL) *SASL {
	if raw == nil {
		return nil
	}
	out := &SASL{}
	if _, ok := c.required(at+".mechanism", raw.Mechanism, oneOf(kafkaMechanisms())); ok {
		c.word(at+".mechanism", raw.Mechanism, kafkaMechanisms(), &out.Mechanism)
	}
	c.readCredentials(at, raw, out, "kafka")
	return out
}

func (c *checker) zooKeeperSASL(at string, raw *rawSASL) *SASL {
	if raw == nil {
		return nil
	}
	out := &SASL{Mechanism: "DIGEST-MD5"}
	if raw.Keytab.set || raw.TicketCache.set {
		out.Mechanism = GSSAPI
	}
	c.word(at+".mechanism", raw.Mechanism, []string{"DIGEST-MD5", GSSAPI}, &out.Mechanism)
	c.readCredentials(at, raw, out, "zookeeper")
	return out
}

// readCredentials reads the keys of the mechanism, and rejects those of the others.
func (c *checker) readCredentials(at string, raw *rawSASL, out *SASL, service string) {
	const password = "PLAIN, SCRAM or DIGEST-MD5"
	family := password
	switch {
	case out.Mechanism == GSSAPI, out.Mechanism == "" && (raw.Keytab.set || raw.TicketCache.set):
		family, out.Kerberos = GSSAPI, c.kerberos(at, raw, service)
	case out.Mechanism == OAuthBearer, out.Mechanism == "" && (raw.Token.set || raw.TokenURL.set):
		family, out.OAuth = OAuthBearer, c.oauth(at, raw)
	default:
		out.Password = c.secret(at+".password", raw.Password)
		out.User, _ = c.required(at+".user", raw.User, "the user to authenticate as")
		if c.boolean(at+".delegation_token", raw.DelegationToken, &out.DelegationToken); out.DelegationToken && !strings.HasPrefix(out.Mechanism, "SCRAM") {
			c.add(at+".delegation_token", "requires a SCRAM mechanism")
		}
		if !raw.Password.set {
			c.addMissing(at+".password", "specify where it is stored, such as {env: KAFKA_PASSWORD}")
		}
	}
	for _, key := range []struct {
		name, family string
		set          bool
	}{
		{"user", password, raw.User.set}, {"password", password, raw.Password.set}, {"delegation_token", password, raw.DelegationToken.set},
		{"ticket_cache", GSSAPI, raw.TicketCache.set}, {"token_tls", OAuthBearer, raw.TokenTLS != nil}, {"audience", OAuthBearer, raw.Audience.set},
		{"principal", GSSAPI, raw.Principal.set}, {"keytab", GSSAPI, raw.Keytab.set}, {"service", GSSAPI, raw.Service.set},
		{"service_host", GSSAPI, raw.ServiceHost.set}, {"kdc", GSSAPI, raw.KDC.set}, {"krb5_conf", GSSAPI, raw.Krb5Conf.set},
		{"token", OAuthBearer, raw.Token.set}, {"token_url", OAuthBearer, raw.TokenURL.set}, {"token_ca", OAuthBearer, raw.TokenCA.set}, {"client_id", OAuthBearer, raw.ClientID.set},
		{"client_secret", OAuthBearer, raw.ClientSecret.set}, {"scope", OAuthBearer, raw.Scope.set}, {"extensions", OAuthBearer, raw.Extensions.set},
	} {
		if key.set && key.family != family {
			c.add(at+"."+key.name, "is used only with %s: remove it, or change the mechanism", key.family)
		}
	}
}

var principalPattern = regexp.MustCompile(`^[^/@\s]+(/[^/@\s]+)*(@[^/@\s]+)?$`)

func (c *checker) kerberos(at string, raw *rawSASL, service string) *Kerberos {
	out := &Kerberos{Service: service}
	if v, ok := c.scalar(at+".ticket_cache", raw.TicketCache); ok {
		if out.TicketCache = withoutFileType(v); v != DefaultTicketCache {
			out.TicketCache = c.here(at+".ticket_cache", out.TicketCache)
		}
	}
	if raw.Principal.set || raw.Keytab.set || out.TicketCache == "" {
		v, ok := c.required(at+".principal", raw.Principal, "the principal to authenticate as, such as migrator@EXAMPLE.COM")
		if out.Principal = v; ok && !principalPattern.MatchString(v) {
			c.add(at+".principal", "%q is malformed: write NAME@REALM or NAME/HOST@REALM", v)
		}
	}
	if raw.Keytab.set || out.TicketCache == "" {
		if v, ok := c.required(at+".keytab", raw.Keytab, "the principal's keytab file; alternatively, set ticket_cache"); ok {
			if out.Keytab = v; v != DefaultKeytab {
				out.Keytab = c.here(at+".keytab", v)
			}
		}
	}
	if v, ok := c.scalar(at+".service", raw.Service); ok {
		if out.Service = v; strings.ContainsAny(v, "/@") {
			c.add(at+".service", "%q: write only the part before the slash, such as %s", v, service)
		}
	}
	out.Host, _ = c.scalar(at+".service_host", raw.ServiceHost)
	out.Conf = c.localPath(at+".krb5_conf", raw.Krb5Conf)
	c.warnOfIgnoredKrb5(at+".krb5_conf", out.Conf)
	out.KDCs, _ = c.list(at+".kdc", raw.KDC.listed(), "[kdc1.example.com, kdc2.example.com:88]")
	return out
}

// extensionPattern matches an RFC 7628 extension. The reserved key auth is rejected separately.
var extensionPattern = regexp.MustCompile(`^[A-Za-z]+=[ -~]*$`)

func (c *checker) oauth(at string, raw *rawSASL) *OAuth {
	out := &OAuth{Token: c.secret(at+".token", raw.Token), ClientSecret: c.secret(at+".client_secret", raw.ClientSecret)}
	out.Extensions, _ = c.list(at+".extensions", raw.Extensions.listed(), "[logicalCluster=lkc-123]")
	for i, e := range out.Extensions {
		if !extensionPattern.MatchString(e) || strings.HasPrefix(e, "auth=") {
			c.add(fmt.Sprintf("%s.extensions[%d]", at, i), "write KEY=VALUE, where KEY has only letters and is not auth")
		}
	}
	if out.UnsecuredClaims = raw.unsecuredClaims; raw.Token.set || len(out.UnsecuredClaims) > 0 {
		endpointKeys := []bool{raw.TokenURL.set, raw.ClientID.set, raw.ClientSecret.set, raw.Scope.set, raw.TokenCA.set, raw.TokenTLS != nil, raw.Audience.set}
		if slices.Contains(endpointKeys, true) {
			c.add(at+".token", "cannot be combined with token_url and its keys: set only one")
		}
		return out
	}
	if v, ok := c.required(at+".token_url", raw.TokenURL, "the identity provider's token endpoint; alternatively, set token"); ok {
		if u, isHTTP := parseHTTPURL(v); !isHTTP || u.User != nil {
			c.add(at+".token_url", "write an https URL without credentials, such as https://idp.example.com/oauth2/token")
		} else if u.Scheme == "http" && !isLoopback(u.Hostname()) {
			c.warn(at+".token_url", "the client secret would cross the network unencrypted: use https")
		}
		out.TokenURL = v
	}
	out.ClientID, _ = c.required(at+".client_id", raw.ClientID, "migrator's client ID at the identity provider")
	if !raw.ClientSecret.set {
		c.addMissing(at+".client_secret", "specify where it is stored, such as {env: OAUTH_CLIENT_SECRET}")
	}
	out.Scope, _ = c.scalar(at+".scope", raw.Scope)
	out.TokenCA = c.localPath(at+".token_ca", raw.TokenCA)
	if out.TokenTLS = c.tls(at+".token_tls", raw.TokenTLS); out.TokenTLS != nil && out.TokenCA != "" {
		c.add(at+".token_tls", "cannot be combined with token_ca: set only one")
	}
	out.Audience, _ = c.scalar(at+".audience", raw.Audience)
	return out
}

// jaasFile reads the path of a node's JAAS file, for nodes whose command line does not include it.
func (c *checker) jaasFile(s source, in filler, n *Node) {
	at, raw := s.text("jaas_file", func(r rawSettings) text { return r.JAASFile })
	n.JAASFile = c.pathOnNode(at, raw, in)
}
