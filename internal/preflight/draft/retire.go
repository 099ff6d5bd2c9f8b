package draft

import "slices"

// writeRetire writes the command that stops ZooKeeper, if one fits every server.
func (c Cluster) writeRetire(line func(string, ...any)) {
	var units, accesses []string
	for _, host := range c.Servers {
		units, accesses = append(units, c.Places[host].ZooKeeper), append(accesses, accessText(c.Places[host].Access))
	}
	alike := len(slices.Compact(units)) == 1 && len(slices.Compact(accesses)) == 1
	if !alike || units[0] == "" || c.SharedName {
		return
	}
	line("      retire:  # for the optional plan that stops ZooKeeper after the migration")
	line("        access: %s", accesses[0])
	line("        stop: %s", yamlList([]string{"systemctl", "disable", "--now", units[0]}))
}
