package kafkaread

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/kraftlog"
)

// ACLsAt returns the ACLs that one broker enforces. Kafka's own authorizers answer from memory.
func (b *Brokers) ACLsAt(ctx context.Context, address string) (map[string]bool, error) {
	n := b.node(address)
	req := kmsg.NewPtrDescribeACLsRequest()
	req.ResourceType, req.ResourcePatternType = kmsg.ACLResourceTypeAny, kmsg.ACLResourcePatternTypeAny
	req.Operation, req.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	resp, err := ask[*kmsg.DescribeACLsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("DescribeAcls at %s: %w", n.addr, err)
	}
	all := map[string]bool{}
	for _, r := range resp.Resources {
		prefixed := r.ResourcePatternType == kmsg.ACLResourcePatternTypePrefixed
		for _, a := range r.ACLs {
			all[kraftlog.ACLText(int8(r.ResourceType), r.ResourceName, prefixed, a.Principal, a.Host, int8(a.Operation), int8(a.PermissionType))] = true
		}
	}
	return all, nil
}
