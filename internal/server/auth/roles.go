package auth

import (
	"fmt"

	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
)

// Permissions describes what a user may do. Each field is empty if the user has the permission, and
// otherwise the reason for the denial.
//
// The engine checks the role of an approval again when it starts the plan, because the
// plan on offer can change after the request was admitted.
type Permissions struct {
	Command    string // give any command, or read a file that may contain secrets
	Approve    string // approve the plan on offer
	Revert     string // approve a revert
	Restricted string // give another command that needs an approver
}

// Authorize applies the role rules. An empty role has every permission. s is the
// migration's status, or nil if the request is not about a plan.
func Authorize(name string, role config.Role, s *status.Status) Permissions {
	if role == config.Viewer {
		denied := fmt.Sprintf("%s has the read-only role viewer. Commands require the role operator or approver.", name)
		return Permissions{Command: denied, Approve: denied, Revert: denied, Restricted: denied}
	}
	var p Permissions
	if role == config.Operator && s != nil && s.Command(commands.Approve, "").Approver {
		p.Approve = fmt.Sprintf("%s has the role operator. Finalizing requires the role approver.", name)
	}
	switch approvedOnce := name != "" && s != nil && s.Approvals.By(name); {
	case approvedOnce && s.Approvals.Revert:
		p.Revert = s.Approvals.Text() + "."
	case approvedOnce:
		p.Approve = s.Approvals.Text() + "."
	}
	if role == config.Operator {
		p.Revert = fmt.Sprintf("%s has the role operator. Reverting requires the role approver.", name)
		p.Restricted = fmt.Sprintf("%s has the role operator. Ending a plan or a first approval requires the role approver.", name)
	}
	return p
}
