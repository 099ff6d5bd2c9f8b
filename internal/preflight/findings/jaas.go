package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/config"
)

// JAAS is a node's JAAS file by section, without its secrets.
type JAAS map[string]JAASLogin

// JAASLogin is as whom a section authenticates. Either name may be empty.
type JAASLogin struct{ Principal, User string }

// jaasLogin finds the first of the sections in a node's JAAS file.
func (l *look) jaasLogin(n config.Node, sections ...string) (JAASLogin, bool) {
	file, _ := l.s.Machines[n.ID].JAAS.Get()
	for _, section := range sections {
		if login, ok := file[section]; ok {
			return login, true
		}
	}
	return JAASLogin{}, false
}

// serverSections are those that Kafka reads for a listener.
func serverSections(listener string) []string {
	return []string{strings.ToLower(listener) + ".KafkaServer", "KafkaServer"}
}

// zooKeeperSection is the default of zookeeper.sasl.clientconfig.
const zooKeeperSection = "Client"

// controllersHave reports whether every controller's JAAS file was read and has one of the sections.
func (l *look) controllersHave(sections ...string) bool {
	return !slices.ContainsFunc(l.controllerNodes(), func(n config.Node) bool {
		_, ok := l.jaasLogin(n, sections...)
		return !ok
	})
}

// name is the identity that ZooKeeper's ACLs have with kerberos.removeHostFromPrincipal.
func (j JAASLogin) name() string {
	primary, _, _ := strings.Cut(strings.Replace(j.Principal, "@", "/", 1), "/")
	return cmp.Or(primary, j.User)
}
