package client

import (
	"context"
	"net/url"
)

// InspectSimulated decodes what the demo knows about one of its clusters.
func (c *Client) InspectSimulated(ctx context.Context, name string, into any) error {
	return c.get(ctx, "/demo/"+url.PathEscape(name)+"/inspection", into)
}

// StartSimulated starts a crashed node of the demo.
func (c *Client) StartSimulated(ctx context.Context, name string, node int32) error {
	answer, err := c.post(ctx, "/demo/"+url.PathEscape(name)+"/start", Command{Node: &node})
	if err != nil {
		return err
	}
	return answer.Body.Close()
}
