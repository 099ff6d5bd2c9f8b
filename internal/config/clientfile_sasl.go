package config

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// sasl reads the SASL values that migrations.yaml does not set. It returns nil after an error.
func (f *clientFile) sasl(own *rawSASL) *rawSASL {
	out := rawSASL{}
	if own != nil {
		out = *own
	}
	if !out.Mechanism.set {
		out.Mechanism = orText(f.value("sasl.mechanism"), GSSAPI) // Kafka's default
		if !slices.Contains(kafkaMechanisms(), out.Mechanism.value) {
			f.addProblem("sasl.mechanism", "migrator does not support %s, only %s: create a user with one of these mechanisms, or use a client certificate", out.Mechanism.value, oneOf(kafkaMechanisms()))
			return nil
		}
	}
	faults, complete := len(f.problems), out.hasCredentials()
	if f.readModule(out.JAASFile.value, kafkaSection); complete {
		f.problems = f.problems[:faults] // the file's own login is not needed
	} else {
		f.refuseCustomLogin()
	}
	if len(f.problems) == faults {
		f.credentials(&out)
	}
	if len(f.problems) > faults {
		return nil
	}
	return &out
}

func (r rawSASL) hasCredentials() bool {
	password := r.User.set && r.Password.set
	kerberos := r.Principal.set && r.Keytab.set || r.TicketCache.set
	clientCredentials := r.TokenURL.set && r.ClientID.set && r.ClientSecret.set
	oauth := r.Token.set || clientCredentials
	return password || kerberos || oauth
}

func (f *clientFile) refuseCustomLogin() {
	for _, key := range []string{"sasl.login.class", loginHandlerKey, "sasl.client.callback.handler.class"} {
		if class := strings.Replace(f.value(key).value, ".secured.", ".", 1); class != "" && class != kafkaHandler && class != strimziHandler {
			f.addProblem(key, "not supported by migrator: a custom login requires a Java class; set the credentials under sasl in migrations.yaml instead")
		}
	}
}

func (f *clientFile) credentials(out *rawSASL) {
	switch strings.ToUpper(out.Mechanism.value) {
	case GSSAPI:
		f.kerberos(out)
	case OAuthBearer:
		f.oauth(out)
	default:
		f.password(out)
	}
}

// orText is the first value that is set.
func orText(t text, others ...string) text {
	if v := cmp.Or(others...); !t.set && v != "" {
		return text{value: v, set: true}
	}
	return t
}

func (f *clientFile) password(out *rawSASL) {
	switch {
	case out.User.set && out.Password.set:
	case f.module.Class == "":
		f.addProblem(jaasKey, "missing, so the credentials are in a JAAS file: add them here, or set sasl: {jaas_file: ...} in migrations.yaml")
	case !out.User.set && f.option("username") == "":
		f.addProblem(jaasKey, "it has no username=\"...\"")
	case !out.Password.set && f.option("password") == "":
		f.addProblem(jaasKey, "it has no password=\"...\"")
	case !out.Password.set:
		out.Password = f.secretOption("password")
	}
	out.User = orText(out.User, f.option("username"))
	if f.enabled("tokenauth") && out.User.value == f.option("username") {
		out.DelegationToken = orText(out.DelegationToken, "true")
	}
}

func (f *clientFile) kerberos(out *rawSASL) {
	out.Service = orText(out.Service, f.value("sasl.kerberos.service.name").value, f.option("serviceName"))
	if !out.Krb5Conf.set && f.path != "" {
		out.Krb5Conf = f.locate(jaasKey, toolOption("java.security.krb5.conf"))
	}
	if out.hasCredentials() {
		return
	}
	faults := len(f.problems)
	out.Principal = orText(out.Principal, f.option("principal"))
	if keytab := f.option("keyTab"); !out.Keytab.set && (f.enabled("useKeyTab") || !f.enabled("useTicketCache") || out.Principal.set) {
		out.Keytab = f.locate(jaasKey, withoutFileType(keytab))
		if keytab == "" && f.enabled("useKeyTab") && out.Principal.set {
			out.Keytab = orText(out.Keytab, DefaultKeytab)
		}
	}
	switch cache := withoutFileType(f.option("ticketCache")); {
	case !f.enabled("useTicketCache"):
	case otherCacheType.MatchString(cache) && out.hasCredentials():
		f.warn(jaasKey, "ticketCache is ignored, because only files can be read: migrator uses the keytab")
	case otherCacheType.MatchString(cache):
		f.addProblem(jaasKey, "ticketCache has the type %s, but only files can be read: run kinit -c FILE:PATH", cache[:strings.Index(cache, ":")])
	default:
		out.TicketCache = orText(f.locate(jaasKey, cache), DefaultTicketCache)
	}
	switch {
	case out.hasCredentials(), len(f.problems) > faults:
	case f.module.Class == "":
		f.addProblem(jaasKey, "missing, so the Kerberos credentials are in a JAAS file: add them here, or set sasl: {jaas_file: ...} in migrations.yaml")
	default:
		f.addProblem(jaasKey, "it has neither principal=\"...\" with keyTab=\"...\" nor useTicketCache=true: add them, or sasl.mechanism here if the listener does not use GSSAPI")
	}
}

var otherCacheType = regexp.MustCompile(`^(KEYRING|KCM|DIR|MEMORY|API):`)

// withoutFileType removes the prefix that names a keytab's or a ticket cache's type.
func withoutFileType(name string) string {
	if kind, path, ok := strings.Cut(name, ":"); ok && strings.EqualFold(kind, "FILE") {
		return path
	}
	return name
}
