package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/configdef"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
)

const codeUncorrected = "MIG467"

var uncorrectedConfigs = row{Row{Code: codeUncorrected, Severity: Warn, UntilFinalized: true, Title: "A node's configs differ from what the migration needs.",
	Why:       "The active controller authorizes admin requests and applies topic defaults from its own configs. Without the brokers' configs, it ignores ACLs, and creates topics with one replica.",
	Reference: "KIP-801, KAFKA-15670"}, checkUncorrectedConfigs}

func checkUncorrectedConfigs(l *look) {
	all, err := planner.Corrections(l.s.Migration, l.s.Snapshot, nil)
	if err != nil {
		l.unsure(err.Error(), "Correct the named file or migrations.yaml.")
	}
	nodes := map[string][]config.Node{}
	for _, c := range all {
		if seen := "these configs need a correction: " + humanize.List(c.Keys, 12); c.Differs() {
			nodes[seen] = append(nodes[seen], c.Node)
		}
	}
	l.foundOnNodes(nodes, l.remedy(codeUncorrected))
}

// corrections returns the known differences that could fail a login. MIG467 reports an error.
func (l *look) corrections() []planner.Correction {
	all, _ := planner.Corrections(l.s.Migration, l.s.Snapshot, nil)
	return slices.DeleteFunc(all, func(c planner.Correction) bool {
		return !slices.ContainsFunc(c.Keys, func(key string) bool { return !configdef.IsTopicDefault(key) && !configgen.IsTuning(key) })
	})
}

// superUsersOf returns the super.users that a controller will have. An adopted one keeps its own.
func (l *look) superUsersOf(controller config.Node, broker propertiesFile) string {
	if users, set := setting(controller, "super.users"); set {
		return users
	}
	users := broker.value("super.users")
	if _, doc, _ := readable(l.s.Snapshot.Files[controller.ID], controller.Role); doc != nil && l.s.Snapshot.API[controller.ID].Known() {
		own, _ := doc.Value("super.users")
		users = strings.Join(slices.Compact(slices.Sorted(slices.Values(principals(users+";"+own)))), ";")
	}
	return users
}

const anonymous = "User:ANONYMOUS"

var anonymousSuperUsers = row{Row{Code: "MIG468", Severity: Block, Kind: gates.Safety, UntilFinalized: true, Title: "Anonymous clients would be super users on the controllers.",
	Why:       "Brokers forward admin requests with the client's principal, and only the controller authorizes them. Any client could delete topics and change ACLs.",
	Reference: "KIP-590, KIP-801"}, checkAnonymousSuperUsers}

func checkAnonymousSuperUsers(l *look) {
	first := l.firstBroker()
	if first.authorizer() == "" || slices.Contains(principals(first.value("super.users")), anonymous) {
		return
	}
	listener := l.anonymousListener()
	for _, n := range l.controllerNodes() {
		if listener != "" && slices.Contains(principals(l.superUsersOf(n, first)), anonymous) {
			l.found(n.Name(), anonymous+" is a super user, and the brokers' listener "+listener+" accepts anonymous clients", l.remedy("MIG468"))
		}
	}
}

// anonymousListener returns a broker listener that does not authenticate its clients, or "".
func (l *look) anonymousListener() string {
	for _, f := range l.brokerFiles() {
		for _, name := range listenerNames(cmp.Or(f.value("listeners"), "PLAINTEXT://:9092")) {
			protocol := f.protocols()[name]
			if protocol == "PLAINTEXT" || protocol == "SSL" && !strings.EqualFold(f.onListener(name, "ssl.client.auth"), "required") {
				return name
			}
		}
	}
	return ""
}

const withoutFailover = "It cannot fail over. Leader elections and metadata changes stop whenever it restarts, and a lost disk requires a quorum recovery."

var singleController = row{Row{Code: "MIG469", Severity: Warn, Title: "The quorum has only one controller.", Why: withoutFailover, Reference: "KIP-595"},
	func(l *look) { l.checkSingleController(true, "MIG469") }}

var newSingleController = row{Row{Code: "MIG471", Severity: Block, Kind: gates.Availability, Start: true, Title: "The new quorum would have only one controller.", Why: withoutFailover, Reference: "KIP-595"},
	func(l *look) { l.checkSingleController(false, "MIG471") }}

func (l *look) checkSingleController(running bool, code string) {
	if all := l.controllerNodes(); len(all) == 1 && l.s.Snapshot.API[all[0].ID].Known() == running {
		l.found(all[0].Name(), "it is the only voter", l.remedy(code))
	}
}
