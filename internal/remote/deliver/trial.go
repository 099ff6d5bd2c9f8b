package deliver

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/remote"
	"migrator/internal/remote/trial"
)

// TryEntrypoint starts a trial container of the node's Compose service with each of the files,
// delivered as a step would deliver it, and returns the faults. existing is true if the node
// already has the first file. An error means that the result is unknown.
func TryEntrypoint(ctx context.Context, host remote.Node, n config.Node, clusterID string, existing bool, files [][]byte) ([]string, error) {
	t := trials{host: host, node: n, clusterID: clusterID}
	err := t.run(ctx, changes(clusterID, existing, files))
	if errors.As(err, new(rejectedError)) {
		// This would never become known, and an operator can override only a known fault.
		return append(t.faults, err.Error()+", so the remaining modes were not tried"), nil
	}
	return t.faults, err
}

// trials are the trial containers of one node.
type trials struct {
	host      remote.Node
	node      config.Node
	clusterID string
	programs  []string      // the paths that trial.FakeJava replaces
	absent    []string      // see trialContainer
	secrets   trial.Secrets // in files
	faults    []string
}

func (t *trials) run(ctx context.Context, changes []Change) error {
	removeLeftovers(ctx, t.host)
	for _, change := range changes {
		c, err := t.container(ctx, change)
		if err == nil && t.programs == nil {
			err = t.inspect(ctx, &c)
		}
		if err != nil {
			return err
		}
		for _, one := range caseOf(change).WithEmptyVolume() {
			fault, err := t.try(ctx, c, one)
			if err != nil {
				return err
			}
			if fault != "" {
				t.faults = append(t.faults, one.String()+", "+fault)
			}
		}
	}
	return nil
}

// inspect finds the programs to replace, the mounts that do not exist yet, and the secrets in files.
func (t *trials) inspect(ctx context.Context, c *trialContainer) (err error) {
	for {
		t.programs, err = c.programs(ctx)
		if err == nil {
			t.secrets = c.secretFiles(ctx)
			return nil
		}
		source, ok := c.absentSource(err)
		if !ok {
			return err
		}
		t.absent = append(t.absent, source)
		c.absent = t.absent
	}
}

// container is the service as it would be after the change.
func (t *trials) container(ctx context.Context, change Change) (trialContainer, error) {
	o, err := planOverride(ctx, t.host, t.node.Deliver, change)
	c := trialContainer{host: t.host, name: t.node.Deliver.Service, hostDirs: t.node.LogDirs, project: o.project, service: o.service,
		projectDir: path.Dir(t.node.Deliver.Compose[0]), absent: t.absent}
	if err == nil {
		c.logDirs, err = configgen.LogDirs(change.After)
	}
	return c, err
}

func caseOf(change Change) trial.Case {
	planned, _ := configgen.Values(change.After) // planOverride has parsed both
	delta, _ := configgen.DeltaOf(change.Before, change.After)
	c := trial.Case{Planned: planned, Changed: delta.Keys()}
	c.Harmless = func(key string) bool {
		// A controller has no generated file to copy, so the image's defaults are not planned. A
		// broker's copy may omit secrets.
		return !configgen.ModeKey(key) && (c.Controller() || configgen.Secret(key))
	}
	return c
}

func (t *trials) try(ctx context.Context, c trialContainer, one trial.Case) (fault string, err error) {
	files := map[string]string{}
	for _, program := range t.programs {
		files[program] = trial.FakeJava
	}
	if !one.Empty {
		meta := fmt.Sprintf("version=0\nbroker.id=%d\ncluster.id=%s\n", t.node.ID, t.clusterID)
		if one.Controller() {
			meta = fmt.Sprintf("version=1\nnode.id=%d\ncluster.id=%s\n", t.node.ID, t.clusterID)
		}
		for _, dir := range c.logDirs {
			files[path.Join(dir, "meta.properties")] = meta
		}
	}
	res, archive, err := c.run(ctx, files)
	if err != nil {
		return "", err
	}
	secrets := t.secrets.With(c.service.variables()).With(one.Planned)
	if res.Exit != 0 {
		return "the container " + secrets.Exit(res.Exit, res.Stdout+"\n"+res.Stderr), nil
	}
	results, err := unpack(archive)
	if err != nil {
		return "", fmt.Errorf("read the results of a trial container: %w", err)
	}
	return one.Fault(t.clusterID, string(results[trial.ClusterIDResult]), results[trial.FileResult], secrets), nil
}

// unpack returns the files of a tar archive by their base names.
func unpack(archive string) (map[string][]byte, error) {
	out := map[string][]byte{}
	for r := tar.NewReader(strings.NewReader(archive)); ; {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return out, nil
		}
		if err == nil {
			out[path.Base(header.Name)], err = io.ReadAll(r)
		}
		if err != nil {
			return nil, err
		}
	}
}
