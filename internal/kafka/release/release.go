// Package release is the table of Kafka releases that migrator knows, with the faults
// that affect a migration or an upgrade. It is pure.
package release

import (
	"slices"

	"migrator/internal/kafka/cluster"
)

// The releases that examples and defaults use.
const (
	Bridge = "3.9.2"
	Newest = "4.4.0"
)

// NewestLevel is the metadata.version of Newest (4.4-IV2), the highest at which the
// metadata log reader has been tested.
const NewestLevel = 33

// latest is the newest known patch of each minor release, oldest first.
var latest = []string{"2.4.1", "2.5.1", "2.6.3", "2.7.2", "2.8.2", "3.0.2", "3.1.2", "3.2.3", "3.3.2", "3.4.1", "3.5.2", "3.6.2", "3.7.2", "3.8.1",
	Bridge, "4.1.2", "4.2.2", "4.3.2", Newest}

// LatestPatch is the newest known patch of a minor release such as "3.7"; empty if there is none.
func LatestPatch(minor string) string {
	i := slices.IndexFunc(latest, func(text string) bool { return parsed(text).Release() == minor })
	if i < 0 {
		return ""
	}
	return latest[i]
}

// Known reports whether the table covers a version. It does not cover later patches, or Confluent
// builds, whose patch numbers do not identify the fixes that they contain.
func Known(version string) bool {
	v := parsed(version)
	newest := LatestPatch(v.Release())
	return newest != "" && v.Patch != cluster.UnknownPatch && v.Patch <= parsed(newest).Patch
}

// Condition is a circumstance that exposes a cluster to a fault.
type Condition int

// Conditions.
const (
	Always Condition = iota
	// OAuth is a listener that validates tokens with Kafka's own validator.
	OAuth
	// RemovedTopicConfig is a topic that sets a config which 4.0 removed.
	RemovedTopicConfig
)

// Fault is a known defect of the releases from First up to, but not including, Fixed.
type Fault struct {
	ID           string
	First, Fixed string
	When         Condition
	Security     bool // no operator can override it
	Effect       string
	Use          string // the release to install instead
}

var faults = []Fault{
	{ID: "KAFKA-19480", First: "3.9.0", Fixed: "3.9.2", Use: Bridge, Effect: "controllers hang if /migration is empty"},
	{ID: "KIP-1252", First: "3.9.0", Fixed: "3.9.2", Use: Bridge, Effect: "the config alter.config.policy.kraft.compatibility.enable is not available"},
	{ID: "CVE-2026-33557", First: "4.1.0", Fixed: "4.1.2", When: OAuth, Security: true, Use: "4.1.2", Effect: "brokers accept OAuth tokens without verifying their signature, issuer or audience"},
	{ID: "KAFKA-19851", First: "4.1.0", Fixed: "4.2.1", When: RemovedTopicConfig, Use: "4.2.2", Effect: "no config of a topic can be changed while the topic has a config that 4.0 removed"},
	{ID: "KAFKA-20322", First: "4.2.0", Fixed: "4.2.1", Use: "4.2.2", Effect: "transactions hang while brokers with this version run beside older ones"},
}

// Faults lists the whole table.
func Faults() []Fault { return slices.Clone(faults) }

// FaultsOf lists the faults of a version, whatever their conditions. It has none for a
// version that is not Known.
func FaultsOf(version string) []Fault {
	v := parsed(version)
	if !Known(version) {
		return nil
	}
	return slices.DeleteFunc(Faults(), func(f Fault) bool { return v.Compare(parsed(f.First)) < 0 || v.Compare(parsed(f.Fixed)) >= 0 })
}

// OldestJava is the lowest Java version on which a broker or controller of a release runs.
func OldestJava(version string) int {
	if parsed(version).AtLeast(4, 0) {
		return 17
	}
	return 8
}

func parsed(text string) cluster.Version {
	v, _ := cluster.ParseVersion(text) // the zero version is in no table
	return v
}
