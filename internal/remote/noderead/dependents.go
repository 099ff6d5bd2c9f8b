package noderead

import (
	"context"
	"fmt"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/remote"
)

// stopPropagation names the properties with the units to which systemd passes on a stop.
var stopPropagation = []string{"RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo"}

// StoppedWith returns the running services that systemd stops together with the manager's unit,
// directly or through other units.
func StoppedWith(ctx context.Context, host remote.Node, m config.Manager) (services []string, err error) {
	m, _ = m.Bare() // sudo may allow only the stop, and a query needs no privileges
	units := []string{m.Unit}
	for i := 0; i < len(units); i++ {
		res, err := host.Run(ctx, m.Command("show", "--property=Id,ActiveState,"+strings.Join(stopPropagation, ","), "--", units[i]))
		if err != nil {
			return nil, err
		}
		properties := map[string]string{}
		for line := range strings.Lines(res.Stdout) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			properties[key] = value
		}
		state := properties["ActiveState"]
		if res.Exit != 0 || res.Truncated || state == "" {
			return nil, fmt.Errorf("systemctl show did not describe %s: %s", sanitize.Line(units[i]), sanitize.Line(res.Stderr))
		}
		if i == 0 {
			units[0] = properties["Id"] // a cycle returns to its full name
		} else if strings.HasSuffix(units[i], ".service") && state != "inactive" && state != "failed" {
			services = append(services, sanitize.Line(units[i]))
		}
		for _, key := range stopPropagation {
			units = append(units, lists.Without(strings.Fields(properties[key]), units)...)
		}
	}
	return services, nil
}
