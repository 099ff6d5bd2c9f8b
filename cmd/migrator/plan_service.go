package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// serviceTimeout is short, because plan must also work while the service is down.
const serviceTimeout = 3 * time.Second

// preferOffered returns the service's plan in place of the one that was built from the cluster.
// It keeps a different version of the same plan, which may preview a change to migrations.yaml.
func preferOffered(cmd *cobra.Command, s status.Status, built *status.Plan) *status.Plan {
	note := func(format string, args ...any) { fmt.Fprintf(cmd.ErrOrStderr(), format+"\n", args...) }
	switch {
	case s.ClusterID == nil:
		if built.Phase == cluster.DualWrite {
			note("Only the service knows whether the soak and the drills have passed. --phase finalize shows the plan that follows them.")
		}
	case s.Plan == nil:
		note("The service offers no plan now. %s", s.Story.Headline)
	case s.Plan.Running:
		note("The service is running the plan %s. This is what a new plan would contain now.", s.Plan.Name)
	case s.Plan.Name == built.Name && s.Plan.Digest != built.Digest:
		note("The service offers this plan with the digest %.12s, because its journal, its configuration or its release of migrator differs.", s.Plan.Digest)
	default:
		return s.Plan
	}
	return built
}

// serviceOf returns an empty status unless a service responds that manages this cluster.
func serviceOf(cmd *cobra.Command, name, clusterID string) status.Status {
	c, err := newClient(cmd)
	if err != nil {
		return status.Status{}
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), serviceTimeout)
	defer cancel()
	s, err := c.Status(ctx, name)
	if err != nil || s.ClusterID == nil || *s.ClusterID != clusterID {
		return status.Status{}
	}
	return s
}

// withoutService is what a summary can know from migrations.yaml alone.
func withoutService(m config.Migration) status.Status {
	s := status.Status{Name: m.Name}
	for _, n := range m.Nodes {
		s.Nodes = append(s.Nodes, status.Node{ID: n.ID, Role: n.Role})
	}
	return s
}
