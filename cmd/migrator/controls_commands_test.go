package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"migrator/internal/engine/status"
	"migrator/internal/server/client"
	"migrator/test/pastetest"
)

// commandKind is a command's path and its flags. It omits --node, which some commands append later.
func commandKind(words []string) string {
	cmd, rest, _ := newRootCommand().Find(words[1:]) // an unknown command is the root, which nothing covers
	rest = slices.DeleteFunc(rest, func(word string) bool { return !strings.HasPrefix(word, "--") || word == "--node" })
	return strings.Join(append(strings.Fields(cmd.CommandPath())[1:], rest...), " ")
}

// statusCommands maps each kind of command and each verb of an Act in the source to its position.
func statusCommands(t *testing.T, dir string) map[string]string {
	files, out, arguments := token.NewFileSet(), map[string]string{}, map[string]bool{}
	var variable []string // patterns such as "migrator node %v"
	visit := func(n ast.Node) bool {
		if field, ok := n.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Verb" && stringLiteral(field.Value) != "" {
			out["verb "+stringLiteral(field.Value)] = files.Position(n.Pos()).String()
		}
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			return true
		}
		position := files.Position(n.Pos()).String()
		switch name, first := types.ExprString(call.Fun), call.Args[0]; {
		case name == "act" && stringLiteral(first) != "":
			out["verb "+stringLiteral(first)] = position
		case name == "cmdline.Of" || name == "cmdline.Join":
			source, _, _ := strings.Cut(types.ExprString(first), "(")
			out["external "+source] = position
		}
		for _, argument := range call.Args {
			switch text := stringLiteral(argument); {
			case !strings.HasPrefix(types.ExprString(call.Fun), "cmdline."):
				arguments[text] = true
			case variableSubcommand.MatchString(text):
				variable = append(variable, text)
			case strings.HasPrefix(text, "migrator "):
				out[commandKind(strings.Fields(text))] = position
			case text != "":
				out["external "+text] = position
			}
		}
		return true
	}
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err == nil {
			ast.Inspect(file, visit)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	// A variable subcommand can be any whose name the package passes to a function.
	for _, pattern := range variable {
		subject, _, _ := newRootCommand().Find(strings.Fields(pattern)[1:2])
		for _, sub := range subject.Commands() {
			if arguments[sub.Name()] {
				out[commandKind(strings.Fields(strings.Replace(pattern, "%v", sub.Name(), 1)))] = dir
			}
		}
	}
	return out
}

func stringLiteral(e ast.Expr) string {
	literal, ok := e.(*ast.BasicLit)
	if !ok {
		return ""
	}
	text, _ := strconv.Unquote(literal.Value) // empty for a number
	return text
}

var (
	shownCommand  = regexp.MustCompile("(?:`|<code>)(migrator [^`<]*)")
	bannerSection = regexp.MustCompile(`(?s)<section id="banner".*?</section>`)
	remedyButton  = regexp.MustCompile(`<a id="remedy"[^>]* href="([^"]*)"`)
	approvalFlag  = regexp.MustCompile(`--digest (\w+)( --confirm \S+)?`)
)

// commands returns the commands in the status, in its sentences, and in the overview's banner.
func (w *workplace) commands() (out []control) {
	s, verbs := w.status(), map[string][]string{}
	acts := []*status.Act{s.Story.Act, s.Story.Skip}
	for _, r := range s.Actions() {
		acts = append(acts, r.Command)
	}
	for _, p := range s.Problems {
		acts = append(acts, p.Command)
	}
	for _, a := range acts {
		if a != nil {
			verbs[a.CLI] = append(verbs[a.CLI], "verb "+a.Verb)
		}
	}
	banner := bannerSection.FindString(w.open("/?name=" + w.name))
	for _, found := range shownCommand.FindAllStringSubmatch(s.Story.Why+s.Story.ToDo+banner, -1) {
		line := html.UnescapeString(found[1])
		verbs[line] = append(verbs[line], "")
	}
	for _, line := range slices.Sorted(maps.Keys(verbs)) {
		if words := pastetest.Words(w.t, line); words[0] == "migrator" {
			out = append(out, control{name: line, scope: fmt.Sprint(s.Story.State, s.Story.Problem, s.Approvals != nil, s.Approvals.Pending(), verbs[line]), covers: append(verbs[line], commandKind(words)), use: func(w *workplace) { w.runOffered(words) }})
		}
	}
	if link := remedyButton.FindStringSubmatch(banner); link != nil {
		w.expectSameReview(html.UnescapeString(link[1]), s.Commands()[0].CLI)
	}
	return out
}

