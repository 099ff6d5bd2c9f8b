package docgen

import (
	"slices"
	"strings"

	"migrator/internal/phases/changes"
)

// Changes returns the page of everything that migrator changes.
func Changes() string {
	p := newPage("What migrator changes", "This page lists every change to znodes, topics, users, configs, files and units. "+
		"*Guide* says whether Kafka's documentation prescribes it. Each plan names its changes that go beyond the guide.")
	p.paragraph("The journal records each change before it is made. It has one entry for many recurring writes, such as the canary's, and none for the lock and the test requests. " +
		"Quorum plans have their own journal, and trials, restores and rehearsals report to the terminal.")
	for _, section := range []struct {
		scope        changes.Scope
		title, intro string
	}{
		{changes.Always, "With both procedures", ""},
		{changes.Tuned, "Only with `procedure: tuned`", "`tuned` is the default if the [key](../reference/procedure.md#tuned-or-documented) is missing."},
		{changes.Repair, "Repairs", "With `tuned`, these are automatic. With `documented`, the status offers each kind when it is first needed, and `migrator migration repair` approves it."},
		{changes.Revert, "In a revert", ""},
		{changes.OnRequest, "On request", "A migration does not need these."},
	} {
		p.heading(section.title)
		p.paragraph(section.intro)
		var rows [][]string
		for _, c := range changesIn(section.scope) {
			rows = append(rows, []string{c.What, c.When, c.Why, map[bool]string{true: "Yes", false: "No"}[c.Documented], c.Undo})
		}
		p.table([]string{"Change", "When", "Why", "Guide", "What undoes it"}, rows)
	}
	return p.String()
}

func changesIn(scope changes.Scope) []changes.Change {
	return slices.DeleteFunc(changes.All(), func(c changes.Change) bool { return c.Scope != scope })
}

// beyondGuide lists the names of a scope's changes that Kafka does not prescribe.
func beyondGuide(scope changes.Scope) string {
	var names []string
	for _, c := range changesIn(scope) {
		if name := strings.ReplaceAll(c.Name, "_", `\_`); c.Temporary {
			names = append(names, name+" (temporary)")
		} else if !c.Documented {
			names = append(names, name)
		}
	}
	return strings.Join(names, "; ") + "."
}

// ChangeRequest returns the text for a change request.
func ChangeRequest() string {
	p := newPage("Text for a change request", "This text assumes Kafka 3.9 and the default soak and drills. "+
		"Adjust it for an [upgrade](../journey.md) or for [adaptive batches](../brokers.md#speed-up-rolling-restarts), and keep the sentences for your [procedure](../reference/procedure.md#tuned-or-documented). "+
		"[What migrator changes](changes.md) has the details.")
	p.paragraph("Fill in this cluster's figures from `migrator preflight`. They are [estimates](../performance.md#time-without-a-controller), so allow for a factor of 1.5.")
	p.table([]string{"Figure", "Finding", "If the finding is not reported"}, [][]string{
		{"*TAKEOVER*", "MIG245", "Less than 10 seconds"},
		{"*STOP*", "MIG246", "Less than 2 seconds longer than in an ordinary restart"},
	})
	p.paragraph("> " + strings.Join([]string{
		"**Change**: The metadata of the Kafka cluster *payments* moves from ZooKeeper to KRaft controllers. The applications' records, topics, users and client configurations do not change.",
		"**Additions to Kafka's guide**: " + beyondGuide(changes.Always),
		"**Further additions with the procedure *tuned***: " + beyondGuide(changes.Tuned),
		"**Repairs**, only if needed, and with the procedure *documented* only after an approval: " + beyondGuide(changes.Repair),
		"**Restarts**: Each broker restarts twice, alone or with others of its rack, and only while no partition is under-replicated. The new controllers restart once at the end, and in each failover drill.",
		"**Client impact**: Clients reconnect as in any rolling restart. Once, the cluster has no controller for *TAKEOVER*: running clients continue unless a broker fails in that time. At each broker stop of the second rolling restart, the partitions with a replica on that broker stall for up to *STOP*. Only with the procedure *documented* can producers with `acks=1` lose more records than in an ordinary restart. Topics with one replica, or with `min.insync.replicas` equal to their replication factor, reject writes while their broker restarts. The plan lists them.",
		"**Duration**: Two rolling restarts, a soak of three days, and a short restart of the controllers. `migrator plan` estimates each of them.",
		"**Rollback**: Possible at any point until the migration is finalized, with one or two rolling restarts. It is not possible afterward. Its additions to Kafka's guide: " + beyondGuide(changes.Revert),
		"**Abort criteria**: The migration stops automatically when a health check fails.",
	}, "\n>\n> "))
	return p.String()
}
