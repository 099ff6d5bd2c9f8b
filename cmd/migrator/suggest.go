package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/preflight"
)

// commandsElsewhere are the words by which people look for a command: those of other
// tools, and of other ways to think of the work. Cobra suggests the command for them.
func commandsElsewhere() map[string][]string {
	return map[string][]string{
		"init":           {"new", "create", "generate", "configure", "config", "setup", "discover", "begin"},
		"validate":       {"lint", "check", "verify", "test", "syntax"},
		"preflight":      {"check", "verify", "test", "doctor", "diagnose", "precheck", "assess", "analyze", "health", "inspect"},
		"plan":           {"diff", "dry-run", "dryrun", "preview", "show", "next"},
		"serve":          {"server", "service", "daemon", "start", "run", "web", "ui", "up", "dashboard"},
		"status":         {"state", "info", "show", "get", "ps", "list", "ls", "progress", "health", "describe"},
		"advance":        {"approve", "apply", "migrate", "start", "go", "next", "proceed", "continue", "confirm", "accept", "execute", "run", "upgrade", "promote", "cutover", "switch", "commit", "finalize", "finalise", "finish", "complete", "provision", "load", "hybrid", "dual-write"},
		"revert":         {"rollback", "roll-back", "undo", "back", "abort", "cancel", "downgrade", "backout", "restore", "reset"},
		"watch":          {"follow", "tail", "monitor", "top"},
		"wait":           {"until", "await"},
		"pause":          {"stop", "hold", "halt", "suspend", "freeze"},
		"resume":         {"continue", "unpause", "proceed", "restart"},
		"retry":          {"again", "repeat", "redo", "restart", "rerun", "unblock"},
		"drill":          {"failover", "chaos"},
		"file":           {"files", "download", "fetch"},
		"log":            {"logs", "tail"},
		"journal":        {"history", "events", "timeline"},
		"audit":          {"compare", "diff", "parity"},
		"evidence":       {"report", "export", "proof"},
		"demo":           {"try", "tour", "example", "simulate", "tutorial", "quickstart"},
		"rehearse":       {"try", "practice", "staging"},
		"findings":       {"explain", "codes", "code", "rules", "errors", "gates", "checks"},
		"phases":         {"steps", "stages"},
		"backup":         {"save", "snapshot", "dump", "export"},
		"backup restore": {"recover", "import"},
		"token":          {"user", "users", "login", "password"},
		"notify":         {"alert", "alerts", "slack", "mail", "email"},
		"help":           {"man", "usage", "docs"},
	}
}

// flagsElsewhere are such words for flags, Kafka's own tools' among them.
func flagsElsewhere() map[string][]string {
	return map[string][]string{
		"config":    {"c", "f", "file", "filename", "cfg", "yaml"},
		"server":    {"url", "host", "address", "endpoint", "api"},
		"listen":    {"port", "p", "bind", "address", "host"},
		"data":      {"dir", "d", "state", "store", "storage"},
		"out":       {"o", "output", "file", "dir", "folder"},
		"json":      {"format", "o", "output"},
		"digest":    {"yes", "y", "force", "auto-approve", "hash", "plan"},
		"confirm":   {"yes", "y", "force"},
		"log-level": {"v", "verbose", "debug", "quiet", "q"},
		"zookeeper": {"zk", "connect", "zookeeper-connect", "zookeeper.connect"},
		"bootstrap": {"bootstrap-server", "bootstrap-servers", "bootstrap.servers", "brokers", "broker-list"},
		"login":     {"command-config", "auth", "credentials", "user", "username", "password", "tls", "sasl"},
		"node":      {"n", "broker", "id", "broker-id", "node-id", "controller"},
		"lines":     {"n", "tail"},
		"to":        {"target", "phase"},
		"phase":     {"to", "target", "step"},
		"wait":      {"w", "f", "follow", "watch"},
		"all":       {"a", "full", "details", "wide"},
		"identity":  {"i", "key", "private-key"},
		"recipient": {"r", "encrypt", "public-key"},
	}
}

func eachCommand(c *cobra.Command, do func(*cobra.Command)) {
	do(c)
	for _, sub := range c.Commands() {
		eachCommand(sub, do)
	}
}

// knowOtherWords tells cobra for which words a command is suggested.
func knowOtherWords(root *cobra.Command) {
	words := commandsElsewhere()
	eachCommand(root, func(c *cobra.Command) { c.SuggestFor = words[pathBelow(c)] })
}

// pathBelow is the command without the program's name before it.
func pathBelow(c *cobra.Command) string {
	return strings.TrimPrefix(c.CommandPath(), c.Root().Name()+" ")
}

// unknownCommand names the commands that may be meant, wherever in the tree they are.
func unknownCommand(parent *cobra.Command, word string) error {
	root := parent.Root()
	if isConfig(word) {
		return usagef("%q is no command: `migrator validate %s` judges such a file, `migrator preflight %s` its cluster", word, word, word)
	}
	if slices.ContainsFunc(preflight.Registry(), func(r preflight.Registered) bool { return strings.EqualFold(r.Code, word) }) {
		return usagef("%q is no command: `migrator findings %s` explains that code", word, word)
	}
	text := fmt.Sprintf("unknown command %q", word)
	meant := suggested(parent, word)
	if len(meant) == 0 {
		meant = suggested(root, word)
	}
	if len(meant) == 0 {
		return usagef("%s: `%s --help` lists all in the order of work", text, parent.CommandPath())
	}
	text += ". Did you mean:"
	for _, c := range meant {
		text += fmt.Sprintf("\n  %-24s %s", c.CommandPath(), c.Short)
	}
	return &usageError{text}
}

// slips are how many letters may be wrong: two of a short word make another one.
func slips(word string) int { return min(2, len(word)/2) }

func suggested(below *cobra.Command, word string) []*cobra.Command {
	var out []*cobra.Command
	eachCommand(below, func(parent *cobra.Command) {
		if parent.Name() == "completion" {
			return // names of shells
		}
		parent.SuggestionsMinimumDistance = slips(word)
		names := parent.SuggestionsFor(word)
		for _, c := range parent.Commands() {
			if slices.Contains(names, c.Name()) {
				out = append(out, c)
			}
		}
	})
	return out
}

func unique(words []string) []string {
	slices.Sort(words)
	return slices.Compact(words)
}
