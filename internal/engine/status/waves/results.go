package waves

// Approval approves one cluster's plan as part of a wave.
type Approval struct {
	Name    string `json:"name" required:"true"`
	Digest  string `json:"digest" required:"true" description:"the digest of this cluster's reviewed plan"`
	Confirm string `json:"confirm,omitempty" description:"the cluster's name again, required for an irreversible plan"`
}

// Outcome is the result of a fleet command for one cluster.
type Outcome string

// The outcomes.
const (
	Started   Outcome = "started"
	Scheduled Outcome = "scheduled"
	Pending   Outcome = "approval-pending" // it needs a second approver
	Paused    Outcome = "paused"
	Resumed   Outcome = "resumed"
	Withdrawn Outcome = "withdrawn"
	Rejected  Outcome = "rejected"
	Unknown   Outcome = "unknown" // the command may still take effect
)

// Result is one cluster's answer to a fleet command.
type Result struct {
	Name    string  `json:"name"`
	Outcome Outcome `json:"outcome" enum:"started,scheduled,approval-pending,paused,resumed,withdrawn,rejected,unknown"`
	Code    string  `json:"code,omitempty"` // of a failure, as in a problem document
	Detail  string  `json:"detail"`
}

// Failed reports that the command is not known to have been accepted.
func (r Result) Failed() bool { return r.Outcome == Rejected || r.Outcome == Unknown }

// Results answer a fleet command. Each cluster accepts or rejects it independently.
type Results struct {
	Failed   int      `json:"failed"`
	Clusters []Result `json:"clusters"` // failures first
}

// Collect orders and counts the results.
func Collect(results []Result) Results {
	failed, accepted := []Result{}, []Result{}
	for _, r := range results {
		if r.Failed() {
			failed = append(failed, r)
		} else {
			accepted = append(accepted, r)
		}
	}
	return Results{Failed: len(failed), Clusters: append(failed, accepted...)}
}
