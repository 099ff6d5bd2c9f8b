package limit

const kib, mib = 1 << 10, 1 << 20

// The limits. A test compares them with the manual.
var (
	ConfigFile       = define(mib, "", "a configuration file")
	ConfigDirectory  = define(8*mib, "", "a configuration directory")
	Depth            = define(64, "levels", "nesting")
	KeyPath          = define(kib, "", "a key with its parent keys")
	Entries          = define(10_000, "entries", "a YAML list or mapping")
	Tokens           = define(200_000, "tokens", "a YAML file")
	Markers          = define(10_000, "occurrences", "anchors, tags and empty values in a YAML file")
	Expanded         = define(1<<19, "values", "expanded YAML aliases")
	KeyErrors        = define(200, "errors", "unknown or malformed keys")
	Errors           = define(5000, "errors", "one validation")
	Clusters         = define(1000, "clusters", "one configuration")
	Nodes            = define(20_000, "nodes", "one configuration file")
	Includes         = define(1000, "files", "the includes of krb5.conf")
	Secret           = define(64*kib, "", "a secret")
	KnownSecrets     = define(64*mib, "", "the secrets that are redacted by value")
	KeyFile          = define(4*mib, "", "a key or certificate file")
	Iterations       = define(10_000_000, "iterations", "the key derivation of a keystore or key")
	SSHFile          = define(64*mib, "", "an SSH file")
	EvidenceFile     = define(256*mib, "", "a file of an evidence pack")
	EvidenceFiles    = define(10_000, "files", "an evidence pack")
	EvidenceStream   = define(4096*mib, "", "a downloaded evidence pack")
	Answer           = define(4*kib, "", "the answer to a prompt")
	Response         = define(256*mib, "", "a response of the service")
	Event            = define(64*mib, "", "an event of the service")
	ProviderResponse = define(mib, "", "a response of an identity provider")
	Kubernetes       = define(64*mib, "", "a response of Kubernetes")
)

var all []Limit

func define(size int64, unit, of string) Limit {
	all = append(all, Limit{size, unit, of})
	return all[len(all)-1]
}
