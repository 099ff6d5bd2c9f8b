package kafkaread

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ScramMechanisms asks one broker for the mechanisms of these users' credentials.
// A KRaft-mode broker answers from its own metadata image. An unknown user has an empty list.
func (b *Brokers) ScramMechanisms(ctx context.Context, host string, port int, users []string) (map[string][]string, error) {
	n := b.nodeAt(host, port)
	req := kmsg.NewPtrDescribeUserSCRAMCredentialsRequest()
	for _, name := range users {
		req.Users = append(req.Users, kmsg.DescribeUserSCRAMCredentialsRequestUser{Name: name})
	}
	resp, err := ask[*kmsg.DescribeUserSCRAMCredentialsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	err = codeErr(resp.ErrorCode)
	out := make(map[string][]string, len(users))
	for _, r := range resp.Results {
		if r.ErrorCode != kerr.ResourceNotFound.Code {
			err = errors.Join(err, codeErr(r.ErrorCode))
		}
		out[r.User] = nil
		for _, c := range r.CredentialInfos {
			out[r.User] = append(out[r.User], kadm.ScramMechanism(c.Mechanism).String())
		}
	}
	if err != nil {
		return nil, fmt.Errorf("DescribeUserScramCredentials at %s: %w", n.addr, err)
	}
	return out, nil
}
