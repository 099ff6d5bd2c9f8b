package plan

import "time"

// Duration is the expected time of the plan, including its soak. The steps of the kinds in waits
// have no estimate, and take additional time.
func (p Plan) Duration() (total time.Duration, waits []StepKind) {
	for _, s := range p.Steps {
		switch {
		case s.Kind == SoakBegin:
		case s.Kind == SoakEnd:
			total += p.Limits.Soak
		case s.Expected == nil || s.Untimed():
			waits = append(waits, s.Kind)
		default:
			total += time.Duration(s.Share() * float64(time.Second))
		}
	}
	return total, waits
}
