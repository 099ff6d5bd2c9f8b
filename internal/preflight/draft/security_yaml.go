package draft

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/jaas"
)

// writeListener writes the controller listener, and how migrator connects to it.
func (c Cluster) writeListener(line func(string, ...any)) {
	s := c.security()
	name, port := FreeListener(c)
	if s.Protocol == "PLAINTEXT" {
		line("      listener: {name: %s, protocol: PLAINTEXT, port: %d}", name, port)
		return
	}
	keys := pairs{"name: " + name, "protocol: " + s.quorumProtocol(), fmt.Sprint("port: ", port)}.text("configs_from", s.Listener)
	line("      listener: %s  # at least as protected as the inter-broker listener", keys)
	switch {
	case !s.encrypted || s.mechanism == "":
	case s.CA != nil:
		line("      tls: %s", tls(c.trust(s)))
	case c.Kafka.TLS == nil:
		line("      tls: %s the CA of the controllers' certificates; such as {ca: /etc/migrator/ca.pem}", Mark)
	}
	if s.mechanism == plain {
		line("      sasl: %s", sasl(&config.SASL{Mechanism: plain, User: migratorUser, Password: c.secret(quorumPassword)}))
	}
}

// writeLogin writes a role's entry of `settings` for a controller listener with generated users.
func (c Cluster) writeLogin(line func(string, ...any), key string) {
	listener, _ := FreeListener(c)
	line("        - %s", pairs{"key: " + configgen.ListenerKey(listener, "plain.sasl.jaas.config")}.secret("value", c.secret(key)))
}

func (c Cluster) writeBrokerSecurity(line func(string, ...any)) {
	if c.GeneratesLogins() {
		line("      settings:")
		c.writeLogin(line, brokerLogin)
	}
}

// writeControllerSecurity writes the entries of `settings` that the plans cannot copy from a broker.
func (c Cluster) writeControllerSecurity(line func(string, ...any)) {
	s := c.security()
	if s.mechanism == plain {
		c.writeLogin(line, controllerLogin)
	}
	if users := c.superUsers(s); c.Authorizes() && len(users) > 0 {
		line("        - {key: super.users, value: %s}", yamlScalar(strings.Join(users, ";")))
	}
	for _, key := range s.Withheld {
		switch value, derived := c.ownValue(key); {
		case derived:
			line("        - {key: %s, value: %s}  # %s", yamlScalar(key), yamlScalar(value), derivedNote)
		case strings.HasSuffix(key, "keystore.location"):
			line("        - key: %s", yamlScalar(key))
			line("          value: %s the controller's own keystore; such as \"/etc/kafka/{host}.p12\"", Mark)
		}
	}
}

func (c Cluster) superUsers(s security) []string {
	if s.mechanism == plain {
		return append(lists.Split(s.configs["super.users"], ";"), "User:"+nodeUser, "User:"+migratorUser)
	}
	return c.SuperUsers
}

// ownValue derives a controller's keystore or Kerberos login, if those of the brokers follow their IDs or hosts.
func (c Cluster) ownValue(key string) (template string, derived bool) {
	var values []nodeValue
	for _, b := range c.Brokers {
		if b.Node != nil {
			configs, _ := configgen.Values(b.Node.Credentials.Properties) // it was parsed to find the broker
			values = append(values, nodeValue{b.ID, b.Host, []string{strings.TrimSpace(configs[key])}})
		}
	}
	first := values[0].words[0]
	login, _ := jaas.Parse(first)
	public := strings.HasSuffix(key, "keystore.location") || login.Host() != ""
	// A certificate belongs to a host, so the file k1.p12 of broker 1 on k1 is not k{id}.p12.
	for _, words := range [][]string{{strings.ReplaceAll(first, values[0].host, "{host}")}, inferTemplate(values)} {
		differs := func(v nodeValue) bool { return !slices.Equal(expandTemplate(words, v.id, v.host), v.words) }
		if public && words[0] != first && !slices.ContainsFunc(values, differs) {
			return words[0], true
		}
	}
	return "", false
}

// keyFilePattern matches the configs and JAAS options that name a file with keys or certificates.
var keyFilePattern = regexp.MustCompile(`(?i)(?:ssl\.(?:key|trust)store\.location=|keyTab="?)(/[^"\s;]+)`)

// KeyFiles returns what init cannot make: the keystores, truststores and keytabs that the controllers' hosts need.
func (c Cluster) KeyFiles() []string {
	s := c.security()
	var text strings.Builder
	for _, carried := range s.Carried {
		fmt.Fprintf(&text, "%s=%s\n", carried.Key, strings.TrimSpace(carried.Value))
	}
	for _, key := range s.Withheld {
		if value, derived := c.ownValue(key); derived {
			fmt.Fprintf(&text, "%s=%s\n", key, value)
		}
	}
	var files []string
	for _, m := range keyFilePattern.FindAllStringSubmatch(text.String()+s.jaasFor("{host}"), -1) {
		files = append(files, m[1])
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// jaasFor returns the brokers' JAAS file with the Kerberos principals and keytabs of another host.
func (s security) jaasFor(host string) string {
	sections, _ := jaas.ParseFile(s.JAAS) // preflight reports a faulty file
	var replacements []string
	for _, m := range slices.Concat(slices.Collect(maps.Values(sections))...) {
		if m.Host() != "" {
			replacements = append(replacements, "/"+m.Host()+"@", "/"+host+"@", "/"+m.Host()+".keytab", "/"+host+".keytab")
		}
	}
	return strings.NewReplacer(replacements...).Replace(s.JAAS)
}
