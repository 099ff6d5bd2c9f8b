package config

import (
	"cmp"
	"fmt"
	"net/mail"
	"slices"
	"strings"
)

// Notify configures the notifications for a migration.
type Notify struct {
	Page      string // external URL of the dashboard; if empty, notifications have no link
	Receivers []Receiver
}

// WithDefaultPage returns m with service.url in place of a missing notify.page.
func (f File) WithDefaultPage(m Migration) Migration {
	m.Notify.Page = cmp.Or(m.Notify.Page, f.Service.URL)
	return m
}

// Receiver is a notification destination. Fields that apply only to other kinds are zero.
type Receiver struct {
	Name string
	Kind string
	TLS  *TLS // trusted CAs; nil: the system CAs

	URL    string        // webhook, pagerduty: the URL, if it is not a secret
	Hidden *SecretSource // webhook, slack: the URL, if it is a secret
	Secret *SecretSource // webhook: the signing key

	RoutingKey *SecretSource // pagerduty: the integration key

	Server   string // mail: host:port
	Security string // mail: starttls | tls | none
	From     string // mail
	To       []string
	User     string
	Password *SecretSource
}

type rawNotify struct {
	Page      text          `yaml:"page"`
	Receivers []rawReceiver `yaml:"receivers"`
}

// rawReceiver has the keys of all kinds. Validation rejects those that do not apply.
type rawReceiver struct {
	Name       text            `yaml:"name"`
	Kind       text            `yaml:"kind"`
	TLS        *rawTLS         `yaml:"tls"`
	URL        rawSettingValue `yaml:"url"`
	Secret     rawSecret       `yaml:"secret"`
	RoutingKey rawSecret       `yaml:"routing_key"`
	Server     text            `yaml:"server"`
	Security   text            `yaml:"security"`
	From       text            `yaml:"from"`
	To         texts           `yaml:"to"`
	User       text            `yaml:"user"`
	Password   rawSecret       `yaml:"password"`
}

func (r rawReceiver) specifiedKeys() []string {
	var keys []string
	for _, k := range []struct {
		key string
		set bool
	}{{"url", r.URL.text.set || r.URL.secret.set}, {"secret", r.Secret.set}, {"routing_key", r.RoutingKey.set}, {"server", r.Server.set}, {"security", r.Security.set},
		{"from", r.From.set}, {"to", r.To.set}, {"user", r.User.set}, {"password", r.Password.set}} {
		if k.set {
			keys = append(keys, k.key)
		}
	}
	return keys
}

func (c *checker) notify(at string, raw rawNotify, m *Migration) {
	if v, ok := c.scalar(at+".page", raw.Page); ok {
		c.checkURL(at+".page", v)
		m.Notify.Page = v
	}
	for i, r := range raw.Receivers {
		entryPath := fmt.Sprintf("%s.receivers[%d]", at, i)
		out := Receiver{TLS: c.tls(entryPath+".tls", r.TLS)}
		out.Name, _ = c.required(entryPath+".name", r.Name, "a name for this receiver, shown in logs and metrics")
		if out.Name != "" && !ValidName(out.Name) {
			c.add(entryPath+".name", "%q: use up to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit", out.Name)
		}
		if slices.ContainsFunc(m.Notify.Receivers, func(o Receiver) bool { return o.Name != "" && o.Name == out.Name }) {
			c.add(entryPath+".name", "%q is already the name of another receiver", out.Name)
		}
		kinds := ReceiverKinds()
		if _, ok := c.required(entryPath+".kind", r.Kind, oneOf(kinds)); !ok || !c.word(entryPath+".kind", r.Kind, kinds, &out.Kind) {
			continue
		}
		kind := out.kind()
		for _, key := range r.specifiedKeys() {
			if !slices.Contains(kind.keys, key) {
				c.add(entryPath+"."+key, "this key is not valid for kind %s", out.Kind)
			}
		}
		kind.read(c, entryPath, r, kind, &out)
		m.Notify.Receivers = append(m.Notify.Receivers, out)
	}
}

// readHTTP reads the URL and the credentials of a receiver.
func (c *checker) readHTTP(at string, raw rawReceiver, kind receiverKind, out *Receiver) {
	if kind.routingKey != "" && !raw.RoutingKey.set {
		c.addMissing(at+".routing_key", "specify where the %s is stored: %s", kind.routingKey, sources)
	}
	out.RoutingKey = c.secret(at+".routing_key", raw.RoutingKey)
	out.Secret = c.secret(at+".secret", raw.Secret)
	switch {
	case raw.URL.secret.set:
		out.Hidden = c.secret(at+".url", raw.URL.secret)
	case !raw.URL.text.set && kind.defaultURL != "":
		out.URL = kind.defaultURL
	case !raw.URL.text.set:
		c.addMissing(at+".url", "the URL to post to, or where it is stored: %s", sources)
	case kind.secretURL:
		c.add(at+".url", "a %s URL is a secret and must not be written in this file: specify where it is stored: %s", kind.product, sources)
	default:
		out.URL, _ = c.scalar(at+".url", raw.URL.text)
		c.checkURL(at+".url", out.URL)
	}
}

// checkURL validates an HTTP or HTTPS URL. Errors omit the URL, because it may contain a token.
func (c *checker) checkURL(at, v string) {
	switch u, ok := parseHTTPURL(v); {
	case !ok:
		c.add(at, "must be a URL such as https://migrator.example.org/")
	case u.User != nil:
		c.add(at, "the URL must not contain a user or password")
	}
}

func (c *checker) readMail(at string, raw rawReceiver, _ receiverKind, out *Receiver) {
	if v, ok := c.required(at+".server", raw.Server, "the mail server as host:port, such as smtp.example.org:587"); ok {
		if !validHostPort(v) {
			c.add(at+".server", "%q is not host:port", v)
		}
		out.Server = v
	}
	out.Security = "starttls"
	c.word(at+".security", raw.Security, []string{"starttls", "tls", "none"}, &out.Security)
	if v, ok := c.required(at+".from", raw.From, "the sender's address"); ok {
		out.From = c.checkMailAddress(at+".from", v)
	}
	to, ok := c.list(at+".to", raw.To.listed(), "[ops@example.org]")
	if !raw.To.set || ok && len(to) == 0 {
		c.addMissing(at+".to", "at least one address")
	}
	for i, v := range to {
		out.To = append(out.To, c.checkMailAddress(fmt.Sprintf("%s.to[%d]", at, i), v))
	}
	out.User, _ = c.scalar(at+".user", raw.User)
	out.Password = c.secret(at+".password", raw.Password)
	switch {
	case (out.User == "") != !raw.Password.set:
		c.add(at, "user and password must be set together")
	case out.User != "" && out.Security == "none":
		c.add(at+".security", "a password cannot be sent without encryption: use starttls or tls")
	}
}

// checkMailAddress validates one email address, with an optional display name.
func (c *checker) checkMailAddress(at, v string) string {
	if _, err := mail.ParseAddress(v); err != nil || strings.ContainsAny(v, "\r\n") {
		c.add(at, "%q is not a valid email address", v)
	}
	return v
}
