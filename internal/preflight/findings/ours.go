package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// Us is who this program is to the cluster: the subject of the certificate that
// it shows (RFC 2253), empty when it shows none.
type Us struct {
	Brokers     facts.Fact[string]
	Controllers facts.Fact[string]
	// The claims of its OAuth tokens, or with Kerberos its PrincipalClaim.
	BrokerClaims, ControllerClaims facts.Fact[map[string]string]
}

// PrincipalClaim is the principal of a Kerberos ticket.
const PrincipalClaim = "principal"

// bySASL is our principal on a SASL listener, whose configs value returns.
func bySASL(f propertiesFile, s *config.SASL, claims facts.Fact[map[string]string], value func(key string) string) (principal, why string) {
	name := s.User
	switch {
	case s.DelegationToken:
		return "", "a delegation token has the principal of its owner"
	case s.Kerberos != nil:
		ticket, ok := claims.Get()
		if !ok && s.Kerberos.Principal == "" {
			return "", "migrator's ticket cache: " + claims.Cause()
		}
		var err error
		if name, err = shortName(cmp.Or(s.Kerberos.Principal, ticket[PrincipalClaim]), value(kerberosRules)); err != nil {
			return "", err.Error()
		}
	case s.OAuth != nil:
		all, ok := claims.Get()
		claim := cmp.Or(value("oauthbearer.sasl.oauthbearer.sub.claim.name"), value("sasl.oauthbearer.sub.claim.name"), "sub")
		handler := value("oauthbearer.sasl.server.callback.handler.class")
		switch name = all[claim]; {
		case !ok:
			return "", "migrator's OAuth token: " + claims.Cause()
		case isThirdParty(handler):
			return "", "the callback handler " + handler + " determines the name"
		case name == "":
			return "", "migrator's OAuth token has no claim " + claim
		}
	}
	return "User:" + name, builderOf(f)
}

// us is our principal on the brokers' listener, or why it cannot be told.
func (l *look) us(f propertiesFile) (principal, why string) {
	m := l.s.Migration
	name := l.bootstrapListener(f)
	if m.Kafka.SASL != nil {
		return bySASL(f, m.Kafka.SASL, l.s.Us.BrokerClaims, func(key string) string { return f.onListener(name, key) })
	}
	asks := f.onListener(name, "ssl.client.auth")
	if m.Kafka.TLS == nil || asks != "required" && asks != "requested" {
		return "User:ANONYMOUS", builderOf(f)
	}
	return byCertificate(f, l.s.Us.Brokers, f.onListener(name, "ssl.principal.mapping.rules"))
}

func byCertificate(f propertiesFile, subject facts.Fact[string], rules string) (principal, why string) {
	dn, ok := subject.Get()
	switch {
	case !ok:
		return "", "migrator's certificate: " + subject.Cause()
	case dn == "":
		return "User:ANONYMOUS", builderOf(f)
	}
	by, err := mappingOf(rules)
	if err != nil {
		return "", err.Error()
	}
	name, err := by.name(dn)
	if err != nil {
		return "", "migrator's certificate is " + dn + ": " + err.Error()
	}
	return "User:" + name, builderOf(f)
}

// builderOf: somebody else's class gives names as it likes.
func builderOf(f propertiesFile) string {
	if class := f.value("principal.builder.class"); isThirdParty(class) {
		return "principal.builder.class is " + class
	}
	return ""
}

// bootstrapListener is the listener with a port that we connect to.
func (l *look) bootstrapListener(f propertiesFile) string {
	for _, e := range append(listenersOf(f.value("advertised.listeners")), listenersOf(f.value("listeners"))...) {
		if slices.ContainsFunc(l.s.Migration.Kafka.Bootstrap, func(at string) bool { return at[strings.LastIndexByte(at, ':')+1:] == e.port }) {
			return e.name
		}
	}
	return ""
}

// onListener is a listener's own value of a key, else the file's.
func (f propertiesFile) onListener(name, key string) string {
	if v := f.value("listener.name." + strings.ToLower(name) + "." + key); v != "" {
		return v
	}
	return f.value(key)
}

var noSuperUserOfControllers = row{Row{Code: "MIG336", Severity: Block, Kind: gates.Safety, Copy: true, Title: "migrator is not a super user on the controllers.",
	Why: "Before the metadata migration, the metadata log has no ACLs, so the controllers respond only to super users. migrator needs their responses to verify each step.", Reference: "KIP-801"}, checkNoSuperUserOfControllers}

