package config

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"strings"

	"migrator/internal/base/textfile"
	"migrator/internal/configgen"
	"migrator/internal/kafka/jaas"
)

const jaasKey = "sasl.jaas.config"

// The sections of a JAAS file that Java's clients read.
const (
	kafkaSection     = "KafkaClient"
	zooKeeperSection = "Client"
)

// toolOption is a system property that Kafka's scripts would pass to Java.
func toolOption(name string) (value string) {
	for _, option := range strings.Fields(os.Getenv("KAFKA_OPTS")) {
		if v, ok := strings.CutPrefix(option, "-D"+name+"="); ok {
			value = strings.TrimPrefix(v, "=")
		}
	}
	return value
}

// readModule takes the login module from sasl.jaas.config, or else from a JAAS file, as Kafka does.
func (f *clientFile) readModule(file, section string) {
	var err error
	if entry := f.value(jaasKey); entry.set && file == "" {
		f.moduleFrom = rawSecret{set: true, file: text{value: f.path, set: true}, key: text{value: jaasKey, set: true}}
		if f.module, err = jaas.Parse(entry.value); err != nil {
			f.fault(jaasKey, "%v", err)
		}
		return
	}
	if file = cmp.Or(file, toolOption("java.security.auth.login.config")); file == "" {
		return
	}
	at := f.locate(jaasKey, file)
	f.moduleFrom = rawSecret{set: true, file: at, section: section}
	if f.module, err = JAASModule(at.value, section); err != nil && at.set {
		f.fault(jaasKey, "the JAAS file %s: %v", at.value, err)
	}
}

// JAASModule reads the first login module of a section of a JAAS file.
func JAASModule(path, section string) (jaas.Module, error) {
	data, err := readBounded(path)
	if err != nil {
		return jaas.Module{}, err
	}
	sections, err := jaas.ParseFile(string(textfile.Normalize(data)))
	if err != nil {
		return jaas.Module{}, err
	}
	if len(sections[section]) == 0 {
		return jaas.Module{}, errors.New("it has no section " + section)
	}
	return sections[section][0], nil
}

// option is one of the login module. Its value may be a secret.
func (f *clientFile) option(name string) string {
	f.used[jaasKey+" "+name] = true
	return f.module.Option(name)
}

func (f *clientFile) hasOption(name string) bool {
	return slices.ContainsFunc(f.module.Options, func(o jaas.Option) bool { return o.Name == name })
}

func (f *clientFile) enabled(name string) bool { return strings.EqualFold(f.option(name), "true") }

// secretOption is where the module has an option: it is read when it is needed.
func (f *clientFile) secretOption(name string) rawSecret {
	if f.option(name) == "" {
		return rawSecret{}
	}
	from := f.moduleFrom
	if !slices.Contains(LoginSecrets, name) {
		from.option = name
	}
	return from
}

// LoginSecrets are the options that a secret source means if it names none.
var LoginSecrets = []string{"password", "clientSecret", "oauth.client.secret"}

// optionsAfter are the options with a prefix, as NAME=VALUE without it.
func (f *clientFile) optionsAfter(prefix string) []string {
	var out []string
	for _, o := range f.module.Options {
		if name, ok := strings.CutPrefix(o.Name, prefix); ok {
			out = append(out, name+"="+f.option(o.Name))
		}
	}
	return out
}

// withJAASPath resolves jaas_file as the other paths of migrations.yaml.
func (c *checker) withJAASPath(at string, raw *rawSASL) *rawSASL {
	if raw == nil {
		return nil
	}
	out := *raw
	if v, ok := c.scalar(at+".sasl.jaas_file", raw.JAASFile); ok {
		out.JAASFile.value = c.here(at+".sasl.jaas_file", v)
	}
	return &out
}

// jaasLogin completes a sasl section that names a JAAS file and no client.properties.
func (c *checker) jaasLogin(at, section string, own *rawSASL) *rawSASL {
	if own == nil || !own.JAASFile.set {
		return own
	}
	f, out := &clientFile{doc: new(configgen.Document), used: map[string]bool{}}, *own
	f.readModule(out.JAASFile.value, section)
	for class, mechanism := range map[string]string{"Krb5LoginModule": GSSAPI, "OAuthBearerLoginModule": OAuthBearer, "PlainLoginModule": "PLAIN"} {
		if strings.HasSuffix(f.module.Class, class) && (section == kafkaSection || mechanism == GSSAPI) {
			out.Mechanism = orText(out.Mechanism, mechanism)
		}
	}
	if len(f.faults) == 0 {
		f.credentials(&out)
		f.warnOfIgnored()
	}
	for _, p := range f.warnings {
		c.warn(at+".sasl.jaas_file", "%s", p.Message)
	}
	for _, p := range f.faults {
		c.add(at+".sasl.jaas_file", "%s", p.Message)
	}
	if len(f.faults) > 0 {
		return nil
	}
	return &out
}
