package nodectl

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// StopPurpose selects the dependencies that matter for a stop. ForOutage, ForStop, ForRestart and
// ForRemoval are its values.
type StopPurpose func(noderead.Dependencies) []noderead.Hazard

func ForOutage(d noderead.Dependencies) []noderead.Hazard  { return d.Servers }
func ForStop(d noderead.Dependencies) []noderead.Hazard    { return d.OnStop }
func ForRestart(d noderead.Dependencies) []noderead.Hazard { return slices.Concat(d.OnStop, d.OnStart) }
func ForRemoval(d noderead.Dependencies) []noderead.Hazard {
	return slices.Concat(d.OnStop, d.OnRemoval)
}

// RequireIndependent refuses a stop or kill command that would do harm through systemd's
// dependencies. It is not part of SendStop, because its queries would count as a drill's downtime.
func RequireIndependent(ctx context.Context, m config.Migration, host remote.Node, n config.Node, stop []string,
	purpose StopPurpose) error {
	if n.Access.IsManual() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, diskReadLimit)
	defer cancel()
	dependencies, err := noderead.ReadDependencies(ctx, host, m, n, stop)
	if err != nil {
		return fmt.Errorf("%w: the systemd dependencies on %s are unknown: %w", ErrNotBegun, n.Host, err)
	}
	hazards := purpose(dependencies)
	if len(hazards) == 0 {
		return nil
	}
	return fmt.Errorf("%w: on %s, %s. %s", ErrNotBegun, n.Host, hazards[0].Seen, strings.TrimSuffix(hazards[0].Fix, "."))
}
