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
	By    string    `json:"by"`
	From  string    `json:"from"`
	At    time.Time `json:"at"`
	Grant string    `json:"grant,omitempty"`
}

// Lapsed ends the first approval.
type Lapsed struct {
	Digest string `json:"digest"`        // the approved digest
	Now    string `json:"now"`           // the plan's current digest
	Why    string `json:"why,omitempty"` // set if the approver's access was revoked
}

// Approver is a user who gave an approval. From is empty if the name was not authenticated.
type Approver struct{ Name, From, Grant string }

// Approvers returns the first approver, if there is one, followed by the others.
func (a *Agreement) Approvers(others ...Approver) []Approver {
	if a == nil {
		return others
	}
	return append([]Approver{{a.By, a.From, a.Grant}}, others...)
}
