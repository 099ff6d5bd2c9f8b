// Package detect finds out whether a service is managing a cluster, from its data
// directory, its API and its driver lock.
package detect

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/remote/connect"
	"migrator/internal/server/client"
)

const (
	driverLock = "/migrator/driver"
	probeLimit = 5 * time.Second
	// lockExpiry is how long the driver lock of a killed service may outlive it.
	lockExpiry = 20 * time.Second
)

// Service specifies where to look for a `migrator serve` that manages a cluster.
type Service struct {
	Cluster config.Migration
	DataDir string
	Server  string // empty: the API is not queried
	Token   config.Secret
}

// Detect describes the evidence that the service is running, or returns "".
func (s Service) Detect(ctx context.Context) string {
	if evidence := s.detectProcess(ctx); evidence != "" {
		return evidence
	}
	return s.detectDriver(ctx)
}

// DetectAfterExpiry is Detect, but gives the lock of a killed service time to expire.
func (s Service) DetectAfterExpiry(ctx context.Context) string {
	if evidence := s.detectProcess(ctx); evidence != "" {
		return evidence
	}
	var evidence string
	for range sleep.PollFor(ctx, time.Second, lockExpiry) {
		if evidence = s.detectDriver(ctx); evidence == "" {
			break
		}
	}
	return evidence
}

func (s Service) detectProcess(ctx context.Context) string {
	if s.Server != "" {
		ctx, cancel := context.WithTimeout(ctx, probeLimit)
		defer cancel()
		_, err := client.New(s.Server, s.Token).Status(ctx, s.Cluster.Name)
		switch refusal, refused := errors.AsType[*client.Refusal](err); {
		case err == nil:
			return "it responds at " + s.Server
		case refused && refusal.Code == client.UnknownName:
			return "" // it manages other clusters, and may share the data directory
		case refused:
			return "it responds at " + s.Server + " (set MIGRATOR_TOKEN if it manages only other clusters)"
		}
	}
	if s.DataDir != "" && journal.InUse(s.DataDir) {
		return "it has locked the data directory " + s.DataDir
	}
	return ""
}

// detectDriver reads the driver lock. ZooKeeper may be retired or lost, so an error is no
// evidence either way: the operator confirms that the service is stopped.
func (s Service) detectDriver(ctx context.Context) string {
	if s.Cluster.QuorumOnly {
		return ""
	}
	zk, err := connect.Reader(s.Cluster.ZooKeeper, lockExpiry)
	if err != nil {
		return ""
	}
	defer zk.Close()
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	znodes, _ := zk.Znodes(ctx, []string{driverLock})
	lock, held := znodes[driverLock]
	if !held {
		return ""
	}
	content := struct{ Owner string }{"an unknown process"}
	_ = json.Unmarshal(lock.Data, &content) // the lock counts without its owner
	return sanitize.Line(content.Owner) + " holds " + driverLock + " in ZooKeeper"
}
