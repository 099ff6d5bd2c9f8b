package zkread

import (
	"context"
	"strconv"
)

// ProducerIDBlock returns the first and last ID of the newest block. The last is -1 if no
// block was allocated yet.
func (r *Reader) ProducerIDBlock(ctx context.Context) (first, last int64, err error) {
	const path = "/latest_producer_id_block"
	n, err := r.fresh(ctx, path)
	if err != nil || len(n.data) == 0 {
		return 0, -1, err
	}
	var block struct {
		Start string `json:"block_start"`
		End   string `json:"block_end"`
	}
	if fault := decode(path, n.data, &block); fault != nil {
		return 0, 0, fault
	}
	if first, err = strconv.ParseInt(block.Start, 10, 64); err != nil {
		return 0, 0, missing(path, "block_start")
	}
	if last, err = strconv.ParseInt(block.End, 10, 64); err != nil {
		return 0, 0, missing(path, "block_end")
	}
	return first, last, nil
}

// Token is a delegation token. Its times are milliseconds since 1970.
type Token struct {
	ID        string `json:"tokenId"`
	Expiry    int64  `json:"expiryTimestamp"`
	MaxExpiry int64  `json:"maxTimestamp"`
}

// Tokens reads all delegation tokens. Its errors may contain token IDs: do not show them.
func (r *Reader) Tokens(ctx context.Context) ([]Token, error) {
	const root = "/delegation_token/tokens"
	ids, _, err := r.children(ctx, root)
	if err != nil {
		return nil, err
	}
	var out []Token
	err = r.scan(ctx, below(root, ids), func(path string, n node) *NodeError {
		var token Token
		fault := decode(path, n.data, &token)
		out = append(out, token)
		return fault
	})
	return out, err
}
