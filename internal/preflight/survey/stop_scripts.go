package survey

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/preflight/findings"
)

const (
	maxScriptBytes = 64 << 10 // a larger file is not a stop script
	// maxScriptDepth limits how many nested scripts are followed to reach Kafka's stop script.
	maxScriptDepth = 3
)

// sweep checks whether the node's stop command, or its unit's ExecStop, kills Kafka processes by
// name.
func (l looker) sweep(ctx context.Context, seen findings.Managed) *findings.Sweep {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	m, ok := findings.ManagerOf(l.node)
	if !ok || !m.Stops(l.node.Commands.Stop) {
		return l.findKillByName(ctx, strings.Join(l.node.Commands.Stop, " "), maxScriptDepth)
	}
	if seen.Unit == nil {
		return nil
	}
	for _, line := range seen.Unit.Stops {
		if found := l.findKillByName(ctx, line, maxScriptDepth); found != nil {
			found.InUnit = true
			return found
		}
	}
	return nil
}

// findKillByName reads the scripts that a command refers to, because Kafka's stop script is
// installed under many names. An unreadable script is recognized by its standard name.
func (l looker) findKillByName(ctx context.Context, command string, depth int) *findings.Sweep {
	if depth == 0 {
		return nil
	}
	if killsAllKafkaProcesses(command) {
		return &findings.Sweep{Script: sanitize.Line(command)}
	}
	words := strings.FieldsFunc(command, func(r rune) bool { return strings.ContainsRune(" \t\"';&|()`", r) })
	for _, word := range words {
		text := l.readScript(ctx, word)
		if text == "" && isKafkaStopScript(word) || killsAllKafkaProcesses(text) {
			out := findings.Sweep{Script: sanitize.Line(word)}
			if text == "" || strings.Contains(text, "--process-role") {
				out.Role, out.ID = flagValue(words, "--process-role="), flagValue(words, "--node-id=")
			}
			return &out
		}
		for line := range strings.Lines(text) {
			if called := strings.TrimSpace(line); strings.Contains(called, "kafka-server-stop") && !strings.HasPrefix(called, "#") {
				return l.findKillByName(ctx, strings.ReplaceAll(called, "$@", strings.Join(words, " ")), depth-1)
			}
		}
	}
	return nil
}

func isKafkaStopScript(word string) bool {
	return slices.Contains([]string{"kafka-server-stop.sh", "kafka-server-stop"}, path.Base(word))
}

func flagValue(words []string, name string) string {
	for _, w := range words {
		if v, ok := strings.CutPrefix(w, name); ok {
			return sanitize.Line(v)
		}
	}
	return ""
}

// readScript returns the content of a script, or "" if the file is not a readable script.
func (l looker) readScript(ctx context.Context, file string) string {
	if !path.IsAbs(file) {
		return ""
	}
	info, err := l.machine.Stat(ctx, file)
	if err != nil || !info.Exists || info.Dir || info.Size > maxScriptBytes {
		return ""
	}
	text, err := l.machine.ReadFile(ctx, file)
	if err != nil || !strings.HasPrefix(string(text), "#!") {
		return ""
	}
	return string(text)
}

var (
	kafkaByNamePattern = regexp.MustCompile(`\b(ps|pgrep|pkill|jps)\b.*kafka\\?\.Kafka`)
	killPattern        = regexp.MustCompile(`\bp?kill\b`)
	nonSelectorPattern = regexp.MustCompile(`\{ *print \$\w+ *\}|\$\(`)
)

// killsAllKafkaProcesses recognizes patterns such as ps ax
// grep 'kafka\.Kafka'. It assumes that a line with a properties file or a variable selects a single
// process.
func killsAllKafkaProcesses(text string) bool {
	if !killPattern.MatchString(text) {
		return false
	}
	for line := range strings.Lines(text) {
		line = nonSelectorPattern.ReplaceAllString(strings.TrimSpace(line), "")
		if !strings.HasPrefix(line, "#") && kafkaByNamePattern.MatchString(line) && !strings.Contains(line, "$") && !strings.Contains(line, ".properties") {
			return true
		}
	}
	return false
}
