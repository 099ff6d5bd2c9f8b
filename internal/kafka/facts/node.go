package facts

// Present is what a machine says of a version that it is going to get.
type Present struct {
	Asked   bool   // false: nothing tells
	Missing string // the question that failed; empty: none did
}

// Cause is the reason that Kafka's server log gives for a controller that does not start or follow.
type Cause struct {
	Kind    string `json:"kind"`
	Summary string `json:"summary"`
	Remedy  string `json:"remedy"`
	// Quote is the recognized part of the line. It never includes free text, which could hold a secret.
	Quote  string `json:"quote"`
	Time   string `json:"time,omitempty"` // as logged, in the node's time zone
	Source string `json:"source"`         // the file or command
}
