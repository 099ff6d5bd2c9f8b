package execute

import (
	"context"
	"slices"

	"github.com/go-zookeeper/zk"
)

const tokenChangesPath = "/delegation_token/token_changes"

// NotifyTokens makes the ZooKeeper-mode brokers read these delegation tokens again. The IDs are
// secrets, and are part of no path and no error. The notifications get their parent's ACL.
func (e *Executor) NotifyTokens(ctx context.Context, ids []string) error {
	z, err := e.deps.ZNodes()
	if err != nil {
		return err
	}
	acl, err := call(ctx, func() ([]zk.ACL, error) {
		acl, _, err := z.conn.GetACL(z.full(tokenChangesPath))
		return acl, err
	})
	if err != nil {
		return z.failed("read the ACL of "+tokenChangesPath, err)
	}
	for chunk := range slices.Chunk(ids, mostWrites) {
		var creations []any
		for _, id := range chunk {
			path := z.full(tokenChangesPath + "/token_change_")
			creations = append(creations, &zk.CreateRequest{Path: path, Data: []byte(id), Acl: acl, Flags: zk.FlagSequence})
		}
		if _, err := call(ctx, func() ([]zk.MultiResponse, error) { return z.conn.Multi(creations...) }); err != nil {
			return z.failed("create a znode below "+tokenChangesPath, err)
		}
	}
	return nil
}
