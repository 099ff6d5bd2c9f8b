package docgen

import (
	"migrator/internal/base/humanize"
	"migrator/internal/kafka/release"
)

// Releases is the table of known faults.
func Releases() string {
	p := newPage("Kafka releases", "migrator knows the releases up to "+release.Newest+". The plan `upgrade` needs an override for a later release, a later patch or a Confluent build. "+
		"Preflight and that plan report the following faults if their condition applies. A vulnerability cannot be overridden.")
	conditions := map[release.Condition]string{release.Always: "Always", release.OAuth: "A listener uses Kafka's default OAuth token validator",
		release.RemovedTopicConfig: "A topic sets a removed config, such as `message.format.version`"}
	var rows [][]string
	for _, f := range release.Faults() {
		rows = append(rows, []string{f.ID, "From " + f.First + ", before " + f.Fixed, conditions[f.When], humanize.Capitalize(f.Effect), f.Use})
	}
	p.table([]string{"fault", "releases", "condition", "effect", "use instead"}, rows)
	return p.String()
}
