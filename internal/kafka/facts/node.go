package facts

// Present is the result of checking that a target Kafka version is available on a host.
type Present struct {
	Asked   bool   // false if there is no check to run
	Missing string // the check that failed; empty if none did
}

// Cause is the reason that Kafka's server log gives for a controller that does not start or follow.
type Cause struct {
	Kind    string `json:"kind"`
	Summary string `json:"summary"`
	Remedy  string `json:"remedy"`
	// Quote is the recognized part of the line. It never includes free text, which could contain a
	// secret.
	Quote  string `json:"quote"`
	Time   string `json:"time,omitempty"` // as logged, in the node's time zone
	Source string `json:"source"`         // the file or command
}
