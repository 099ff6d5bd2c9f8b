package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
)

// carried returns the configs that the controllers inherit from the brokers. If they cannot be
// derived, the result is empty, and MIG301 or MIG341 reports the reason.
func (l *look) carried() configgen.InterBroker {
	ib, _ := planner.InterBroker(l.s.Migration, l.s.Snapshot, nil)
	return ib
}

var failingLogins = row{Row{Code: "MIG457", Severity: Block, Kind: gates.Availability, Start: true, Gate: gates.ControllerLogins, Title: "A controller cannot log in to ZooKeeper or to a broker, or is not authorized there.",
	Why: "After the metadata migration, the brokers would get no leader changes from this controller.", Reference: "KAFKA-15670"}, checkFailingLogins}

// checkFailingLogins has something to report only once the controllers are running.
func checkFailingLogins(l *look) {
	if l.s.Logins.Begun().IsZero() {
		return
	}
	if len(l.corrections()) > 0 {
		l.behind(codeUncorrected)
		return
	}
	checks, _ := need(l, "the controllers' logins", l.s.Logins, "Run preflight again when ZooKeeper and the controllers' hosts are reachable.")
	for _, n := range l.controllerNodes() {
		if why := checks[n.ID].NotRun; why != "" {
			l.found(n.Name(), "its logins cannot be checked: "+why, "Allow migrator to run commands as the controller's user. Alternatively, verify the logins manually, and override the gate "+gates.ControllerLogins+".")
		}
		for _, fault := range checks[n.ID].Faults {
			l.found(n.Name(), "it "+fault, l.remedy("MIG457"))
		}
	}
}

var missingCredentials = row{Row{Code: "MIG458", Severity: Block, Kind: gates.Availability, UntilFinalized: true, Title: "A controller needs its own credentials, because each broker has its own.",
	Why: "migrator does not copy one host's principal, user or private key to another host. Without credentials, the controller cannot connect to the brokers or to ZooKeeper.", Reference: "KAFKA-15670"}, checkMissingCredentials}

func checkMissingCredentials(l *look) {
	ib := l.carried()
	if len(ib.Withheld) == 0 {
		return
	}
	f := l.future()
	for _, n := range l.controllerNodes() {
		for _, key := range ib.Withheld {
			if _, own := f.value(n, key); own {
				continue
			}
			if fix := l.credentialRemedy(f, n, ib.Listener, key); fix != "" {
				l.about(n).found(n.Name()+" settings in migrations.yaml", key+" is specific to each broker, and the controller has no value of its own", fix)
			}
		}
	}
}

// credentialRemedy is empty if the controller can do without a withheld key.
func (l *look) credentialRemedy(f future, n config.Node, listener, key string) string {
	prefix := "listener.name." + strings.ToLower(listener) + "."
	if strings.HasSuffix(key, "sasl.jaas.config") {
		mechanism, _ := f.value(n, "sasl.mechanism.inter.broker.protocol")
		_, inFile := l.jaasLogin(n, serverSections(listener)...)
		if inFile || key != prefix+strings.ToLower(cmp.Or(mechanism, config.GSSAPI))+".sasl.jaas.config" {
			return ""
		}
		return "Give the controller a JAAS file with a KafkaServer section and its own identity, and name it in its start command, its unit or jaas_file. Alternatively, add " + key + " to its `settings`."
	}
	family, _, _ := strings.Cut(key, "ssl.")
	if family != "zookeeper." && !l.brokersAskForCertificates(f, listener) {
		return "" // MIG333 covers the controller's own listener
	}
	families := []string{family}
	if family == prefix {
		families = append(families, "") // a listener falls back to the node's keystore
	}
	// The passwords of a keystore that the controller brings are its own matter.
	if slices.ContainsFunc(families, func(family string) bool {
		return slices.ContainsFunc([]string{"ssl.keystore.location", "ssl.keystore.key"}, func(name string) bool {
			_, set := f.value(n, family+name)
			_, copied := f.carried[family+name]
			_, overridden := setting(n, family+name)
			return set && (!copied || overridden)
		})
	}) {
		return ""
	}
	return "Issue a certificate for the controller's host, and add " + key + " to its `settings`."
}

func (l *look) brokersAskForCertificates(f future, listener string) bool {
	return slices.ContainsFunc(l.brokerNodes(), func(n config.Node) bool { return f.asksForCertificates(n, listener) })
}

var failingUnits = row{Row{Code: "MIG459", Severity: Block, Kind: gates.Availability, Start: true, Title: "A controller's systemd unit cannot start it.",
	Why: "The plan initial would format the controller and then fail to start it.", Reference: "systemd.exec(5)"}, checkFailingUnits}

func checkFailingUnits(l *look) {
	nodes := map[string][]config.Node{}
	for _, n := range l.controllerNodes() {
		check, _ := l.s.Machines[n.ID].UnitCheck.Get()
		for _, fault := range check.Faults {
			nodes[fault] = append(nodes[fault], n)
		}
	}
	l.foundOnNodes(nodes, Remedy("MIG459"))
}

var untriedUnits = row{Row{Code: "MIG460", Severity: Warn, Start: true, Title: "A controller's systemd unit could not be tested.",
	Why: "A missing file or a rejected JVM option would show only when the plan initial starts the controller.", Reference: "systemd.exec(5)"}, checkUntriedUnits}

func checkUntriedUnits(l *look) {
	nodes := map[string][]config.Node{}
	for _, n := range l.controllerNodes() {
		f := l.s.Machines[n.ID].UnitCheck
		if check, _ := f.Get(); !f.Begun().IsZero() && check.NotRun+f.Cause() != "" {
			nodes[check.NotRun+f.Cause()] = append(nodes[check.NotRun+f.Cause()], n)
		}
	}
	l.unsureOnNodes("the unit", nodes, Remedy("MIG460"))
}
