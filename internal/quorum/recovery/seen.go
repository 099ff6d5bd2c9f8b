package recovery

import (
	"slices"
	"time"
)

// Seen is what `quorum watch` last knew of a quorum that worked.
type Seen struct {
	Epoch         int32     `json:"epoch"`
	HighWatermark int64     `json:"high_watermark"`
	Voters        []int32   `json:"voters"`
	At            time.Time `json:"at"`
	// Addresses of its controllers tell two clusters of one name apart.
	Addresses []string `json:"addresses,omitempty"`
	// BeforeCut is the last look at a history that the quorum has dropped since.
	BeforeCut *Seen `json:"before_cut,omitempty"`
}

// After is a look together with what must be kept of an earlier one, if there was any.
// A wiped quorum soon passes its old high watermark again, so a cut stays until a recovery.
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
