package recovery

import "fmt"

// RefusalCode identifies the cause of a Refusal for scripts.
type RefusalCode string

// Refusal codes.
const (
	HasLeader       RefusalCode = "has-leader"
	MajorityIntact  RefusalCode = "majority-intact"
	LostNodeRunning RefusalCode = "lost-node-running"
	QuorumWiped     RefusalCode = "quorum-wiped"
	StaleLeader     RefusalCode = "stale-leader"
	VoterHealthy    RefusalCode = "voter-healthy"
	NotStalled      RefusalCode = "not-stalled"
	PlanChanged     RefusalCode = "plan-changed"
	ServiceRunning  RefusalCode = "service-running"
	OtherRefusal    RefusalCode = "other"
)

// Refusal is a failed safety check. Its message names the cause and the remedy.
type Refusal struct {
	Code    RefusalCode `json:"code"`
	Message string      `json:"message"`
}

func (r *Refusal) Error() string { return r.Message }

// Refuse returns a Refusal whose cause has no code of its own.
func Refuse(format string, args ...any) error { return RefuseAs(OtherRefusal, format, args...) }

// RefuseAs returns a Refusal with a code.
func RefuseAs(code RefusalCode, format string, args ...any) error {
	return &Refusal{code, fmt.Sprintf(format, args...)}
}
