package findings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// superUsers looks whether nodes that call others are super users there, by the
// certificates that they show and the names that they log in with.
type superUsers struct {
	l     *look
	f     future
	items []Item
	gaps  []Gap
	// unseen: a certificate was not seen that would have told more.
	unseen bool
}

// byCertificates: on the controllers' listener everybody must be a super user,
// for until the copy there is no ACL. Controllers that call brokers in ZooKeeper
// mode need ClusterAction there, by super.users or an ACL. Of brokers that call
// one another nothing is said: they do it already.
func (l *look) byCertificates() superUsers {
	first := l.firstBroker()
	if !stockAuthorizer(first) {
		return superUsers{}
	}
	s := superUsers{l: l, f: l.future()}
	for _, n := range l.controllerNodes() {
		if l.s.Migration.Quorum.Listener.Protocol == "SSL" || slices.Contains([]string{config.GSSAPI, "PLAIN"}, l.quorumMechanism()) {
			s.onController(n, first)
		}
	}
	znodes := look{s: l.s} // what cannot be seen of them is said elsewhere
	if _, ok := znodes.tree(); !ok {
		return s
	}
	var rules stored // of all brokers, read once
	for _, f := range l.zooKeeperBrokers() {
		name, protocol, ok := interBroker(f)
		login := strings.HasPrefix(protocol, "SASL_")
		if !ok || !stockAuthorizer(f) || !login && (protocol != "SSL" || !s.f.asksForCertificates(f.node, name)) {
			continue
		}
		if rules == nil {
			rules = znodes.storedRules()
		}
		s.onBroker(f, name, login, rules)
	}
	return s
}

func stockAuthorizer(f propertiesFile) bool {
	return slices.Contains([]string{aclAuthorizer, standardAuthorizer}, f.authorizer())
}

func (s *superUsers) onController(c config.Node, first propertiesFile) {
	listener := s.l.s.Migration.Quorum.Listener.Name
	users := s.l.superUsersOf(c, first)
	where := first.at("super.users")
	if _, own := setting(c, "super.users"); own {
		where = c.Name() + " settings in migrations.yaml"
	}
	if strings.Contains(users, "${") {
		return
	}
	if asks, _ := s.f.on(c, listener, "ssl.client.auth"); strings.Contains(asks, "${") {
		s.unsure(c.Name() + ": ssl.client.auth is a placeholder")
		return
	}
	if s.l.quorumMechanism() == "" && !s.f.asksForCertificates(c, listener) {
		if !slices.Contains(principals(users), "User:ANONYMOUS") {
			s.found(where, "the controller listener does not require client certificates, so nodes connect as User:ANONYMOUS, which is not a super user",
				"Set ssl.client.auth=required on the controllers and make the principals of all nodes super users. You can add User:ANONYMOUS instead, but that makes every client of that listener a super user.")
		}
		return
	}
	fix := ""
	for _, caller := range s.l.s.Migration.Nodes {
		principal, ok := s.onQuorum(caller, c)
		if ok && !slices.Contains(principals(users), principal) {
			if s.l.concerns(caller); fix == "" {
				fix = s.l.superUsersRemedy(c)
			}
			s.found(where, fmt.Sprintf("%s connects to the controllers as %s, and %s", caller.Name(), principal, nearest(principal, users)), fix)
		}
	}
}

// quorumMechanism is empty unless the controller listener uses SASL.
func (l *look) quorumMechanism() string {
	if q := l.s.Migration.Quorum; q.SASL != nil && strings.HasPrefix(q.Listener.Protocol, "SASL_") {
		return q.SASL.Mechanism
	}
	return ""
}

// onQuorum is the principal with which a node connects to a controller.
func (s *superUsers) onQuorum(caller, controller config.Node) (string, bool) {
	listener := s.l.s.Migration.Quorum.Listener.Name
	mechanism, isSet := s.f.value(caller, "sasl.mechanism.controller.protocol")
	if s.l.quorumMechanism() == "" {
		return s.principal(caller, controller, listener)
	} else if !isSet {
		mechanism = s.l.quorumMechanism()
	}
	user, why := s.saslUser(caller, controller, listener, mechanism)
	if why != "" {
		s.l.concerns(caller)
		return s.unsure(fmt.Sprintf("the principal that %s uses to connect to the controllers: %s", caller.Name(), why))
	}
	return "User:" + user, true
}

