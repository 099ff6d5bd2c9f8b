package deliver

import (
	"context"
	"regexp"
	"slices"
	"strings"
)

// restrictions are the fields of a service that limit what its entrypoint can do.
type restrictions struct {
	CapDrop     []string `json:"cap_drop,omitempty"`
	CapAdd      []string `json:"cap_add,omitempty"`
	SecurityOpt []string `json:"security_opt,omitempty"`
	ReadOnly    bool     `json:"read_only,omitempty"`
	Tmpfs       any      `json:"tmpfs,omitempty"`
	Runtime     string   `json:"runtime,omitempty"`
	PidsLimit   int64    `json:"pids_limit,omitempty"`
	Ulimits     object   `json:"ulimits,omitempty"`
}

// defaultCapabilities are those that Docker gives every container. A service may drop all and add some back.
var defaultCapabilities = []string{"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD",
	"NET_BIND_SERVICE", "NET_RAW", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"}

// relaxingOption matches a security_opt that turns a protection off.
var relaxingOption = regexp.MustCompile(`(^|[=:])(unconfined|disable|spc_t)$|^no-new-privileges[=:]false$|^writable-cgroups`)

// withoutPrivileges removes what allows more than Docker's defaults.
func (r restrictions) withoutPrivileges() restrictions {
	r.CapAdd = slices.DeleteFunc(slices.Clone(r.CapAdd), func(name string) bool {
		return !slices.Contains(defaultCapabilities, strings.TrimPrefix(strings.ToUpper(name), "CAP_"))
	})
	r.SecurityOpt = slices.DeleteFunc(slices.Clone(r.SecurityOpt), relaxingOption.MatchString)
	return r
}

// stageSuffix ends the name of the container and of the image that createReadOnly adds.
const stageSuffix = "-stage"

// createReadOnly creates a container with a read-only root, to which Docker cannot copy files. They
// go to a writable container that never starts, and that provides the image and the volumes.
func (c trialContainer) createReadOnly(ctx context.Context, name string, files map[string]string) error {
	stageName := name + stageSuffix
	stage, final := c.contained(stageName), c.contained(name)
	stage.ReadOnly, stage.Tmpfs = false, nil
	stage.Environment, stage.Secrets, stage.Configs = nil, nil, nil // they must not be stored in an image
	for _, dir := range c.writableDirs() {
		stage.Volumes = append(stage.Volumes, mount{Type: "volume", Target: dir})
	}
	if err := c.create(ctx, stage, files); err != nil {
		return err
	}
	if _, err := docker(ctx, c.host, "docker commit of a trial container", nil, "docker", "commit", stageName, stageName); err != nil {
		return err
	}
	final.Image, final.PullPolicy, final.Volumes, final.VolumesFrom = stageName, "never", nil, []string{"container:" + stageName}
	return c.create(ctx, final, nil)
}
