package kafkaadmin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/cluster"
)

// ErrLoginRejected matches the error for a wrong user or password.
var ErrLoginRejected error = kerr.SaslAuthenticationFailed

// CreateACLs adds ACLs. Kafka ignores one that exists.
func CreateACLs(ctx context.Context, c Cluster, acls []cluster.ACL) error {
	req := kmsg.NewPtrCreateACLsRequest()
	for _, a := range acls {
		resource, resourceErr := kmsg.ParseACLResourceType(a.Resource)
		operation, err := kmsg.ParseACLOperation(a.Operation)
		if err = errors.Join(resourceErr, err); err != nil {
			return err
		}
		pattern := kmsg.ACLResourcePatternTypeLiteral
		if a.Prefixed {
			pattern = kmsg.ACLResourcePatternTypePrefixed
		}
		req.Creations = append(req.Creations, kmsg.CreateACLsRequestCreation{ResourceType: resource, ResourceName: a.Name,
			ResourcePatternType: pattern, Principal: a.Principal, Host: "*", Operation: operation, PermissionType: kmsg.ACLPermissionTypeAllow})
	}
	client, err := c.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	for _, result := range resp.Results {
		if err := kerr.ErrorForCode(result.ErrorCode); err != nil {
			return err
		}
	}
	return nil
}

// CreateUser creates SCRAM credentials. It never replaces a password, which another client may use.
func CreateUser(ctx context.Context, c Cluster, mechanism, user, password string) error {
	client, err := c.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	admin, code := kadm.NewClient(client), kadm.ScramSha256
	if mechanism == kadm.ScramSha512.String() {
		code = kadm.ScramSha512
	}
	described, err := admin.DescribeUserSCRAMs(ctx, user)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(described[user].CredInfos, func(i kadm.CredInfo) bool { return i.Mechanism == code }) {
		return fmt.Errorf("%s already has a password", user)
	}
	credentials := kadm.UpsertSCRAM{User: user, Mechanism: code, Iterations: minScramIterations, Password: password}
	altered, err := admin.AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{credentials})
	return errors.Join(err, altered.Error())
}
