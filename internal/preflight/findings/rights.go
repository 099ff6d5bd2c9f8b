package findings

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/phases/gates"
	"migrator/internal/preflight/privileges"
)

// right is an operation on a resource that this program needs.
type right struct {
	kind, name string // of the resource
	operation  string
	what       string // what fails without it
}

var missingRights = row{Row{Code: "MIG337", Severity: Block, Kind: gates.Availability, UntilFinalized: true, Title: "migrator is missing a Kafka permission.",
	Why: "A step would stall at the first request that is denied.", Reference: "Kafka 3.9 documentation, authorization and ACLs"}, checkMissingRights}

// checkMissingRights judges the stored rules as AclAuthorizer and StandardAuthorizer do.
func checkMissingRights(l *look) {
	f := l.firstBroker()
	if !stockAuthorizer(f) {
		return
	}
	// Without this, the remedy for missing credentials would be to grant ACLs to User:ANONYMOUS.
	if mismatch := l.protocolMismatch(); mismatch != "" {
		l.unsure("migrator's principal is not known until it can connect", mismatch)
		return
	}
	m := l.s.Migration
	l.findMissingACLs(slices.DeleteFunc(privileges.ACLs(m.Canary.Topic, m.Gates.CriticalGroups...), func(a privileges.ACL) bool {
		return !a.RequiredBy(m)
	}))
}

func (l *look) findMissingACLs(needed []privileges.ACL) {
	f := l.firstBroker()
	us, why := l.us(f)
	exempt := !stockAuthorizer(f) || slices.Contains(principals(f.value("super.users")), us)
	if _, ok := l.tree(); !ok || why != "" || exempt {
		return
	}
	rules := l.storedRules()
	open := f.allowsWithoutACL()
	for _, a := range needed {
		r := right{a.Resource, a.Name, a.Operation, "needed to " + a.Purpose}
		where := fmt.Sprintf("%s %s", strings.ToLower(r.kind), r.name)
		narrower := a.Need != privileges.Optional && rules.allowSomeGroups(us, r)
		if !rules.allow(us, r, open) && !narrower {
			l.found(where, fmt.Sprintf("%s is not allowed to %s (%s)", us, r.operation, r.what), l.grant(rules, us, r))
			l.root = l.root || a.Need == privileges.Used
			continue
		}
		if closed := l.closedTopics(rules, us, r, open); len(closed) > 0 {
			seen := fmt.Sprintf("%s is not allowed to %s %s, which have their own ACLs (%s)", us, r.operation, some(closed), r.what)
			l.found(where, seen, l.grantCommand()+" Then remove any ACL that denies migrator.")
		}
		if r.name == "*" && open {
			l.grantWhereClosed(rules, us, r)
		}
	}
}

// allowSomeGroups accepts narrower ACLs for a prefix of groups, because ZooKeeper does not list the
// groups that exist. The gate critical-applications reports any that remain hidden.
func (s stored) allowSomeGroups(principal string, r right) bool {
	prefix, isPrefix := strings.CutSuffix(r.name, "*")
	if r.kind != privileges.Group || !isPrefix {
		return false
	}
	for key := range s {
		for _, pattern := range []string{":literal:", ":prefixed:"} {
			rest, matches := strings.CutPrefix(key, r.kind+pattern+prefix)
			if r.name = prefix + rest; matches && s.allow(principal, r, false) {
				return true
			}
		}
	}
	return false
}

func (f propertiesFile) allowsWithoutACL() bool {
	return strings.EqualFold(f.value("allow.everyone.if.no.acl.found"), "true")
}

// closedTopics are those that a right on every topic does not reach: a rule
// denies it, or everything without a rule is open and they have one.
func (l *look) closedTopics(rules stored, us string, r right, open bool) []string {
	if r.kind != "Topic" || r.name != "*" {
		return nil
	}
	t, _ := l.tree()
	var closed []string
	for _, name := range t.Children("/brokers/topics") {
		r.name = name
		if rules.special(name) && !rules.allow(us, r, open) {
			closed = append(closed, name)
		}
	}
	return closed
}

// special says that a topic has rules besides those of every topic.
func (s stored) special(topic string) bool {
	if len(s["Topic:literal:"+topic]) > 0 {
		return true
	}
	for end := range len(topic) {
		if len(s["Topic:prefixed:"+topic[:end+1]]) > 0 {
			return true
		}
	}
	return false
}

// stored is the rules by resource: "Topic:literal:orders".
type stored map[string][]rule

type rule struct {
	Principal      string `json:"principal"`
	PermissionType string `json:"permissionType"`
	Operation      string `json:"operation"`
	Host           string `json:"host"`
}

func (l *look) storedRules() stored {
	out := stored{}
	l.rules(func(z Znode) {
		parts := strings.SplitN(z.Path, "/", 4) // "", kafka-acl, Topic, orders
		pattern := "literal"
		if strings.HasPrefix(z.Path, "/kafka-acl-extended/") {
			parts, pattern = strings.SplitN(strings.TrimPrefix(z.Path, "/kafka-acl-extended"), "/", 4), "prefixed"
		}
		var content struct {
			ACLs []rule `json:"acls"`
		}
		if len(parts) == 4 && json.Unmarshal(z.Data, &content) == nil {
			out[parts[2]+":"+pattern+":"+parts[3]] = append(out[parts[2]+":"+pattern+":"+parts[3]], content.ACLs...)
		}
	})
	return out
}

// allow: a rule that denies wins, one on another host than any is taken as ours
// where it allows: which address brokers see is not known here.
func (s stored) allow(us string, r right, open bool) bool {
	rules := slices.Concat(s[r.kind+":literal:"+r.name], s[r.kind+":literal:*"])
	if r.name == "*" {
		rules = s[r.kind+":literal:*"]
	}
	for key, list := range s {
		if prefix, ok := strings.CutPrefix(key, r.kind+":prefixed:"); ok && r.name != "*" && strings.HasPrefix(r.name, prefix) {
			rules = append(rules, list...)
		}
	}
	allowed := open && len(rules) == 0
	for _, one := range rules {
		if one.Principal != us && one.Principal != "User:*" {
			continue
		}
		if one.PermissionType == "Deny" && one.Host == "*" && (one.Operation == r.operation || one.Operation == "All") {
			return false
		}
		allowed = allowed || one.PermissionType == "Allow" && implies(one.Operation, r.operation)
	}
	return allowed
}

func implies(has, wanted string) bool {
	switch {
	case has == wanted || has == "All":
		return true
	case wanted == "Describe":
		return slices.Contains([]string{"Read", "Write", "Delete", "Alter"}, has)
	case wanted == "DescribeConfigs":
		return has == "AlterConfigs"
	}
	return false
}
