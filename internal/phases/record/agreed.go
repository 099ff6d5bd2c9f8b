package record

import (
	"time"

	"migrator/internal/kafka/cluster"
)

// Agreed is the first of two approvals of a plan. It applies only to this digest.
type Agreed struct {
	Plan   string        `json:"plan"`
	Phase  cluster.Phase `json:"phase"`
	Revert bool          `json:"revert"`
	Digest string        `json:"digest"`
}

// Agreement is a first approval with its approver, origin and time.
type Agreement struct {
	Agreed
	By   string    `json:"by"`
	From string    `json:"from"`
	At   time.Time `json:"at"`
}

// Lapsed withdraws the first approval because the plan has changed.
type Lapsed struct {
	Digest string `json:"digest"` // the approved digest
	Now    string `json:"now"`    // the plan's current digest
}
