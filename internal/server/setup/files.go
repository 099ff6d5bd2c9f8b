package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"migrator/internal/base/limit"
	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote/sshlink"
)

// writeScript replaces a file atomically with its input, which keeps a secret out of the arguments.
const writeScript = `umask 077; cat > "$1.new" && chown "$2" "$1.new" && chmod "$3" "$1.new" && mv "$1.new" "$1"`

// configSteps installs a configuration with the files that it names. cleanup removes the operator's copies afterward.
func configSteps(ctx context.Context, file config.File, hops []sshlink.Hop) (install, cleanup []Step, err error) {
	source, err := filepath.Abs(file.Path)
	if err != nil || source == ConfigFile {
		return nil, nil, err
	}
	clusters := slices.Concat(file.Migrations, file.Quorums)
	dir := filepath.Join(configDir, clusters[0].Name)
	copies, moved := relocate(ctx, file, filepath.Dir(source), dir, hops)
	rewrite := pathReplacer(file.LocalPaths, moved)
	text, err := limit.ConfigFile.ReadFile(source)
	if err != nil {
		return nil, nil, err
	}
	merged, err := mergeConfig(rewrite.Replace(string(text)), clusters)
	if err != nil {
		return nil, nil, err
	}
	if len(copies) > 0 {
		install = append(install, rootStep("create "+dir+", which only the service can read", nil,
			"install", "-d", "-m", "700", "-o", account, dir))
	}
	for _, path := range copies {
		content, err := limit.ConfigFile.ReadFile(path)
		if err != nil {
			return nil, nil, err
		}
		if utf8.Valid(content) { // a client file names its keystores
			content = []byte(rewrite.Replace(string(content)))
		}
		install = append(install, rootStep("copy "+path+" there", content, "sh", "-c", writeScript, "sh", moved[path], account, "600"))
		if filepath.Base(path) == draft.SecretsFile(clusters[0].Name) {
			cleanup = append(cleanup, removal(path))
		}
	}
	staged := configDir + "/.migrations.staged"
	return append(install, Step{"add " + source + " to " + ConfigFile, func(ctx context.Context) error {
		_, err := asRoot(ctx, []byte(merged), "sh", "-c", writeScript, "sh", staged, "root:"+account, "644")
		if err == nil {
			err = Validate(ctx, staged)
		}
		if err == nil { // cp keeps the mode of a file that an operator has restricted
			_, err = asRoot(ctx, nil, "cp", "--", staged, ConfigFile)
		}
		_, removeErr := asRoot(ctx, nil, "rm", "-f", "--", staged)
		return errors.Join(err, removeErr)
	}}), append(cleanup, removal(source)), nil
}

func removal(path string) Step {
	return Step{"remove " + path + ", so that there is only the service's copy", func(context.Context) error { return os.Remove(path) }}
}

// relocate decides which files the service gets a copy of: those beside the configuration, and those that it cannot
// read. Others stay, so that their renewal reaches it. The operator's SSH files are replaced by the service's own.
func relocate(ctx context.Context, file config.File, beside, dir string, hops []sshlink.Hop) (copies []string, moved map[string]string) {
	moved = map[string]string{}
	for _, hop := range hops {
		moved[hop.KeyFile], moved[hop.SSH.KnownHosts], moved[hop.Config] = keyFile, knownHostsFile, sshDir+"/config"
	}
	for _, path := range slices.Compact(slices.Sorted(maps.Values(file.LocalPaths))) {
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || moved[path] != "" {
			continue
		}
		if _, err := asRoot(ctx, nil, asAccount("test", "-r", path)...); err == nil && filepath.Dir(path) != beside {
			continue
		}
		to := filepath.Join(dir, filepath.Base(path))
		if slices.Contains(slices.Collect(maps.Values(moved)), to) {
			to = filepath.Join(dir, fmt.Sprint(len(copies), "-", filepath.Base(path)))
		}
		moved[path], copies = to, append(copies, path)
	}
	return copies, moved
}

// pathReplacer tries longer paths first, because one can begin with another.
func pathReplacer(written, moved map[string]string) *strings.Replacer {
	var pairs []string
	for _, text := range slices.Backward(slices.Sorted(maps.Keys(written))) {
		pairs = append(pairs, text, cmp.Or(moved[written[text]], written[text]))
	}
	return strings.NewReplacer(pairs...)
}

// contentPattern does not match the package's file, which has only comments.
var contentPattern = regexp.MustCompile(`(?m)^\s*[^#\s]`)

// mergeConfig never replaces a cluster of the service, whose entry an operator may have edited.
func mergeConfig(text string, clusters []config.Migration) (string, error) {
	installed, err := limit.ConfigFile.ReadFile(ConfigFile)
	if err != nil || !contentPattern.Match(installed) {
		return text, err
	}
	merged, err := config.AppendMigrations(string(installed), text)
	if err != nil {
		return "", fmt.Errorf("add the cluster to %s yourself: %w", ConfigFile, err)
	}
	for _, m := range clusters {
		for key, value := range map[string]string{"name": m.Name, "connect": cmp.Or(m.ZooKeeper.Connect, m.Name)} {
			same := regexp.MustCompile(`(?m)\b` + key + `: *["']?` + regexp.QuoteMeta(value) + `["']?\s*(#.*)?$`)
			if merged != string(installed) && same.Match(installed) {
				return "", fmt.Errorf("%s already has another version of the cluster %s: edit that file, and remove yours", ConfigFile, m.Name)
			}
		}
	}
	return merged, nil
}
