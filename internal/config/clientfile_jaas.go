package config

import (
	"cmp"
	"errors"
	"os"
	"os/user"
	"regexp"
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
	if entry := f.value(jaasKey); entry.set && file == "" {
		f.moduleFrom = rawSecret{set: true, file: text{value: f.path, set: true}, key: text{value: jaasKey, set: true}}
		var err error
		if f.module, err = jaas.Parse(entry.value); err != nil {
			f.addProblem(jaasKey, "%v%s", err, continuationHint(entry.value))
		}
		f.warnOfTypographicQuotes()
		return
	}
	if file = cmp.Or(file, toolOption("java.security.auth.login.config")); file == "" {
		return
	}
	at := f.locate(jaasKey, file)
	f.moduleFrom = rawSecret{set: true, file: at, section: section}
	modules, err := jaasSection(at.value, section)
	if err != nil {
		if at.set {
			f.addProblem(jaasKey, "the JAAS file %s: %v", at.value, err)
		}
		return
	}
	f.module = modules[0]
	f.warnOfTypographicQuotes()
	for _, other := range modules[1:] {
		f.warn(jaasKey, "%s in %s is ignored: migrator uses only the first login module of %s", other.Class, at.value, section)
	}
}

func continuationHint(entry string) string {
	if strings.HasSuffix(entry, ";") {
		return ""
	}
	return "; if the value continues on the next line, a backslash must be the last character of this line"
}

// typographicQuotes are the opening quotes in UTF-8, also when they are read as Latin-1.
var typographicQuotes = []string{"“", "‘", "„", "\u00e2\u0080"}

func (f *clientFile) warnOfTypographicQuotes() {
	for _, o := range f.module.Options {
		if slices.ContainsFunc(typographicQuotes, func(quote string) bool { return strings.HasPrefix(o.Value, quote) }) {
			f.warn(jaasKey, "a value is in typographic quotes, which count as part of it: replace them with \"")
		}
	}
}

// JAASModule reads the first login module of a section of a JAAS file.
func JAASModule(path, section string) (jaas.Module, error) {
	modules, err := jaasSection(path, section)
	if err != nil {
		return jaas.Module{}, err
	}
	return modules[0], nil
}

// jaasSection returns at least one module, with the system properties in its options expanded.
func jaasSection(path, section string) ([]jaas.Module, error) {
	data, err := readBounded(path)
	if err != nil {
		return nil, err
	}
	text, err := textfile.DecodeUTF8(data)
	if err != nil {
		return nil, err
	}
	sections, err := jaas.ParseFile(string(text))
	if err != nil {
		return nil, err
	}
	if len(sections[section]) == 0 {
		return nil, errors.New("it has no section " + section)
	}
	for _, module := range sections[section] {
		for i, o := range module.Options {
			module.Options[i].Value = propertyUse.ReplaceAllStringFunc(o.Value, func(use string) string {
				return cmp.Or(systemProperty(use[2:len(use)-1]), use)
			})
		}
	}
	return sections[section], nil
}

var propertyUse = regexp.MustCompile(`\$\{[^{}]+\}`)

// systemProperty is the value that it would have in one of Kafka's tools; empty if that is unknown.
func systemProperty(name string) string {
	standard := map[string]string{"/": "/", "file.separator": "/"}
	if me, err := user.Current(); err == nil {
		standard["user.home"], standard["user.name"] = me.HomeDir, me.Username
	}
	return cmp.Or(toolOption(name), standard[name])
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
	if len(f.problems) == 0 {
		f.credentials(&out)
		f.warnOfIgnored()
	}
	for _, p := range f.warnings {
		c.warn(at+".sasl.jaas_file", "%s", p.Message)
	}
	for _, p := range f.problems {
		c.add(at+".sasl.jaas_file", "%s", p.Message)
	}
	if len(f.problems) > 0 {
		return nil
	}
	return &out
}
