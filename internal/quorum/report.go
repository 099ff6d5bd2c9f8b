package quorum

import "time"

// Report is the service's latest check of a cluster that has no migration.
type Report struct {
	Name   string
	At     time.Time // zero before the first check has finished
	Health Health
	ToDo   []string
}
