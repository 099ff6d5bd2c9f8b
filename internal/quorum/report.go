package quorum

import "time"

// Report is a check of a quorum, with its advice.
type Report struct {
	Name string    `json:"name,omitempty"`
	At   time.Time `json:"at"` // zero before the service's first check has finished
	Health
	ToDo []string `json:"to_do"`
}
