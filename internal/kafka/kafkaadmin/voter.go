package kafkaadmin

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/kraftlog"
)

// AddVoter makes an observer a voter of a dynamic quorum (KIP-853). The first address of
// leader is the leader's controller listener. One that votes already is no error.
func AddVoter(ctx context.Context, leader Cluster, clusterID string, v kraftlog.Voter) error {
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.ClusterID, req.VoterID, req.VoterDirectoryID, req.TimeoutMillis = &clusterID, v.ID, v.Directory, 10_000
	for _, e := range v.Endpoints {
		req.Listeners = append(req.Listeners, kmsg.AddRaftVoterRequestListener{Name: e.Name, Host: e.Host, Port: e.Port})
	}
	return atLeader(leader, func(b *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, b)
		if err != nil {
			return err
		}
		return voterErr(resp.ErrorCode, resp.ErrorMessage, kerr.DuplicateVoter)
	})
}

// RemoveVoter takes a voter out of a dynamic quorum. One that is out already is no error.
func RemoveVoter(ctx context.Context, leader Cluster, clusterID string, v kraftlog.Voter) error {
	req := kmsg.NewPtrRemoveRaftVoterRequest()
	req.ClusterID, req.VoterID, req.VoterDirectoryID = &clusterID, v.ID, v.Directory
	return atLeader(leader, func(b *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, b)
		if err != nil {
			return err
		}
		return voterErr(resp.ErrorCode, resp.ErrorMessage, kerr.VoterNotFound)
	})
}

func atLeader(leader Cluster, ask func(*kgo.Broker) error) error {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.ApiVersions.Int16(), 4) // 3.9 knows no later one
	versions.SetMaxKeyVersion(kmsg.Metadata.Int16(), -1)   // a controller closes the connection on it
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(leader.Bootstrap...), kgo.MaxVersions(versions), kgo.ClientID("migrator")}, leader.Login...)...)
	if err != nil {
		return err
	}
	defer client.Close()
	return ask(client.SeedBrokers()[0])
}

func voterErr(code int16, message *string, already *kerr.Error) error {
	switch {
	case code == 0 || code == already.Code:
		return nil
	case message != nil:
		return errors.New(sanitize.Line(*message))
	}
	return kerr.ErrorForCode(code)
}
