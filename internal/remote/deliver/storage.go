package deliver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/slashpath"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/remote"
)

// Service describes a node's Compose service.
type Service struct {
	// Digest changes with anything that can change what the entrypoint does, except the image's content.
	Digest string
	// Losses lists the log directories that a new container would not get, and why.
	Losses []string
	// lostByUp are the losses that even `docker compose up` causes, which passes on anonymous volumes.
	lostByUp []string
}

// CheckRestart fails if the node's start command would replace its container with one that lacks
// a log directory. The Compose files may have been edited since preflight.
func CheckRestart(ctx context.Context, host remote.Node, n config.Node) error {
	if !n.Composed() {
		return nil
	}
	file, err := host.ReadFile(ctx, n.Properties)
	var s Service
	if err == nil {
		s, err = InspectService(ctx, host, n, file)
	}
	switch {
	case err != nil:
		return fmt.Errorf("check the volumes of %s: %w", n.Name(), err)
	case len(s.lostByUp) > 0:
		return fmt.Errorf("%s would start without its data, because %s: correct the Compose file, or remove its stopped container if you have moved the data", n.Name(), strings.Join(s.lostByUp, "; "))
	}
	return nil
}

// InspectService compares the mounts in the Compose files with those of the node's container, if
// it has one. file is the node's properties file, or the first one that it will get.
func InspectService(ctx context.Context, host remote.Node, n config.Node, file []byte) (Service, error) {
	p, s, err := readProject(ctx, host, n.Deliver, nil)
	if err != nil {
		return Service{}, err
	}
	dirs, err := configgen.LogDirs(file)
	if err != nil {
		return Service{}, err
	}
	present, exists, err := containerMounts(ctx, host, n.Deliver)
	if err != nil {
		return Service{}, err
	}
	definition, err := json.Marshal(s)
	out := Service{Digest: remote.Sum(definition)}
	planned := p.resolved(s.Volumes)
	for _, dir := range dirs {
		next, now := mountOf(dir, planned), mountOf(dir, present)
		loss := storageLoss(next, now, exists)
		if loss == "" {
			continue
		}
		loss = sanitize.Line(dir + " " + loss)
		if out.Losses = append(out.Losses, loss); !passedOn(now, next) {
			out.lostByUp = append(out.lostByUp, loss)
		}
	}
	return out, err
}

// resolved gives each volume the name that Docker has for it.
func (p project) resolved(mounts []mount) []mount {
	var out []mount
	for _, m := range mounts {
		if m.Source = strings.ReplaceAll(m.Source, "$$", "$"); m.Type == "volume" && m.Source != "" {
			m.Source = p.Volumes[m.Source].Name
		}
		out = append(out, m)
	}
	return out
}

func containerMounts(ctx context.Context, host remote.Node, d *config.Deliver) (mounts []mount, exists bool, err error) {
	ids, err := docker(ctx, host, "docker compose ps", nil, d.FindContainer()...)
	id, _, _ := strings.Cut(strings.TrimSpace(ids), "\n")
	if err != nil || id == "" {
		return nil, false, err
	}
	out, err := docker(ctx, host, "docker inspect", nil, "docker", "inspect", "--type=container", "--format={{json .Mounts}}", "--", id)
	if err != nil {
		return nil, false, err
	}
	var reported []struct{ Type, Name, Source, Destination string }
	if json.Unmarshal([]byte(out), &reported) != nil {
		return nil, false, errors.New("docker inspect did not print the expected JSON")
	}
	for _, m := range reported {
		if m.Type == "volume" {
			m.Source = m.Name
		}
		mounts = append(mounts, mount{Type: m.Type, Source: m.Source, Target: m.Destination})
	}
	return mounts, true, nil
}

// mountOf is the innermost mount that has the directory, or zero.
func mountOf(dir string, mounts []mount) mount {
	found, ok := slashpath.Innermost(dir, mounts, func(m mount) string { return m.Target })
	if ok {
		found.Target = path.Clean(found.Target)
	}
	return found
}

func (m mount) persistent() bool { return m.Type == "bind" || m.Type == "volume" }

// anonymous reports whether Docker has named the volume, which it does with 64 hexadecimal digits.
func (m mount) anonymous() bool {
	return m.Type == "volume" && len(m.Source) == 64 && strings.Trim(m.Source, "0123456789abcdef") == ""
}

// passedOn reports whether `docker compose up` gives an anonymous volume to the new container.
func passedOn(present, planned mount) bool {
	return present.anonymous() && (len(planned.Target) < len(present.Target) || planned.Type == "volume" && planned.Source == "" && planned.Target == present.Target)
}

// storageLoss explains why a directory would lose its content when the mount next replaces the
// mount now. It returns "" if the content is preserved.
func storageLoss(next, now mount, exists bool) string {
	switch {
	case !exists && (!next.persistent() || next.Source == ""):
		return "is not on a bind mount or a named volume"
	case !exists:
		return ""
	case !now.persistent():
		return "is not on a volume of the present container"
	case now.anonymous() && next.Source != now.Source: // only some Compose commands pass it on to a new container
		return fmt.Sprintf("is on an anonymous volume: declare %s as an external volume, and mount it at %s", now.Source, now.Target)
	case next.Source == "":
		return fmt.Sprintf("is on %s now, but the Compose file does not mount that", now.Source)
	case next.Target != now.Target || !sameSource(now, next):
		return fmt.Sprintf("is on %s at %s now, but the Compose file mounts %s at %s", now.Source, now.Target, next.Source, next.Target)
	}
	return ""
}

// sameSource allows for Docker Desktop, which reports the host's paths below /host_mnt.
func sameSource(present, planned mount) bool {
	return path.Clean(strings.TrimPrefix(present.Source, "/host_mnt")) == path.Clean(strings.TrimPrefix(planned.Source, "/host_mnt"))
}
