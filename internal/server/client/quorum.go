package client

import (
	"context"

	"migrator/internal/recovery/diagnosis"
)

// Quorum has the service check a cluster's controller quorum now.
func (c *Client) Quorum(ctx context.Context, name string) (diagnosis.Result, error) {
	var out diagnosis.Result
	err := c.get(ctx, one(name)+"/quorum", &out)
	return out, err
}
