package record

import "migrator/internal/phases/plan"

// Soaking reports whether the soak clock can run. It cannot during a drill, which has its own limits.
func (s State) Soaking() bool {
	if s.Run == nil {
		return false
	}
	begun, ended := false, false
	for _, st := range s.Run.Plan.Steps {
		switch st.Kind {
		case plan.SoakBegin:
			begun = !s.Run.Done[st.ID].IsZero() || s.Run.Open == st.ID
		case plan.SoakEnd:
			ended = !s.Run.Done[st.ID].IsZero()
		}
	}
	open, ok := s.OpenStep()
	return begun && !ended && !(ok && open.Kind == plan.DrillStep)
}
