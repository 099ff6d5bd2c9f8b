package config

import (
	"time"

	"migrator/internal/kafka/cluster"
)

// defaults is a migration with everything that may be left out. Nodes, names
// and addresses have no default.
func defaults() Migration {
	return Migration{
		ZooKeeper:    ZooKeeper{Retire: Retire{Quiet: time.Hour}},
		Procedure:    Tuned,
		Route:        Documented,
		WatchClients: 15 * time.Minute,
		Quorum: Quorum{
			Mode:     "static",
			Listener: QuorumListener{Name: "CONTROLLER", Protocol: "PLAINTEXT", Port: 9093},
		},
		Gates: Gates{
			GoodPolls:    3,
			PollInterval: 2 * time.Second,
			StepTimeout:  10 * time.Minute,
			MaxFactAge:   15 * time.Second,

			DerivesFactAge: true, DerivesStepTimeout: true,
		},
		Soaks: []Soak{
			{Phase: cluster.Load, Duration: 0},
			{Phase: cluster.DualWrite, Duration: 72 * time.Hour},
		},
		Drill:   Drill{Phases: []cluster.Phase{cluster.DualWrite}, Kinds: []string{"clean", "crash"}, MaxUnavailable: 15 * time.Second},
		Roll:    Roll{Batch: "node", First: "node", OnExit: RestoreOnExit},
		Canary:  Canary{Topic: "__migrator_canary", Interval: 100 * time.Millisecond},
		Approve: cluster.Phases(), Approvals: 1,
	}
}
