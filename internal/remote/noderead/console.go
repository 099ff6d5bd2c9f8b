package noderead

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/remote"
)

// consoleLines are enough for the JVM's own error messages.
const consoleLines = 3

// Console is the end of what a node's process printed, with its source: the journal of its
// unit, the output of its container, or the file to which Kafka's start script redirects.
func Console(ctx context.Context, host remote.Node, n config.Node) (string, error) {
	log, err := managerLog(ctx, host, n, false)
	if err != nil && len(n.Logs.Files) > 0 {
		log.Source = path.Join(path.Dir(n.Logs.Files[0]), "kafkaServer.out")
		var data []byte
		data, err = readLastBytes(ctx, host, log.Source, lastBytes)
		log.Text = string(data)
	}
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s shows %q", log.Source, lastWords(log.Text)), nil
}

// notOwnOutput are stack frames, Kafka's log lines from earlier runs, and systemd's reports.
var notOwnOutput = regexp.MustCompile(`^(\s*$|\s+(at |\.\.\. )|\t[\w.]+ = |\[\d{4}-|\S+\.service: |(Start|Stopp)(ed|ing) |Failed to start )`)

func lastWords(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		if !notOwnOutput.MatchString(line) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return sanitize.Truncate(secrets.Redact(strings.Join(lines[max(0, len(lines)-consoleLines):], " | ")), maxText)
}
