package web

// FaultPanel is the demo's panel for one simulated cluster.
type FaultPanel struct {
	Faults   []Fault
	Repair   string   // the ID that undoes all faults
	Injected []string // since the last repair
}

// Fault is one button of the panel.
type Fault struct{ ID, Label string }
