package status

import "migrator/internal/base/sanitize"

// ZooKeeperServer is a member of the ensemble.
type ZooKeeperServer struct {
	Address string `json:"address"`
	Serving *bool  `json:"serving"` // null: it does not say
	Mode    string `json:"mode"`    // such as leader or follower; empty if it does not say
}

func zooKeeperOf(in Input) []ZooKeeperServer {
	members, ok := in.Snapshot.Ensemble.Get()
	if !ok || !zooKeeperRequired(&in) {
		return nil
	}
	var out []ZooKeeperServer
	for _, m := range members {
		server := ZooKeeperServer{Address: m.Address, Serving: m.Serving, Mode: sanitize.Line(m.Mode)}
		if m.Down {
			server.Serving = new(false)
		}
		out = append(out, server)
	}
	return out
}
