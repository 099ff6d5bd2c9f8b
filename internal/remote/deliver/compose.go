package deliver

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/remote"
)

const overrideHeader = "# Written by migrator, which replaces any edits. Without this file, Kafka starts in the wrong mode.\n"

// overrideLocks has a mutex for each override file, which the nodes of one host share.
var overrideLocks sync.Map

func toCompose(ctx context.Context, host remote.Node, n config.Node, c Change) error {
	d := n.Deliver
	lock, _ := overrideLocks.LoadOrStore([2]string{n.Access.Host, d.Override}, new(sync.Mutex))
	mu := lock.(*sync.Mutex)
	mu.Lock()
	defer mu.Unlock()
	o, err := planOverride(ctx, host, d, c)
	if err != nil {
		return err
	}
	return replace(ctx, host, d.Override, o.old, o.file)
}

// override is a change of the override file.
type override struct {
	old, file []byte
	// project and service are the configuration that Compose resolves with the new override file.
	project project
	service service
}

// planOverride returns the override file as it is, and as it must be. The new one has only
// the differences from the user's files, and Compose itself has confirmed its effect.
func planOverride(ctx context.Context, host remote.Node, d *config.Deliver, c Change) (o override, err error) {
	if o.old, err = readIfExists(ctx, host, d.Override); err != nil {
		return o, err
	}
	if len(o.old) > 0 && !bytes.HasPrefix(o.old, []byte(overrideHeader)) {
		return o, fmt.Errorf("%s was not written by migrator: add it to deliver.compose, and set deliver.override to a new file", d.Override)
	}
	_, base, err := readProject(ctx, host, d, nil)
	if err != nil {
		return o, err
	}
	delta, err := configgen.VariablesFor(base.variables(), d.Prefix, c.ClusterID, c.Before, c.After)
	if err != nil {
		return o, err
	}
	services := overrideServices(o.old)
	// !reset removes a variable of `environment`. One from an `env_file` needs a null instead,
	// which is no good as the first choice: Compose would take its value from .env.
	var nulled, wrong []string
	for range 2 {
		services[d.Service] = overrideService(d.Service, delta, nulled)
		o.file = overrideFile(services)
		if o.project, o.service, err = readProject(ctx, host, d, o.file); err != nil {
			return o, err
		}
		left, err := configgen.VariablesFor(o.service.variables(), d.Prefix, c.ClusterID, c.Before, c.After)
		if err != nil {
			return o, err
		}
		if nulled, wrong = left.Removed, left.Keys(); len(wrong) == 0 {
			return o, nil
		}
	}
	return o, fmt.Errorf("Compose does not apply the override to %s: use Docker Compose 2.24 or later, and move these variables from `env_file` to `environment`", strings.Join(wrong, ", "))
}

// overrideService is the lines of one service, or nothing if it needs no override.
func overrideService(service string, d configgen.Delta, nulled []string) string {
	if len(d.Keys()) == 0 {
		return ""
	}
	text := "  " + strconv.Quote(service) + ":\n    environment:\n"
	for _, name := range d.Keys() {
		value, set := d.Set[name]
		switch {
		case set:
			value = strconv.Quote(strings.ReplaceAll(value, "$", "$$"))
		case slices.Contains(nulled, name):
			value = "null"
		default:
			value = "!reset null"
		}
		text += "      " + name + ": " + value + "\n"
	}
	return text
}

// overrideServices splits a file that overrideFile has made.
func overrideServices(file []byte) map[string]string {
	out, service := map[string]string{}, ""
	for line := range strings.Lines(string(file)) {
		if strings.HasPrefix(line, `  "`) {
			service = strings.Trim(line, " \":\r\n")
		}
		if service != "" {
			out[service] += line
		}
	}
	return out
}

func overrideFile(services map[string]string) []byte {
	var body string
	for _, service := range slices.Sorted(maps.Keys(services)) {
		body += services[service]
	}
	if body == "" {
		return []byte(overrideHeader + "services: {}\n")
	}
	return []byte(overrideHeader + "services:\n" + body)
}
