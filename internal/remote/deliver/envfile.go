package deliver

import (
	"context"
	"maps"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/remote"
)

// envFile is the lines of a file for `docker run --env-file`, with their line endings.
// A value is everything after the first =, without any quoting.
type envFile []string

func parseEnvFile(data []byte) envFile { return slices.Collect(strings.Lines(string(data))) }

func variableIn(line string) (name, value string, ok bool) {
	line = strings.TrimLeft(strings.TrimRight(line, "\r\n"), "\uFEFF \t")
	name, value, _ = strings.Cut(line, "=")
	return name, value, name != "" && !strings.HasPrefix(name, "#")
}

func (f envFile) values() map[string]string {
	out := map[string]string{}
	for _, line := range f {
		if name, value, ok := variableIn(line); ok {
			out[name] = value
		}
	}
	return out
}

// edited keeps the order, the comments and the line endings of the file.
func (f envFile) edited(d configgen.Delta) []byte {
	newline := "\n"
	if len(f) > 0 && strings.HasSuffix(f[0], "\r\n") {
		newline = "\r\n"
	}
	var out []byte
	missing := maps.Clone(d.Set)
	for _, line := range f {
		name, _, _ := variableIn(line)
		if value, set := d.Set[name]; set {
			out = append(out, name+"="+value+newline...)
			delete(missing, name)
		} else if !slices.Contains(d.Removed, name) {
			out = append(out, line...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		if len(out) > 0 && out[len(out)-1] != '\n' {
			out = append(out, newline...)
		}
		out = append(out, name+"="+missing[name]+newline...)
	}
	return out
}

func toEnvFile(ctx context.Context, host remote.Node, d *config.Deliver, c Change) error {
	old, err := readIfExists(ctx, host, d.EnvFile)
	if err != nil {
		return err
	}
	file := parseEnvFile(old)
	delta, err := configgen.VariablesFor(file.values(), d.Prefix, c.ClusterID, c.Before, c.After)
	if err != nil {
		return err
	}
	return replace(ctx, host, d.EnvFile, old, file.edited(delta))
}