// checkNoSuperUserOfControllers: until the copy the metadata log has no ACL, so a
// controller answers nobody who is no super user: neither DescribeQuorum nor a
// fetch of the log, without which nothing can be proven.
func checkNoSuperUserOfControllers(l *look) {
	f := l.firstBroker()
	if f.authorizer() == "" {
		return
	}
	us, why := l.usOfControllers(f)
	if why != "" || us == "User:ANONYMOUS" && l.s.Migration.Quorum.Listener.Protocol == "PLAINTEXT" {
		return // nodes have no other name there, and MIG325 says so
	}
	for _, n := range l.controllerNodes() {
		users := l.superUsersOf(n, f)
		if !strings.Contains(users, "${") && !slices.Contains(principals(users), us) {
			l.found(n.Name()+" settings in migrations.yaml", us+" is not in super.users", l.superUsersRemedy(n))
		}
	}
}

// usOfControllers is our principal on the controllers' listener.
func (l *look) usOfControllers(f propertiesFile) (principal, why string) {
	q := l.s.Migration.Quorum
	future := l.future()
	own := func(key string) string {
		for _, n := range l.controllerNodes() {
			if v, ok := future.on(n, q.Listener.Name, key); ok {
				return v
			}
		}
		return f.value(key)
	}
	switch asks := own("ssl.client.auth"); {
	case q.SASL != nil:
		return bySASL(f, q.SASL, l.s.Us.ControllerClaims, own)
	case q.TLS == nil || asks != "required" && asks != "requested":
		return "User:ANONYMOUS", builderOf(f)
	}
	return byCertificate(f, l.s.Us.Controllers, own("ssl.principal.mapping.rules"))
}

var untoldPrincipal = row{Row{Code: "MIG338", Severity: Warn, Title: "migrator's Kafka principal cannot be determined.",
	Why: "A missing permission would show only when a request is denied.", Reference: "Kafka 3.9 documentation, customizing SSL user names"}, checkUntoldPrincipal}

// checkUntoldPrincipal: without our name nobody can say what it may do.
func checkUntoldPrincipal(l *look) {
	f := l.firstBroker()
	if f.authorizer() == "" {
		return
	}
	how := Remedy("MIG338")
	for _, of := range []func(propertiesFile) (string, string){l.us, l.usOfControllers} {
		if _, why := of(f); why != "" {
			l.unsure(why, how)
		}
	}
}

var noLogin = row{Row{Code: "MIG335", Severity: Warn, Title: "A node has no credentials for the controller listener.",
	Why: "A broker cannot connect to the controllers, and a controller does not start.", Reference: "Kafka 3.9 documentation, authentication using SASL"}, checkNoLogin}

// checkNoLogin: a SASL listener of the controllers is called by every node, with a
// login that no other setting gives.
func checkNoLogin(l *look) {
	q := l.s.Migration.Quorum
	if !strings.HasPrefix(q.Listener.Protocol, "SASL_") {
		return
	}
	prefix := "listener.name." + strings.ToLower(q.Listener.Name) + "."
	in := func(key string) bool {
		return strings.HasPrefix(key, prefix) && strings.HasSuffix(key, "sasl.jaas.config")
	}
	mechanism, future := "MECHANISM", l.future()
	if q.SASL != nil {
		mechanism = strings.ToLower(q.SASL.Mechanism)
	}
	for _, n := range l.s.Migration.Nodes {
		_, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
		_, inJAAS := l.jaasLogin(n, serverSections(q.Listener.Name)...)
		_, copied := future.value(n, prefix+mechanism+".sasl.jaas.config")
		inSettings := slices.ContainsFunc(n.Settings, func(s config.Setting) bool { return in(s.Key) })
		inFile := copied || doc != nil && slices.ContainsFunc(doc.Keys(), in)
		if inJAAS || inSettings || inFile {
			continue
		}
		l.about(n).found(n.Name()+" settings in migrations.yaml", "no "+prefix+mechanism+".sasl.jaas.config",
			"Add it to the node's `settings`. A node authenticates to the controllers with username and password, and a controller accepts the users in its user_NAME entries. If a JAAS file provides the credentials (section controller.KafkaServer or KafkaServer), name it in the node's jaas_file.")
	}
}
