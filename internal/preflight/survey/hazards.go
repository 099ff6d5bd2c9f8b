package survey

import (
	"context"
	"maps"
	"slices"

	"migrator/internal/config"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// readHazards runs the checks that are repeated before each stop of the node.
func (l looker) readHazards(ctx context.Context, s findings.Survey, out *findings.Machine) {
	// Other findings report a missing unit or properties file.
	if managed, _ := out.Managed.Get(); managed.Unit == nil || managed.Unit.Load == "loaded" {
		out.Dependencies = fact(ctx, "systemd on "+l.node.Name(), func(ctx context.Context) (findings.Dependencies, error) { return l.dependencies(ctx, s.Migration) })
	}
	if file, _ := s.Snapshot.Files[l.node.ID].Get(); file.Exists {
		out.StartupHazards = fact(ctx, "the files of "+l.node.Name(), func(ctx context.Context) (map[string]findings.Hazard, error) {
			return l.startupHazards(ctx, slices.Sorted(maps.Keys(out.Folders)))
		})
		if pod := remote.KubeOf(l.machine); pod != nil {
			out.Admission = fact(ctx, "a dry run of the pod of "+l.node.Name(), func(ctx context.Context) (bool, error) { return true, pod.CheckSuccessor(ctx) })
		}
	}
}

func (l looker) dependencies(ctx context.Context, m config.Migration) (out findings.Dependencies, err error) {
	d, err := noderead.ReadDependencies(ctx, l.machine, m, l.node, l.node.Commands.Stop)
	for _, h := range slices.Concat(d.OnStop, d.OnStart) {
		out.OnRestart = append(out.OnRestart, findings.Hazard(h))
	}
	for _, h := range d.Latent {
		out.Latent = append(out.Latent, findings.Hazard(h))
	}
	return out, err
}

func (l looker) startupHazards(ctx context.Context, logDirs []string) (map[string]findings.Hazard, error) {
	hazards, err := noderead.StartupHazards(ctx, l.machine, l.node, logDirs)
	out := map[string]findings.Hazard{}
	for file, h := range hazards {
		out[file] = findings.Hazard(h)
	}
	return out, err
}
