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

// recoveryCheckpoint is in each directory that a broker loads partitions from. A separate
// metadata.log.dir has none.
const recoveryCheckpoint = "recovery-point-offset-checkpoint"

// Listing is the subdirectories of a log directory.
type Listing struct {
	Names []string
	// Unloadable are those whose name makes a broker exit at its next start.
	Unloadable []string
}

// ListLogDir follows symbolic links, as Kafka does.
func ListLogDir(ctx context.Context, node remote.Node, dir string) (l Listing, err error) {
	dir = strings.TrimRight(dir, "/") + "/"
	res, err := remote.Pipe(ctx, node, []string{"find", "-L", dir, "-mindepth", "1", "-maxdepth", "1", "(", "-type", "d", "-o", "-name", recoveryCheckpoint, ")", "-print"}, nil, maxListing)
	if err != nil {
		return l, err
	}
	entryVanished := res.Exit == 1 && res.Stdout != "" && strings.Contains(res.Stderr, "No such file")
	if res.Exit != 0 && !entryVanished {
		return l, fmt.Errorf("find exited with code %d: %s", res.Exit, sanitize.Line(strings.TrimSpace(res.Stderr)))
	}
	hasPartitions := false
	for line := range strings.Lines(res.Output()) {
		name, inDir := strings.CutPrefix(strings.TrimRight(line, "\r\n"), dir)
		if name == recoveryCheckpoint {
			hasPartitions = true
		} else if inDir {
			l.Names = append(l.Names, sanitize.Line(name))
			if !isLoadable(name) {
				l.Unloadable = append(l.Unloadable, sanitize.Line(name))
			}
		}
	}
	if slices.Sort(l.Unloadable); !hasPartitions {
		l.Unloadable = nil
	}
	return l, nil
}

var partitionDir = regexp.MustCompile(`^.+-(\d+)(?:\.[^.]+-(?:delete|future|stray))?$`)

// isLoadable applies the rule of Kafka's LogManager.
func isLoadable(name string) bool {
	match := partitionDir.FindStringSubmatch(name)
	if match == nil {
		return name == "remote-log-index-cache"
	}
	_, err := strconv.ParseInt(match[1], 10, 32)
	return err == nil
}
