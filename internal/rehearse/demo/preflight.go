package demo

import "migrator/internal/preflight/findings"

// blockPreflight reports real findings with made-up evidence.
func blockPreflight(c *cluster) {
	seen := map[string]findings.Item{
		"MIG202": {Where: "/migration", Seen: "it names controller 3000 and metadata offset 18204",
			Fix: "Make sure that no controller of the earlier migration is running. Then delete /migration with zookeeper-shell.sh."},
		"MIG381": {Where: "broker 2, listener INTERNAL", Seen: "the certificate expired 3 days ago",
			Fix: "Renew the certificate, and restart the broker."},
	}
	c.setFindings(seen)
	c.injected = append(c.injected, "Preflight finds a leftover znode and an expired certificate.")
}

// setFindings makes preflight find these codes and rule out all others.
func (c *cluster) setFindings(seen map[string]findings.Item) {
	var all []findings.Finding
	for _, row := range findings.All() {
		f := findings.Finding{Row: row, Verdict: findings.Clear}
		if item, ok := seen[row.Code]; ok {
			f.Verdict, f.Items = findings.Found, []findings.Item{item}
		}
		all = append(all, f)
	}
	c.sim.SetPreflight(findings.Summary(all))
}
