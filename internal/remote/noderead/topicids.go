package noderead

import (
	"context"
	"fmt"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/remote"
)

// TopicIDs reads the ID in each partition.metadata of a log directory, by partition directory.
func TopicIDs(ctx context.Context, node remote.Node, dir string) (map[string]string, error) {
	// grep exits with 1 if a file is empty, and find passes that on.
	res, err := remote.Pipe(ctx, node, []string{"find", dir + "/", "-mindepth", "2", "-maxdepth", "2", "-name", "partition.metadata", "-exec", "grep", "-H", "^topic_id:", "{}", "+"}, nil, maxListing)
	if err != nil {
		return nil, err
	}
	// A partition that is deleted meanwhile is no failure, but a directory that cannot be read is.
	if res.Exit > 1 || strings.Contains(res.Stderr, "Permission denied") {
		return nil, fmt.Errorf("find exited with code %d: %s", res.Exit, sanitize.Line(strings.TrimSpace(res.Stderr)))
	}
	out := map[string]string{}
	for line := range strings.Lines(res.Stdout) {
		if path, id, ok := strings.Cut(strings.TrimSpace(line), "/partition.metadata:topic_id:"); ok {
			out[sanitize.Line(path[strings.LastIndexByte(path, '/')+1:])] = sanitize.Line(strings.TrimSpace(id))
		}
	}
	return out, nil
}