// expectSameReview requires that the button beside a command opens a plan with the same arguments.
func (w *workplace) expectSameReview(address, line string) {
	w.t.Helper()
	fields, words := elements(w.t, w.open(address), "input"), pastetest.Words(w.t, line)
	for _, field := range fields {
		if i := slices.Index(words, "--"+field["name"]); i > 0 && field["type"] == "hidden" && field["value"] != words[i+1] {
			w.t.Errorf("the status offers %s, but its button opens %s with %s=%s", line, address, field["name"], field["value"])
		}
	}
}

// commandEffects are the keys in effects of the commands that change something.
var commandEffects = map[string]string{
	"advance": "advance", "pause": "pause", "resume": "resume", "retry": "retry", "revert --to": "revert",
	"migration abandon": "abandon", "migration withdraw": "withdraw", "migration skip --plan": "skip", "migration retire": "retire",
	"gate override --gate --reason": "accept", "node declare-lost --reason": "accept",
	"migration repair": "repair", "node restore": "node", "node accept": "node", "node restart": "node", "node add": "node", "node replace": "node",
}

// commandOutputs are parts of what the other commands print, taken from the simulated cluster.
var commandOutputs = map[string]string{
	"status --all":       "broker1",
	"preflight":          "MIG202",
	"quorum status":      "3001",
	"node logs":          "kafka.server",
	"node file":          "broker.id=2",
	"migration compare":  "payments",
	"migration history":  colleague,
	"migration evidence": "evidence.json",
}

// findingExits are the exit codes with which a check reports the problem that it was offered for.
var findingExits = map[string]int{"preflight": exitRefused, "migration compare": exitRefused, "quorum status": exitDegraded}

// runOffered runs a command as a script would: if it prints a plan, again with that plan's digest.
func (w *workplace) runOffered(words []string) {
	w.t.Helper()
	kind, args, digest := commandKind(words), slices.Clone(words[1:]), ""
	if i := slices.Index(args, "ID"); i > 0 { // declare-lost, whose advice is to stop the broker first
		id := w.status().Problems[0].Nodes[0]
		w.stopBroker(id)
		args[i] = fmt.Sprint(id)
	}
	output, err := w.run(args)
	if err != nil && exitCode(err) == exitWaiting {
		if flags := approvalFlag.FindStringSubmatch(err.Error()); flags != nil {
			digest = flags[1]
			output, err = w.run(append(args, strings.Fields(flags[0])...))
		}
	}
	_, refused := errors.AsType[*client.Refusal](err)
	effect, changes := commandEffects[kind]
	want, reads := commandOutputs[kind]
	switch {
	case !changes && !reads:
		w.t.Errorf("add the expected effect or output of %s", kind)
	case err == nil:
	case !refused && exitCode(err) == findingExits[kind]:
	case !refused && exitCode(err) == exitWaiting && w.status().Approvals.Half(digest):
	default:
		w.t.Errorf("%s exits %d: %v", words, exitCode(err), err)
	}
	if changes {
		w.expectEffect(w.name, effect, digest)
	} else if !strings.Contains(output, want) {
		w.t.Errorf("%s does not print %q:\n%s", words, want, output)
	}
}

func (w *workplace) run(args []string) (string, error) {
	var stdout, stderr bytes.Buffer
	root := newRootCommand()
	root.SetArgs(args)
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	err := root.ExecuteContext(w.t.Context())
	return stdout.String(), err
}
