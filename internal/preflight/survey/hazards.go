package survey

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
	"migrator/internal/remote/noderead"
)

// readHazards runs the checks that are repeated before each stop of the node.
func (l looker) readHazards(ctx context.Context, s findings.Survey, out *findings.Machine) {
	// Other findings report a missing unit or properties file.
	if managed, _ := out.Managed.Get(); managed.Unit == nil || managed.Unit.Load == "loaded" {
		out.Dependencies = fact(ctx, "systemd on "+l.node.Name(), func(ctx context.Context) (findings.Dependencies, error) { return l.dependencies(ctx, s.Migration) })
	}
	out.Unwritable = fact(ctx, "a trial write on "+l.node.Name(), l.unwritable)
	if file, _ := s.Snapshot.Files[l.node.ID].Get(); file.Exists {
		out.StartupHazards = fact(ctx, "the files of "+l.node.Name(), func(ctx context.Context) (map[string]findings.Hazard, error) {
			return l.startupHazards(ctx, slices.Sorted(maps.Keys(out.Folders)))
		})
		if pod := remote.KubeOf(l.machine); pod != nil {
			out.Admission = fact(ctx, "a dry run of the pod of "+l.node.Name(), func(ctx context.Context) (bool, error) { return true, pod.CheckSuccessor(ctx) })
		}
	}
}

func (l looker) unwritable(ctx context.Context) (why string, err error) {
	switch err := deliver.TryWrites(ctx, l.machine, l.node); {
	case err == nil, errors.Is(err, fs.ErrNotExist) && !l.hasConfigDirectory(ctx): // other findings report that
		return "", nil
	case nodectl.IsTransient(err):
		return "", err
	default:
		return sanitize.Cause(err.Error()), nil
	}
}

func (l looker) hasConfigDirectory(ctx context.Context) bool {
	info, err := l.machine.Stat(ctx, path.Dir(l.node.Properties))
	return info.Exists || err != nil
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
