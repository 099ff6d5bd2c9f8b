package recovery

import (
	"slices"
	"time"
)

// Seen is the last state of a working quorum that `quorum watch` recorded.
type Seen struct {
	Epoch         int32     `json:"epoch"`
	HighWatermark int64     `json:"high_watermark"`
	Voters        []int32   `json:"voters"`
	At            time.Time `json:"at"`
	// Addresses lists the controllers, to distinguish two clusters with the same name.
	Addresses []string `json:"addresses,omitempty"`
	// BeforeCut is the last observation of a history that the quorum has since lost.
	BeforeCut *Seen `json:"before_cut,omitempty"`
}

// After returns s with any evidence of lost history carried over from earlier, which may be nil. A
// wiped quorum soon passes its old high watermark, so BeforeCut is retained until a recovery.
func (s Seen) After(earlier *Seen) Seen {
	switch {
	case earlier == nil || recoveredSince(earlier.Epoch, s.Epoch):
	case !slices.ContainsFunc(earlier.Addresses, func(a string) bool { return slices.Contains(s.Addresses, a) }):
	case earlier.BeforeCut != nil:
		s.BeforeCut = earlier.BeforeCut
	case s.HighWatermark < earlier.HighWatermark || s.Epoch < earlier.Epoch:
		s.BeforeCut = earlier
	}
	return s
}
