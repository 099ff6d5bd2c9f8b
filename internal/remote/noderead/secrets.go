package noderead

import (
	"context"

	"migrator/internal/config"
)

// LearnSecrets reads the files whose secrets a node's log may quote. Call it before reading the
// log, because only the secrets of files that this process has read are redacted by value.
func LearnSecrets(ctx context.Context, host Reader, n config.Node) {
	for _, file := range []string{n.Properties, n.JAASFile} {
		if file != "" {
			_, _ = host.ReadFile(ctx, file) // the log is needed most when a file is missing
		}
	}
}
