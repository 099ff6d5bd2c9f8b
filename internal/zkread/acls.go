package zkread

import (
	"context"

	"migrator/internal/zkread/zkwire"
)

// ACLs returns the ACL of each of the znodes that exists.
func (r *Reader) ACLs(ctx context.Context, paths []string) (map[string][]ACL, error) {
	out := map[string][]ACL{}
	err := r.bulk(ctx, zkwire.Access, paths, func(path string, got zkwire.Result) *NodeError {
		out[path] = got.ACL
		return nil
	})
	return out, err
}
