package deliver

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/slashpath"
	"migrator/internal/remote"
	"migrator/internal/remote/trial"
)

const (
	trialLabel = "migrator.trial" // its value is the time of creation
	// entrypointLimit ends an entrypoint that waits for the network.
	entrypointLimit = 45 * time.Second
	leftoverAge     = 10 * time.Minute
)

// trialContainer is a copy of a service that cannot affect the cluster:
//   - It has no network, and none of the service's ports, labels, devices or privileges.
//   - It lacks the mounts with log directories or sockets, and its other mounts are read-only.
//   - It belongs to a project of its own, so Compose never takes it for the node.
type trialContainer struct {
	host     remote.Node
	project  project
	name     string // of the service
	service  service
	logDirs  []string // in the container
	hostDirs []string // the same on the host
}

// mounts splits the service's mounts into those that the trial gets, and the targets of those with data.
func (c trialContainer) mounts() (kept []mount, replaced []string) {
	overlaps := func(dir string, others []string) bool {
		return slices.ContainsFunc(others, func(other string) bool { return slashpath.Within(dir, other) || slashpath.Within(other, dir) })
	}
	sources := slices.Clone(c.hostDirs)
	for _, m := range c.service.Volumes {
		if m.Source != "" && overlaps(m.Target, c.logDirs) {
			sources = append(sources, m.Source)
		}
	}
	for _, m := range c.service.Volumes {
		exposes := slices.ContainsFunc(sources, func(source string) bool { return slashpath.Within(source, m.Source) })
		switch {
		case !m.persistent() || m.Source == "" || exposes || overlaps(m.Source, c.hostDirs):
			replaced = append(replaced, m.Target)
		case strings.HasSuffix(m.Source, ".sock") || overlaps(m.Source, []string{"/run", "/var/run", "/dev"}) && !slashpath.Within(m.Source, "/run/secrets"):
			// A read-only socket still accepts connections.
		default:
			m.ReadOnly = true
			kept = append(kept, m)
		}
	}
	return kept, replaced
}

// definition is a Compose file with only the trial container.
func (c trialContainer) definition(name string) ([]byte, error) {
	s := c.service
	s.Image = cmp.Or(s.Image, c.project.Name+"-"+c.name) // what Compose calls an image that it builds
	s.Environment = maps.Clone(s.Environment)
	maps.DeleteFunc(s.Environment, func(_ string, value *string) bool { return value == nil })
	s.Volumes, _ = c.mounts()
	volumes := object{}
	for _, m := range s.Volumes {
		if m.Type == "volume" {
			volumes[m.Source] = object{"external": true, "name": c.project.Volumes[m.Source].Name}
		}
	}
	contained := struct {
		service
		ContainerName string `json:"container_name"`
		NetworkMode   string `json:"network_mode"`
		Labels        object `json:"labels"`
		Logging       object `json:"logging"`
		Healthcheck   object `json:"healthcheck"`
		MemLimit      string `json:"mem_limit"` // in case the entrypoint finds another Java
	}{s, name, "none", object{trialLabel: time.Now().UTC().Format(time.RFC3339)}, object{"driver": "none"}, object{"disable": true}, "512m"}
	file := object{"services": object{"trial": contained}}
	for key, section := range map[string]object{"volumes": volumes, "secrets": c.project.Secrets, "configs": c.project.Configs} {
		if len(section) > 0 {
			file[key] = section
		}
	}
	return json.Marshal(file)
}

// archive has the files, and writable directories for the results and in place of the data mounts.
func (c trialContainer) archive(files map[string]string) ([]byte, error) {
	_, dirs := c.mounts()
	dirs = append(dirs, trial.Dir)
	for _, dir := range c.logDirs {
		if _, seeded := files[path.Join(dir, "meta.properties")]; seeded {
			dirs = append(dirs, dir)
		}
	}
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	var err error
	for _, dir := range slices.Sorted(slices.Values(dirs)) {
		err = errors.Join(err, w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "." + path.Clean(dir) + "/", Mode: 0o777}))
	}
	for name, content := range files {
		err = errors.Join(err, w.WriteHeader(&tar.Header{Name: "." + name, Mode: 0o777, Size: int64(len(content))}))
		_, written := w.Write([]byte(content))
		err = errors.Join(err, written)
	}
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

// run creates the container, adds the files, and waits for its end. results is a tar archive of trial.Dir.
func (c trialContainer) run(ctx context.Context, files map[string]string) (res remote.Result, results string, err error) {
	name := "migrator-trial-" + strings.ToLower(rand.Text()[:10])
	definition, err := c.definition(name)
	if err != nil {
		return res, "", err
	}
	archive, err := c.archive(files)
	if err != nil {
		return res, "", err
	}
	defer remove(ctx, c.host, name)
	if _, err := docker(ctx, c.host, "docker compose create of a trial container", definition, "docker", "compose", "-p", name, "-f", "-", "create"); err != nil {
		return res, "", err
	}
	if _, err := docker(ctx, c.host, "docker cp to a trial container", archive, "docker", "cp", "-", name+":/"); err != nil {
		return res, "", err
	}
	limited, cancel := context.WithTimeout(ctx, entrypointLimit)
	defer cancel()
	res, err = remote.Pipe(limited, c.host, []string{"docker", "start", "--attach", name}, nil, remote.MaxFile)
	if limited.Err() != nil && ctx.Err() == nil {
		err = rejectedError{errors.New("the entrypoint does not finish within " + entrypointLimit.String() + " without a network")}
	}
	if err != nil || res.Exit != 0 || len(files) == 0 {
		return res, "", err
	}
	results, err = docker(ctx, c.host, "docker cp from a trial container", nil, "docker", "cp", name+":"+trial.Dir, "-")
	return res, results, err
}

// programs asks the image, because a controller has no running container yet.
func (c trialContainer) programs(ctx context.Context) ([]string, error) {
	c.service.Entrypoint, c.service.Command = &[]string{"sh", "-c"}, &[]string{strings.ReplaceAll(trial.ListPrograms, "$", "$$")}
	res, _, err := c.run(ctx, nil)
	if err != nil {
		return nil, err
	}
	paths, hasJava := trial.Programs(res.Output())
	if res.Exit != 0 || !hasJava {
		return nil, rejectedError{fmt.Errorf("java was not found in a trial container: %s", complaint(res, nil))}
	}
	return paths, nil
}

// removeLeftovers deletes the trial containers of a run that was interrupted. A failure does not affect this run.
func removeLeftovers(ctx context.Context, host remote.Node) {
	list, _ := host.Run(ctx, []string{"docker", "ps", "--all", "--filter=label=" + trialLabel, `--format={{.ID}} {{.Label "` + trialLabel + `"}}`})
	for line := range strings.Lines(list.Output()) {
		id, label, _ := strings.Cut(strings.TrimSpace(line), " ")
		if created, err := time.Parse(time.RFC3339, label); err == nil && time.Since(created) > leftoverAge {
			remove(ctx, host, id)
		}
	}
}

// remove works even after ctx has ended. If it fails, removeLeftovers tries again.
func remove(ctx context.Context, host remote.Node, container string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	_, _ = host.Run(ctx, []string{"docker", "rm", "--force", "--volumes", "--", container})
}
