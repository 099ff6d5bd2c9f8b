package client

import (
	"context"
	"strconv"
	"time"

	"migrator/internal/engine/status/waves"
	"migrator/internal/preflight/readiness"
)

const fleetPath = "/api/v1/fleet"

// FleetCommand is the body of a command for many clusters.
type FleetCommand struct {
	Wave  int              `json:"wave,omitempty"`
	Plans []waves.Approval `json:"plans,omitempty"`
	At    time.Time        `json:"at,omitzero"`
	Actor string           `json:"actor"`
}

// Fleet returns the waves and the calendar.
func (c *Client) Fleet(ctx context.Context) (out waves.Fleet, err error) {
	err = c.get(ctx, fleetPath, &out)
	return out, err
}

// Review returns the plans of a wave, or of all clusters for wave 0.
func (c *Client) Review(ctx context.Context, wave int) (out waves.Review, err error) {
	err = c.get(ctx, fleetPath+"/plans?wave="+strconv.Itoa(wave), &out)
	return out, err
}

// Readiness returns the report from the service's latest polls.
func (c *Client) Readiness(ctx context.Context) (out readiness.Report, err error) {
	err = c.get(ctx, fleetPath+"/readiness", &out)
	return out, err
}

// CommandFleet sends advance, pause, resume or withdraw. A rejection by a cluster is a result, not an error.
func (c *Client) CommandFleet(ctx context.Context, verb string, command FleetCommand) (out waves.Results, err error) {
	answer, err := c.post(ctx, fleetPath+"/"+verb, command)
	if err != nil {
		return out, err
	}
	err = c.decode(answer, &out)
	return out, err
}
