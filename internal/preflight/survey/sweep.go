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
	maxScript = 64 << 10 // bytes; what is larger is no script that stops a node
	// scriptsDeep is how many scripts may stand between the command and Kafka's own.
	scriptsDeep = 3
)

// sweep looks whether what stops the node ends Kafka's processes by their name:
// the unit's ExecStop, or the stop command itself.
func (l looker) sweep(ctx context.Context, seen findings.Managed) *findings.Sweep {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	m, ok := findings.ManagerOf(l.node)
	if !ok || !m.Stops(l.node.Commands.Stop) {
		return l.sweeps(ctx, strings.Join(l.node.Commands.Stop, " "), scriptsDeep)
	}
	if seen.Unit == nil {
		return nil
	}
	for _, line := range seen.Unit.Stops {
		if found := l.sweeps(ctx, line, scriptsDeep); found != nil {
			found.InUnit = true
			return found
		}
	}
	return nil
}

// sweeps reads the scripts that a command names, since Kafka's has many names. One
// that cannot be read is known by the name that Kafka gives it.
func (l looker) sweeps(ctx context.Context, command string, deep int) *findings.Sweep {
	if deep == 0 {
		return nil
	}
	if endsEvery(command) {
		return &findings.Sweep{Script: sanitize.Line(command)}
	}
	words := strings.FieldsFunc(command, func(r rune) bool { return strings.ContainsRune(" \t\"';&|()`", r) })
	for _, word := range words {
		text := l.script(ctx, word)
		if text == "" && kafkasOwn(word) || endsEvery(text) {
			out := findings.Sweep{Script: sanitize.Line(word)}
			if text == "" || strings.Contains(text, "--process-role") {
				out.Role, out.ID = option(words, "--process-role="), option(words, "--node-id=")
			}
			return &out
		}
		for line := range strings.Lines(text) {
			if called := strings.TrimSpace(line); strings.Contains(called, "kafka-server-stop") && !strings.HasPrefix(called, "#") {
				return l.sweeps(ctx, strings.ReplaceAll(called, "$@", strings.Join(words, " ")), deep-1)
			}
		}
	}
	return nil
}

func kafkasOwn(word string) bool {
	return slices.Contains([]string{"kafka-server-stop.sh", "kafka-server-stop"}, path.Base(word))
}

func option(words []string, name string) string {
	for _, w := range words {
		if v, ok := strings.CutPrefix(w, name); ok {
			return sanitize.Line(v)
		}
	}
	return ""
}

// script is the text of a file, or nothing.
func (l looker) script(ctx context.Context, file string) string {
	if !path.IsAbs(file) {
		return ""
	}
	info, err := l.machine.Stat(ctx, file)
	if err != nil || !info.Exists || info.Dir || info.Size > maxScript {
		return ""
	}
	text, err := l.machine.ReadFile(ctx, file)
	if err != nil || !strings.HasPrefix(string(text), "#!") {
		return ""
	}
	return string(text)
}

var (
	kafkaByName = regexp.MustCompile(`\b(ps|pgrep|pkill|jps)\b.*kafka\\?\.Kafka`)
	killing     = regexp.MustCompile(`\bp?kill\b`)
	picksNone   = regexp.MustCompile(`\{ *print \$\w+ *\}|\$\(`)
)

// endsEvery knows ps ax | grep 'kafka\.Kafka' and its like. A line that also asks
// for a file or a variable picks one of them.
func endsEvery(text string) bool {
	if !killing.MatchString(text) {
		return false
	}
	for line := range strings.Lines(text) {
		line = picksNone.ReplaceAllString(strings.TrimSpace(line), "")
		if !strings.HasPrefix(line, "#") && kafkaByName.MatchString(line) && !strings.Contains(line, "$") && !strings.Contains(line, ".properties") {
			return true
		}
	}
	return false
}
