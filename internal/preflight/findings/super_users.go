package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
)

// SuperUsers returns the list that the controllers need, as far as its principals are known.
func SuperUsers(s Survey) []string {
	l := &look{s: &s}
	users, _ := l.neededSuperUsers(l.controllerNodes()[0])
	return users
}

// neededSuperUsers adds migrator and all nodes to a controller's super users. complete is false if one of them is unknown.
func (l *look) neededSuperUsers(controller config.Node) (users []string, complete bool) {
	quiet := &look{s: l.s} // other findings report what cannot be read
	first, q := quiet.firstBroker(), l.s.Migration.Quorum.Listener
	if first.doc == nil {
		return nil, false
	}
	users, complete = principals(quiet.superUsersOf(controller, first)), true
	add := func(principal string, known bool) {
		// Every client without a login would be an administrator, so only the operator adds that one.
		complete = complete && known
		if known && principal != anonymous && !slices.Contains(users, principal) {
			users = append(users, principal)
		}
	}
	us, why := quiet.usOfControllers(first)
	add(us, why == "")
	if name := first.loginName(); name != "" {
		add("User:"+name, true)
	}
	nodes := superUsers{l: quiet, f: quiet.future()}
	hasNames := l.quorumMechanism() != "" || q.Protocol == "SSL" && nodes.f.asksForCertificates(controller, q.Name)
	for _, caller := range l.s.Migration.Nodes {
		if hasNames {
			add(nodes.onQuorum(caller, controller))
		}
	}
	return users, complete
}

// superUsersRemedy is the same for every missing principal, so that one edit ends all of those findings.
func (l *look) superUsersRemedy(controller config.Node) string {
	users, complete := l.neededSuperUsers(controller)
	fix := fmt.Sprintf("Add this to the controllers' `settings`: {key: super.users, value: %q}. The brokers do not need it.", strings.Join(users, ";"))
	if !complete {
		fix += " Not every node's principal could be determined, so check that the list has all brokers and controllers."
	}
	return fix
}
