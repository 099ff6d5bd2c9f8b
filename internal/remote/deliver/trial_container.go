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
//   - It has no network, and none of the service's ports, labels, devices or privileges. It keeps the
//     service's restrictions.
//   - It lacks the mounts with log directories or sockets, and its other mounts are read-only.
//   - It belongs to a project of its own, so Compose never takes it for the node.
type trialContainer struct {
	host       remote.Node
	project    project
	name       string // of the service
	service    service
	logDirs    []string // in the container
	hostDirs   []string // the same on the host
	projectDir string   // for relative paths, such as that of a seccomp profile
	absent     []string // sources of mounts that the service's first start will create
}

// mounts splits the service's mounts into those that the trial gets, and the targets of those that
// have data or do not exist yet.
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
		case slices.Contains(c.absent, m.Source):
			replaced = append(replaced, m.Target)
		case strings.HasSuffix(m.Source, ".sock") || overlaps(m.Source, []string{"/run", "/var/run", "/dev"}) && !slashpath.Within(m.Source, "/run/secrets"):
			// A read-only socket still accepts connections.
		default:
			m.ReadOnly = true
			if m.Type == "bind" {
				m.Bind = object{"create_host_path": false}
			}
			kept = append(kept, m)
		}
	}
	return kept, replaced
}

// absentSource returns the source of the mount that Docker has reported as missing, if Compose
// would create it for the service. Only the engine knows which paths exist on its host.
func (c trialContainer) absentSource(err error) (source string, ok bool) {
	var rejected rejectedError
	if !errors.As(err, &rejected) {
		return "", false
	}
	for _, m := range c.service.Volumes {
		message, created := "path does not exist: "+m.Source+"\n", m.Bind != nil && m.Bind["create_host_path"] != false
		if v := c.project.Volumes[m.Source]; m.Type == "volume" {
			message, created = fmt.Sprintf("volume %q not found", v.Name), v.External != true
		}
		if created && strings.Contains(rejected.stderr+"\n", message) && !slices.Contains(c.absent, m.Source) {
			return m.Source, true
		}
	}
	return "", false
}

// containedService is the Compose service of a trial container.
type containedService struct {
	service
	ContainerName string   `json:"container_name"`
	NetworkMode   string   `json:"network_mode"`
	Labels        object   `json:"labels"`
	Logging       object   `json:"logging"`
	Healthcheck   object   `json:"healthcheck"`
	MemLimit      string   `json:"mem_limit"` // in case the entrypoint finds another Java
	PullPolicy    string   `json:"pull_policy,omitempty"`
	VolumesFrom   []string `json:"volumes_from,omitempty"`
}

func (c trialContainer) contained(name string) containedService {
	s := c.service
	s.Image = cmp.Or(s.Image, c.project.Name+"-"+c.name) // what Compose calls an image that it builds
	s.Environment = maps.Clone(s.Environment)
	maps.DeleteFunc(s.Environment, func(_ string, value *string) bool { return value == nil })
	s.Volumes, _ = c.mounts()
	s.restrictions = s.withoutPrivileges()
	return containedService{service: s, ContainerName: name, NetworkMode: "none", Labels: object{trialLabel: time.Now().UTC().Format(time.RFC3339)},
		Logging: object{"driver": "none"}, Healthcheck: object{"disable": true}, MemLimit: "512m"}
}

// definition is a Compose file with only the trial container.
func (c trialContainer) definition(s containedService) ([]byte, error) {
	volumes := object{}
	for _, m := range s.Volumes {
		if m.Type == "volume" && m.Source != "" {
			volumes[m.Source] = object{"external": true, "name": c.project.Volumes[m.Source].Name}
		}
	}
	file := object{"services": object{"trial": s}}
	for key, section := range map[string]object{"volumes": volumes, "secrets": c.project.Secrets, "configs": c.project.Configs} {
		if len(section) > 0 {
			file[key] = section
		}
	}
	return json.Marshal(file)
}

// writableDirs are for the results, and in place of the mounts that the trial does not get.
func (c trialContainer) writableDirs() []string {
	_, dirs := c.mounts()
	return append(dirs, trial.Dir)
}

