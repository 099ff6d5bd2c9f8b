package client

import (
	"context"

	"migrator/internal/engine/status"
)

// Applications lists the watched consumer groups and topics.
func (c *Client) Applications(ctx context.Context, name string) ([]status.WatchedApplication, error) {
	var out struct {
		Applications []status.WatchedApplication `json:"applications"`
	}
	err := c.get(ctx, one(name)+"/applications", &out)
	return out.Applications, err
}