// onBroker judges the controllers' calls to a broker in ZooKeeper mode, by their
// logins or their certificates.
func (s *superUsers) onBroker(f propertiesFile, listener string, login bool, rules stored) {
	users := f.value("super.users")
	if strings.Contains(users, "${") {
		return
	}
	for _, caller := range s.l.controllerNodes() {
		if s.sharesOAuthClient(caller, f, listener) {
			continue
		}
		principal, ok, says := "", false, "%s connects to the brokers as %s"
		if login {
			says = "%s authenticates to the brokers as %s"
			principal, ok = s.login(caller, listener)
		} else {
			principal, ok = s.principal(caller, f.node, listener)
		}
		action := right{kind: "Cluster", name: "kafka-cluster", operation: "ClusterAction"}
		if ok && !slices.Contains(principals(users), principal) && !rules.allow(principal, action, f.allowsWithoutACL()) {
			s.l.concerns(caller)
			s.found(f.at("super.users"), fmt.Sprintf(says+", no ACL grants it ClusterAction, and %s", caller.Name(), principal, nearest(principal, users)),
				s.l.grant(rules, principal, action))
		}
	}
}

// principal is the name by which one node knows another that calls its listener.
// What a node shows there as a client is seen where it shows the same as a server.
func (s *superUsers) principal(caller, called config.Node, listener string) (string, bool) {
	if class, _ := s.f.on(called, listener, "principal.builder.class"); isThirdParty(class) {
		return s.unsure("principal.builder.class is " + class)
	}
	subject, why := s.shownBy(caller, listener)
	if subject == "" && why == "" {
		return "", false
	}
	if why != "" {
		return s.unsure(why)
	}
	text, _ := s.f.on(called, listener, mappingRules)
	rules, err := mappingOf(text)
	if err != nil {
		return s.unsure(called.Name() + ": " + err.Error())
	}
	name, err := rules.name(subject)
	switch {
	case errors.Is(err, errNoRule):
		s.found(called.Name(), fmt.Sprintf("%s presents %s, and %s, so its connections are rejected", caller.Name(), subject, errNoRule), "Add a matching rule, or DEFAULT as the last rule, to "+mappingRules+" there.")
		return "", false
	case err != nil:
		return s.unsure(called.Name() + ": " + err.Error())
	}
	return "User:" + name, true
}

// shownBy is the subject of the certificate with which a node calls a listener;
// without a reason too where it was not seen.
func (s *superUsers) shownBy(n config.Node, listener string) (subject, why string) {
	if s.f.then(n, listener) == "" && n.Role == cluster.Broker && s.f.docs[n.ID] != nil {
		s.found(n.Name()+" settings in migrations.yaml", "it has no keystore for connections to listener "+listener+", which requires a client certificate",
			"Add listener.name."+strings.ToLower(listener)+".ssl.keystore.location and the related configs to the brokers' `settings`.")
	}
	h, why := s.f.callsWith(n, s.l.s.Handshakes[n.ID], listener)
	if stored, ok := s.l.s.Certificates[n.ID][ToBrokers]; ok && !strings.EqualFold(listener, s.l.s.Migration.Quorum.Listener.Name) {
		h.Shown, why = stored, ""
	}
	shown, seen := h.Shown.Get()
	s.unseen = s.unseen || !seen && s.f.then(n, listener) != ""
	return shown.Subject, why
}

func (s *superUsers) unsure(cause string) (string, bool) {
	sub := look{s: s.l.s, gaps: s.gaps}
	sub.unsure(cause, "Find the node's principal in the controllers' authorizer log, and check that it is in super.users.")
	s.gaps = sub.gaps
	return "", false
}

// found notes a place once, however many controllers it is the same for.
func (s *superUsers) found(where, seen, fix string) {
	i := Item{Where: sanitize.Line(where), Seen: sanitize.Line(seen), Fix: sanitize.Line(fix)}
	if !slices.ContainsFunc(s.items, func(o Item) bool { return o.Where == i.Where && o.Seen == i.Seen && o.Fix == i.Fix }) {
		s.items = append(s.items, i)
	}
}

// nearest shows the entry of super.users that was meant, and how it differs.
func nearest(principal, users string) string {
	for _, entry := range principals(users) {
		if difference := unlike(principal, entry); difference != "" {
			return fmt.Sprintf("super.users has %s (%s)", entry, difference)
		}
	}
	return "it is not in super.users"
}

// unlike says why two texts that mean the same name are not the same to Kafka.
func unlike(principal, entry string) string {
	bare := func(text string) string { return strings.ReplaceAll(strings.ReplaceAll(text, ", ", ","), " =", "=") }
	sorted := func(text string) string {
		parts := strings.Split(strings.TrimPrefix(strings.ToLower(bare(text)), "user:"), ",")
		slices.Sort(parts)
		return strings.Join(parts, ",")
	}
	switch {
	case entry == strings.TrimPrefix(principal, "User:"):
		return "the prefix User: is missing"
	case bare(entry) == principal:
		return "blanks"
	case strings.Contains(bare(entry)+",", principal+",") && strings.Count(strings.ToLower(entry), "user:") > 1:
		return "a comma is used instead of a semicolon"
	case strings.EqualFold(bare(entry), principal):
		return "the case differs"
	case sorted(entry) == sorted(principal):
		return "its attributes are in a different order"
	}
	return ""
}
