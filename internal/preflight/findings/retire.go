package findings

var unusableRetireCommand = row{Row{Code: "MIG473", Severity: Warn, Title: "The command that stops ZooKeeper cannot run on its host.",
	Why: "The plan retire would block at its last step, and ZooKeeper would keep running.", Reference: "migrations.yaml, zookeeper.retire.stop"}, checkRetireCommand}

// checkRetireCommand only warns, because the plan is optional and Kafka is not affected.
func checkRetireCommand(l *look) {
	const key = "zookeeper.retire.stop"
	for _, address := range sortedKeys(l.s.RetireCommands) {
		where := "ZooKeeper server " + address
		unusable, _ := need(l, key+" on "+where, l.s.RetireCommands[address], "Check zookeeper.retire.access.")
		for _, u := range unusable {
			if u.Why == Unverified || u.Why == Doubtful {
				l.unsure(key+" on "+where+": the permission to run it is not confirmed", Remedy("MIG473"))
				continue
			}
			fault := u.fault(key)
			l.found(where, fault.seen, fault.fix)
		}
	}
}
