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

// AddVoter promotes an observer to a voter of a dynamic quorum (KIP-853). The first address of
// leader must be the leader's controller listener. Adding an existing voter is not an error.
func AddVoter(ctx context.Context, leader Cluster, clusterID string, v kraftlog.Voter) error {
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.ClusterID, req.VoterID, req.VoterDirectoryID, req.TimeoutMillis = &clusterID, v.ID, v.Directory, 10_000
	for _, e := range v.Endpoints {
		req.Listeners = append(req.Listeners, kmsg.AddRaftVoterRequestListener{Name: e.Name, Host: e.Host, Port: e.Port})
	}
	return sendToLeader(leader, func(b *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, b)
		if err != nil {
			return err
		}
		return voterErr(resp.ErrorCode, resp.ErrorMessage, kerr.DuplicateVoter)
	})
}

// RemoveVoter removes a voter from a dynamic quorum. Removing an absent voter is not an error.
func RemoveVoter(ctx context.Context, leader Cluster, clusterID string, v kraftlog.Voter) error {
	req := kmsg.NewPtrRemoveRaftVoterRequest()
	req.ClusterID, req.VoterID, req.VoterDirectoryID = &clusterID, v.ID, v.Directory
	return sendToLeader(leader, func(b *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, b)
		if err != nil {
			return err
		}
		return voterErr(resp.ErrorCode, resp.ErrorMessage, kerr.VoterNotFound)
	})
}

func sendToLeader(leader Cluster, send func(*kgo.Broker) error) error {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.ApiVersions.Int16(), 4) // the highest version that 3.9 supports
	versions.SetMaxKeyVersion(kmsg.Metadata.Int16(), -1)   // a controller closes the connection on a Metadata request
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(leader.Bootstrap...), kgo.MaxVersions(versions), kgo.ClientID("migrator")}, leader.Login...)...)
	if err != nil {
		return err
	}
	defer client.Close()
	return send(client.SeedBrokers()[0])
}

func voterErr(code int16, message *string, ignored *kerr.Error) error {
	switch {
	case code == 0 || code == ignored.Code:
		return nil
	case message != nil:
		return errors.New(sanitize.Line(*message))
	}
	return kerr.ErrorForCode(code)
}
