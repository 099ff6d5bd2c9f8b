package zkread

import (
	"context"
	"strings"
)

// Rule is one of Kafka's own ACLs, in the words that its znode uses.
type Rule struct {
	Resource   string // its type, such as "Topic"
	Name       string
	Prefixed   bool // the name is the beginning of names
	Principal  string
	Permission string
	Operation  string
	Host       string
}

// Rules reads all of Kafka's ACLs. A resource of a type that Kafka does not
// know is left out, as Kafka leaves it out.
func (r *Reader) Rules(ctx context.Context) ([]Rule, error) {
	types := aclTypes()
	var paths []string
	names, err := r.childrenOf(ctx, types)
	if err != nil {
		return nil, err
	}
	for _, parent := range types {
		paths = append(paths, below(parent, names[parent])...)
	}
	var out []Rule
	err = r.scan(ctx, paths, func(path string, n node) *NodeError {
		var content struct {
			ACLs []struct {
				Principal  string `json:"principal"`
				Permission string `json:"permissionType"`
				Operation  string `json:"operation"`
				Host       string `json:"host"`
			} `json:"acls"`
		}
		if len(n.data) == 0 {
			return nil // as Kafka reads it: no rules
		}
		if fault := decode(path, n.data, &content); fault != nil {
			return fault
		}
		rest, isPrefixed := strings.CutPrefix(path, prefixedACLs+"/")
		if !isPrefixed {
			rest = strings.TrimPrefix(path, literalACLs+"/")
		}
		kind, name, _ := strings.Cut(rest, "/")
		for _, a := range content.ACLs {
			out = append(out, Rule{Resource: kind, Name: name, Prefixed: isPrefixed, Principal: a.Principal, Permission: a.Permission, Operation: a.Operation, Host: a.Host})
		}
		return nil
	})
	return out, err
}

const literalACLs, prefixedACLs = "/kafka-acl", "/kafka-acl-extended/prefixed"

// aclTypes are the znodes whose children are ACL resources.
func aclTypes() []string {
	types := []string{"Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"}
	return append(below(literalACLs, types), below(prefixedACLs, types)...)
}
