package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// A mention ends at its closing quote, or where the rest of the message is appended.
var mention = regexp.MustCompile("`migrator ([a-z][^`|>]*)")

var variableSubcommand = regexp.MustCompile(`^migrator (node|quorum|fleet) %v`)

// Messages for rare faults are seldom seen, so a renamed command or flag would go unnoticed.
func TestCommandsInMessagesExist(t *testing.T) {
	files, mentions := token.NewFileSet(), 0
	patterns := map[ast.Node]bool{}
	check := func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && strings.HasPrefix(types.ExprString(call.Fun), "cmdline.") {
			for _, argument := range call.Args {
				patterns[argument] = true
			}
		}
		literal, ok := n.(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING {
			return true
		}
		text, err := strconv.Unquote(literal.Value)
		if err != nil {
			t.Fatal(err)
		}
		if patterns[n] && !variableSubcommand.MatchString(text) {
			text = "`" + text
		}
		for _, found := range mention.FindAllStringSubmatch(text, -1) {
			mentions++
			if err := validateCommandLine(strings.Fields(found[1]), false); err != nil {
				t.Errorf("%s: migrator %s: %v", files.Position(literal.Pos()), found[1], err)
			}
		}
		return true
	}
	for _, dir := range []string{".", "../../internal", "../../web"} {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err == nil {
				ast.Inspect(file, check)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if mentions < 50 {
		t.Errorf("found only %d commands; check the directories", mentions)
	}
}
