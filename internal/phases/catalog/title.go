package catalog

// Title names the work of a plan for people. Its own name stays in commands and the API.
func Title(name string) string {
	switch name {
	case "initial":
		return "Prepare"
	case "load":
		return "Copy"
	case "hybrid":
		return "Move brokers"
	case "dual-write":
		return "Prove"
	case "finalize":
		return "Leave ZooKeeper"
	case "back-to-load":
		return "Back to copying"
	case "back-to-initial":
		return "Back to ZooKeeper"
	case Software:
		return "Kafka 3.9"
	case Protocol:
		return "Raise the protocol"
	case MetadataVersion:
		return "Raise the metadata version"
	case Upgrade:
		return "Kafka 4"
	case Features:
		return "Raise features"
	case DynamicQuorum:
		return "Dynamic quorum"
	case Retire:
		return "Stop ZooKeeper"
	case BackFromSoftware, BackFromUpgrade:
		return "Back to the former software"
	case "drill":
		return "Drill"
	default:
		return name
	}
}
