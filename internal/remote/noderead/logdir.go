package noderead

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/remote"
)

// maxListing is room for about 100,000 partitions in one directory.
const maxListing = 16 << 20

// findScript follows symbolic links, as Kafka does. It leaves exit code 1 to the messages of find,
// so that a wrapper that fails with this code is not mistaken for it.
const findScript = `cd -- "$1" || exit 2; shift; LC_ALL=C find -L . "$@"; [ $? -le 1 ]`

// findIn returns the lines that an expression of find prints for the entries at one depth of a
// directory, with relative paths. An entry that Kafka deletes meanwhile is not an error.
func findIn(ctx context.Context, node remote.Node, dir string, depth int, expression ...string) (lines []string, err error) {
	argv := []string{"sh", "-c", findScript, "sh", dir, "-mindepth", fmt.Sprint(depth), "-maxdepth", fmt.Sprint(depth)}
	res, err := remote.Pipe(ctx, node, append(argv, expression...), nil, maxListing)
	if err != nil {
		return nil, err
	}
	if res.Exit != 0 || slices.ContainsFunc(strings.Split(res.ErrOutput(), "\n"), isFindFailure) {
		return nil, fmt.Errorf("find failed in %s: %s", sanitize.Line(dir), sanitize.Line(strings.TrimSpace(res.Stderr)))
	}
	for line := range strings.Lines(res.Output()) {
		if relative, ok := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "./"); ok {
			lines = append(lines, relative)
		}
	}
	slices.Sort(lines)
	return lines, nil
}

func isFindFailure(message string) bool {
	vanished := strings.Contains(message, "./") && strings.Contains(message, "No such file")
	return !vanished && (strings.HasPrefix(message, "find: ") || strings.HasPrefix(message, "grep: "))
}

// Subdirectories returns the printable names of the directories in a log directory that match an expression of find.
func Subdirectories(ctx context.Context, node remote.Node, dir string, expression ...string) ([]string, error) {
	names, err := findIn(ctx, node, dir, 1, slices.Concat([]string{"-type", "d"}, expression, []string{"-print"})...)
	for i, name := range names {
		names[i] = sanitize.Line(name)
	}
	return names, err
}

// BarePartitions returns the directories of current replicas that have no partition.metadata.
func BarePartitions(ctx context.Context, node remote.Node, dir string, expression ...string) (bare []string, err error) {
	names, err := findIn(ctx, node, dir, 1, slices.Concat([]string{"-type", "d"}, expression, []string{"!", "-exec", "test", "-e", "{}/partition.metadata", ";", "-print"})...)
	for _, name := range names {
		if isCurrentReplica(name) {
			bare = append(bare, sanitize.Line(name))
		}
	}
	return bare, err
}

var partitionDir = regexp.MustCompile(`^.+-(\d+)(\.[^.]+-(?:delete|future|stray))?$`)

// isPartition applies the rule of Kafka's LogManager to the name of a directory.
func isPartition(name string) bool {
	match := partitionDir.FindStringSubmatch(name)
	if match == nil {
		return false
	}
	_, err := strconv.ParseInt(match[1], 10, 32)
	return err == nil
}

func isCurrentReplica(name string) bool {
	return isPartition(name) && partitionDir.FindStringSubmatch(name)[2] == "" && name != "__cluster_metadata-0"
}
