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
	old, file, err := planOverride(ctx, host, d, c)
	if err != nil {
		return err
	}
	return replace(ctx, host, d.Override, old, file)
}

// planOverride returns the override file as it is, and as it must be. The new one has only
// the differences from the user's files, and Compose itself has confirmed its effect.
func planOverride(ctx context.Context, host remote.Node, d *config.Deliver, c Change) (old, file []byte, err error) {
	if old, err = readIfExists(ctx, host, d.Override); err != nil {
		return nil, nil, err
	}
	if len(old) > 0 && !bytes.HasPrefix(old, []byte(overrideHeader)) {
		return nil, nil, fmt.Errorf("%s was not written by migrator: add it to deliver.compose, and set deliver.override to a new file", d.Override)
	}
	base, err := composeEnvironment(ctx, host, d, nil)
	if err != nil {
		return nil, nil, err
	}
	delta, err := configgen.VariablesFor(base, d.Prefix, c.ClusterID, c.Before, c.After)
	if err != nil {
		return nil, nil, err
	}
	services := overrideServices(old)
	// !reset removes a variable of `environment`. One from an `env_file` needs a null instead,
	// which is no good as the first choice: Compose would take its value from .env.
	var nulled, wrong []string
	for range 2 {
		services[d.Service] = overrideService(d.Service, delta, nulled)
		file = overrideFile(services)
		merged, err := composeEnvironment(ctx, host, d, file)
		if err != nil {
			return nil, nil, err
		}
		left, err := configgen.VariablesFor(merged, d.Prefix, c.ClusterID, c.Before, c.After)
		if err != nil {
			return nil, nil, err
		}
		if nulled, wrong = left.Removed, left.Keys(); len(wrong) == 0 {
			return old, file, nil
		}
	}
	return nil, nil, fmt.Errorf("Compose does not apply the override to %s: use Docker Compose 2.24 or later, and move these variables from `env_file` to `environment`", strings.Join(wrong, ", "))
}

// composeEnvironment asks Compose for the variables of the service, with an override if there is one.
func composeEnvironment(ctx context.Context, host remote.Node, d *config.Deliver, override []byte) (map[string]string, error) {
	_, s, err := readProject(ctx, host, d, override)
	return s.variables(), err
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
