package facts

import "time"

// ZKSize is how much metadata ZooKeeper holds, and how long one request takes.
type ZKSize struct {
	Topics int
	// Users are the entities with quotas or credentials: users, client IDs, their pairs, and IP addresses.
	Users        int
	ACLResources int
	// Read and Write are round trips from migrator's host.
	Read, Write time.Duration
}