// archive has the files and the writable directories.
func (c trialContainer) archive(files map[string]string) ([]byte, error) {
	dirs := c.writableDirs()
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

// create creates a container and adds the files, if there are any.
func (c trialContainer) create(ctx context.Context, s containedService, files map[string]string) error {
	definition, err := c.definition(s)
	if err != nil {
		return err
	}
	_, err = docker(ctx, c.host, "docker compose create of a trial container", definition, "docker", "compose", "-p", s.ContainerName, "--project-directory", c.projectDir, "-f", "-", "create")
	if err != nil || len(files) == 0 {
		return err
	}
	archive, err := c.archive(files)
	if err == nil {
		_, err = docker(ctx, c.host, "docker cp to a trial container", archive, "docker", "cp", "-", s.ContainerName+":/")
	}
	return err
}

// run creates the container, adds the files, and waits for its end. results is a tar archive of trial.Dir.
func (c trialContainer) run(ctx context.Context, files map[string]string) (res remote.Result, results string, err error) {
	name := "migrator-trial-" + strings.ToLower(rand.Text()[:10])
	if c.service.ReadOnly && len(files) > 0 {
		defer remove(ctx, c.host, name+stageSuffix)
		err = c.createReadOnly(ctx, name, files)
	} else {
		err = c.create(ctx, c.contained(name), files)
	}
	defer remove(ctx, c.host, name)
	if err != nil {
		return res, "", err
	}
	limited, cancel := context.WithTimeout(ctx, entrypointLimit)
	defer cancel()
	res, err = remote.Pipe(limited, c.host, []string{"docker", "start", "--attach", name}, nil, remote.MaxFile)
	if limited.Err() != nil && ctx.Err() == nil {
		err = rejectedError{error: errors.New("the entrypoint does not finish within " + entrypointLimit.String() + " without a network")}
	}
	if err != nil || res.Exit != 0 || len(files) == 0 {
		return res, "", err
	}
	results, err = docker(ctx, c.host, "docker cp from a trial container", nil, "docker", "cp", name+":"+trial.Dir, "-")
	return res, results, err
}

// script runs a shell script instead of the entrypoint. The arguments are already escaped for Compose.
func (c trialContainer) script(ctx context.Context, script string, args ...string) (remote.Result, error) {
	command := append([]string{strings.ReplaceAll(script, "$", "$$"), "sh"}, args...)
	c.service.Entrypoint, c.service.Command = &[]string{"sh", "-c"}, &command
	res, _, err := c.run(ctx, nil)
	return res, err
}

// programs asks the image, because a controller has no running container yet.
func (c trialContainer) programs(ctx context.Context) ([]string, error) {
	res, err := c.script(ctx, trial.ListPrograms)
	if err != nil {
		return nil, err
	}
	paths, hasJava := trial.Programs(res.Output())
	if res.Exit != 0 || !hasJava {
		return nil, rejectedError{error: fmt.Errorf("java was not found in a trial container: %s", complaint(res, nil))}
	}
	return paths, nil
}

// removeLeftovers deletes the trial containers of a run that was interrupted. A failure does not affect this run.
func removeLeftovers(ctx context.Context, host remote.Node) {
	list, _ := host.Run(ctx, []string{"docker", "ps", "--all", "--filter=label=" + trialLabel, `--format={{.Names}} {{.Label "` + trialLabel + `"}}`})
	for line := range strings.Lines(list.Output()) {
		name, label, _ := strings.Cut(strings.TrimSpace(line), " ")
		if created, err := time.Parse(time.RFC3339, label); err == nil && time.Since(created) > leftoverAge {
			remove(ctx, host, name)
		}
	}
}

// remove works even after ctx has ended. If it fails, removeLeftovers tries again.
func remove(ctx context.Context, host remote.Node, container string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	if strings.HasSuffix(container, stageSuffix) { // first, because only the container leads to its image
		_, _ = host.Run(ctx, []string{"docker", "rmi", "--no-prune", "--", container})
	}
	_, _ = host.Run(ctx, []string{"docker", "rm", "--force", "--volumes", "--", container})
}
