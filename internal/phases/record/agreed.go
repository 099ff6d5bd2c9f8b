package record

import (
	"time"

	"migrator/internal/kafka/cluster"
)

// Agreed is the first of two approvals of a plan. It is for this digest alone.
type Agreed struct {
	Plan   string        `json:"plan"`
	Phase  cluster.Phase `json:"phase"`
	Revert bool          `json:"revert"`
	Digest string        `json:"digest"`
}

// Agreement is that approval with who gave it.
type Agreement struct {
	Agreed
	By   string    `json:"by"`
	From string    `json:"from"`
	At   time.Time `json:"at"`
}

// Lapsed takes the first approval back: its plan has changed since.
type Lapsed struct {
	Digest string `json:"digest"` // that was approved
	Now    string `json:"now"`    // that the plan has
}
