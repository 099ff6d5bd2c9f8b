package catalog

import "migrator/internal/phases/plan"

// Title is the heading of a plan. A plan that leads to a phase has that phase's name, so
// that a phase has one name everywhere.
func Title(name string) string {
	switch name {
	case "back-to-load":
		return "revert to load"
	case "back-to-initial":
		return "revert to initial"
	case BackFromSoftware, BackFromUpgrade:
		return "revert to the previous Kafka version"
	default:
		return name
	}
}

// Summary describes a plan in a few words, to be shown next to its name.
func Summary(name string) string {
	return map[string]string{
		"adopt":         "Adopt the migration",
		"initial":       "Provision the controllers",
		"load":          "Migrate the metadata",
		"hybrid":        "Move the brokers to KRaft",
		"dual-write":    "Soak and run drills",
		"finalize":      "Stop writing to ZooKeeper",
		Software:        "Upgrade to Kafka 3.9",
		Protocol:        "Raise the protocol version",
		MetadataVersion: "Raise the metadata version",
		Upgrade:         "Upgrade to Kafka 4",
		Features:        "Raise the feature levels",
		DynamicQuorum:   "Make the quorum dynamic",
		Retire:          "Decommission ZooKeeper",

		"drill":          "Fail over the active controller",
		plan.NodeAdd:     "Add a broker",
		plan.NodeReplace: "Replace a broker",
		plan.NodeRemove:  "Remove a broker",
		plan.NodeRestart: "Restart nodes",
		plan.NodeRestore: "Restore nodes",
		plan.NodeAccept:  "Accept edited files",
	}[name]
}
