package findings

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/privileges"
)

// Grants are what migrator and the controllers lack on the brokers.
type Grants struct {
	User bool // migrator's SCRAM user does not exist
	ACLs []cluster.ACL
	// Manual are the remedies for which no ACL is safe.
	Manual []string
}

// MissingGrants returns what ends MIG337 and the brokers' part of MIG325, and the optional ACLs.
func MissingGrants(s Survey) (Grants, error) {
	l := &look{s: &s}
	f := l.firstBroker()
	if _, read := l.tree(); !read || f.doc == nil {
		return Grants{}, errors.New("the znodes or the brokers' properties files cannot be read")
	}
	if _, why := l.us(f); why != "" && stockAuthorizer(f) {
		return Grants{}, errors.New("migrator's principal is unknown: " + why)
	}
	m := s.Migration
	l.findMissingACLs(slices.DeleteFunc(privileges.ACLs(m.Canary.Topic, m.Gates.CriticalGroups...), func(a privileges.ACL) bool {
		return a.Need != privileges.Optional && !a.RequiredBy(m)
	}))
	l.byCertificates()
	l.grants.User = l.lacksSCRAMUser()
	nothingToGrant := !l.grants.User && len(l.grants.ACLs)+len(l.grants.Manual) == 0
	if metadata := s.Snapshot.Metadata; nothingToGrant && !metadata.Known() {
		l.grants.Manual = []string{"no user or ACL is missing, but migrator cannot query the brokers: " + metadata.Cause(), l.brokersRemedy()}
	}
	return l.grants, nil
}

func hasSCRAMPassword(login *config.SASL) bool {
	return login != nil && !login.DelegationToken && strings.HasPrefix(login.Mechanism, "SCRAM-")
}

func (l *look) lacksSCRAMUser() bool {
	login := l.s.Migration.Kafka.SASL
	tree, read := l.s.Tree.Get()
	if !read || !hasSCRAMPassword(login) {
		return false
	}
	users, _ := tree.Get("/config/users")
	name := strings.NewReplacer("+", "%20", "~", "%7E").Replace(url.QueryEscape(login.User)) // as Kafka's Sanitizer does
	user, exists := tree.Get("/config/users/" + name)
	known := users.Readable && (user.Readable || !exists)
	return known && !bytes.Contains(user.Data, []byte(login.Mechanism))
}

func (l *look) grantCommand() string {
	return "Run " + cmdline.For(l.s.Migration.Name, "migrator grant --command-config ADMIN.properties").Code() + " with an administrator's client file."
}

// grant notes an ACL and returns the remedy. It refuses one that would be the first on a resource that some broker
// leaves open, because that denies all other clients.
func (l *look) grant(rules stored, principal string, r right) string {
	quiet := look{s: l.s} // other findings report unreadable files
	manual := ""
	switch {
	case principal == anonymous:
		manual = "Give migrator and the controllers credentials. An ACL for " + anonymous + " would apply to every client without a login."
	case rules.allow(principal, r, true) && slices.ContainsFunc(quiet.brokerFiles(), propertiesFile.allowsWithoutACL):
		manual = "Put " + principal + " into super.users on every broker. Do not add an ACL: some brokers have " +
			"allow.everyone.if.no.acl.found=true, and would then deny their other clients."
	default:
		prefix, isPrefix := strings.CutSuffix(r.name, "*")
		l.addACL(cluster.ACL{Principal: principal, Operation: r.operation, Resource: r.kind,
			Name: cmp.Or(prefix, "*"), Prefixed: isPrefix && prefix != ""})
		return l.grantCommand()
	}
	if !slices.Contains(l.grants.Manual, manual) {
		l.grants.Manual = append(l.grants.Manual, manual)
	}
	return manual
}

// grantWhereClosed stands in for an ACL on every resource of a type. It adds one only beside existing ACLs, which closes nothing.
func (l *look) grantWhereClosed(rules stored, principal string, r right) {
	for _, key := range slices.Sorted(maps.Keys(rules)) {
		parts := strings.SplitN(key, ":", 3) // the type, the pattern and the name
		if r.name = parts[2]; parts[0] == r.kind && len(rules[key]) > 0 && !rules.allow(principal, r, true) {
			l.addACL(cluster.ACL{Principal: principal, Operation: r.operation, Resource: r.kind, Name: r.name, Prefixed: parts[1] == "prefixed"})
		}
	}
}

func (l *look) addACL(a cluster.ACL) {
	if l.granted == nil {
		l.granted = map[cluster.ACL]bool{}
	}
	if !l.granted[a] && a.Principal != anonymous {
		l.granted[a], l.grants.ACLs = true, append(l.grants.ACLs, a)
	}
}
