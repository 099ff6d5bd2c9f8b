package facts

import "time"

// OldClients summarizes the requests in the brokers' request logs that Kafka 4.x rejects.
type OldClients struct {
	Clients []OldClient
	// Watched is how long each broker's request log has been read without a gap.
	Watched map[int32]time.Duration
	// Blind contains the reason that a broker's request log shows nothing.
	Blind map[int32]string
}

// OldClient is one client ID and principal. All of its text is untrusted.
type OldClient struct {
	ID, Principal string
	Software      string   // name and version; empty if the client does not report them
	Addresses     []string // without ports; at most a few
	Requests      []string // such as "OFFSET_COMMIT v1"
	Last          time.Time
}
