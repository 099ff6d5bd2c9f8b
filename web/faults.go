package web

// FaultPanel is the demo's panel for one simulated cluster.
type FaultPanel struct {
	Faults   []Fault
	Repair   string   // the ID that undoes all faults
	Injected []string // since the last repair
}

// Fault is one button of the panel.
type Fault struct{ ID, Label string }

// Tour names the clusters on which the demo suggests something. It is empty for a demo
// that lacks one of them.
type Tour struct {
	Rolling, Offering, Soaking, Finished string
	Outage                               string // the fault to inject into Rolling
}
