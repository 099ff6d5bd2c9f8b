package execute

import (
	"context"
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

// These functions hide secrets from a host's other accounts. The node is down, so a failure never
// holds it, and nothing is changed if Kafka could lose its access. Preflight reports what remains.

// restrictMetadataLog leaves a directory that others can write, because Kafka may be one of them.
func restrictMetadataLog(ctx context.Context, n config.Node, node remote.Node, mode cluster.Mode) {
	ctx, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	for _, dir := range metadataLogDirs(ctx, n, node, mode) {
		if info, _ := node.Stat(ctx, dir); info.Mode&0o055 != 0 && info.Mode&0o022 == 0 {
			_ = nodectl.Run(ctx, node, n, "restrict the log directory of", []string{"chmod", "--", "go=", dir})
		}
	}
}

// metadataLogDirs names the parent of a broker's copy, because a broker in migration mode recreates that at each start.
func metadataLogDirs(ctx context.Context, n config.Node, node remote.Node, mode cluster.Mode) []string {
	if n.Role == cluster.Controller {
		return n.LogDirs
	}
	if mode != cluster.ZKMigrating && mode != cluster.KRaft {
		return nil
	}
	file, err := node.ReadFile(ctx, n.Properties)
	dirs, _ := configgen.LogDirs(file)
	configs, _ := configgen.Values(file)
	own := path.Clean(strings.TrimSpace(configs["metadata.log.dir"]))
	i := max(0, slices.IndexFunc(dirs, func(dir string) bool { return path.Clean(dir) == own }))
	if len(n.LogDirs) > 0 {
		dirs = n.LogDirs
	}
	if err != nil || i >= len(dirs) || !path.IsAbs(dirs[i]) {
		return nil
	}
	return dirs[i : i+1]
}

// restrictProperties precedes a write that can add a password. The owner of a checkpoint, which the broker has
// just rewritten, shows Kafka's user however it is started.
func restrictProperties(ctx context.Context, n config.Node, node remote.Node) {
	if _, hasSecret := n.SecretSetting(); !hasSecret {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	dirs, _ := partitionDirs(ctx, n, node)
	if len(dirs) == 0 {
		return
	}
	owners, _ := nodectl.StatOwners(ctx, n, node, n.Properties, path.Join(dirs[0], "recovery-point-offset-checkpoint"))
	if len(owners) != 2 || owners[0].Mode&0o004 == 0 {
		return
	}
	const purpose = "restrict the properties file of"
	kafka := owners[1].UID
	if kafka == "0" || kafka == owners[0].UID || nodectl.Run(ctx, node, n, purpose, []string{"chown", "--", kafka, n.Properties}) == nil {
		_ = nodectl.Run(ctx, node, n, purpose, []string{"chmod", "--", "o=", n.Properties})
	}
}
