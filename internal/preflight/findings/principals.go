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
	if first.doc == nil || !stockAuthorizer(first) {
		return superUsers{}
	}
	s := superUsers{l: l, f: l.future()}
	for _, n := range l.s.Migration.Nodes {
		if n.Role == cluster.Controller && l.s.Migration.Quorum.Listener.Protocol == "SSL" {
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
	return slices.Contains([]string{aclAuthorizer, standardAuthorizer}, f.value(authorizerKey))
}

func (s *superUsers) onController(c config.Node, first propertiesFile) {
	listener := s.l.s.Migration.Quorum.Listener.Name
	users, _ := s.f.value(c, "super.users")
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
	if !s.f.asksForCertificates(c, listener) {
		if !slices.Contains(principals(users), "User:ANONYMOUS") {
			s.found(where, "the controllers' listener asks for no certificate, so nodes are User:ANONYMOUS there, which is no super user",
				"Set ssl.client.auth=required for the controllers and make the names of all nodes super users, or add User:ANONYMOUS knowingly: it makes everybody on that listener a super user.")
		}
		return
	}
	for _, caller := range s.l.s.Migration.Nodes {
		principal, ok := s.principal(caller, c, listener)
		if ok && !slices.Contains(principals(users), principal) {
			s.found(where, fmt.Sprintf("%s is %s to the controllers, and %s", caller.Name(), principal, nearest(principal, users)),
				"Put "+principal+" into super.users of every controller, letter by letter, separated by semicolons.")
		}
	}
}

// onBroker judges the controllers' calls to a broker in ZooKeeper mode, by their
// logins or their certificates.
func (s *superUsers) onBroker(f propertiesFile, listener string, login bool, rules stored) {
	users := f.value("super.users")
	if strings.Contains(users, "${") {
		return
	}
	for _, caller := range s.l.s.Migration.Nodes {
		if caller.Role != cluster.Controller {
			continue
		}
		principal, ok, says := "", false, "%s is %s to the brokers"
		if login {
			says = "%s logs in to the brokers as %s"
			principal, ok = s.login(caller, listener)
		} else {
			principal, ok = s.principal(caller, f.node, listener)
		}
		action := right{kind: "Cluster", name: "kafka-cluster", operation: "ClusterAction"}
		if ok && !slices.Contains(principals(users), principal) && !rules.allow(principal, action, strings.EqualFold(f.value("allow.everyone.if.no.acl.found"), "true")) {
			s.found(f.at("super.users"), fmt.Sprintf(says+", has no ClusterAction by an ACL, and %s", caller.Name(), principal, nearest(principal, users)),
				"Put "+principal+" into super.users of every broker, or run "+action.command(principal))
		}
	}
}

// principal is the name by which one node knows another that calls its listener.
// What a node shows there as a client is seen where it shows the same as a server.
func (s *superUsers) principal(caller, called config.Node, listener string) (string, bool) {
	if class, _ := s.f.on(called, listener, "principal.builder.class"); class != "" && !strings.HasPrefix(class, "org.apache.kafka.") {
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
		s.found(called.Name(), fmt.Sprintf("%s shows %s, and %s: its calls are refused", caller.Name(), subject, errNoRule), "Add a rule that fits it, or DEFAULT as the last one, to "+mappingRules+" there.")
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
		s.found(n.Name()+" settings in migrations.yaml", "no key store for its calls to listener "+listener+", which asks for a certificate",
			"Add listener.name."+strings.ToLower(listener)+".ssl.keystore.location and what belongs to it to the settings of the brokers.")
	}
	h, why := s.f.callsWith(n, s.l.s.Handshakes[n.ID], listener)
	shown, seen := h.Shown.Get()
	s.unseen = s.unseen || !seen && slices.ContainsFunc(s.l.s.Handshakes[n.ID], Handshake.unseen)
	return shown.Subject, why
}

func (s *superUsers) unsure(cause string) (string, bool) {
	sub := look{s: s.l.s, gaps: s.gaps}
	sub.unsure(cause, "See by which name the controllers know the node (their authorizer's log says it), and that this is in super.users.")
	s.gaps = sub.gaps
	return "", false
}

// found notes a place once, however many controllers it is the same for.
func (s *superUsers) found(where, seen, fix string) {
	i := Item{Where: sanitize.Line(where), Seen: sanitize.Line(seen), Fix: sanitize.Line(fix)}
	if !slices.Contains(s.items, i) {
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
	return "super.users does not have it"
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
		return "without User:"
	case bare(entry) == principal:
		return "blanks"
	case strings.Contains(bare(entry)+",", principal+",") && strings.Count(strings.ToLower(entry), "user:") > 1:
		return "a comma where a semicolon must be"
	case strings.EqualFold(bare(entry), principal):
		return "upper and lower case"
	case sorted(entry) == sorted(principal):
		return "another order of its parts"
	}
	return ""
}
