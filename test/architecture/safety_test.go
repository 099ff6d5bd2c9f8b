package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// The page backs each guarantee with a test, so a renamed or deleted test must change the page.
func TestSafetyPage_NamesExistingTests(t *testing.T) {
	root := filepath.Join("..", "..")
	page, err := os.ReadFile(filepath.Join(root, "docs", "reference", "guarantees.md"))
	if err != nil {
		t.Fatal(err)
	}
	declared, declaration := map[string]bool{}, regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	for _, pattern := range []string{"test/*/*_test.go", "internal/*/*_test.go", "internal/*/*/*_test.go"} {
		files, _ := filepath.Glob(filepath.Join(root, pattern)) // the patterns are valid
		for _, name := range files {
			source, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, match := range declaration.FindAllSubmatch(source, -1) {
				declared[string(match[1])] = true
			}
		}
	}
	named := regexp.MustCompile("`(Test\\w+)`").FindAllSubmatch(page, -1)
	if len(named) == 0 {
		t.Fatal("the page names no test")
	}
	for _, match := range named {
		if !declared[string(match[1])] {
			t.Errorf("%s does not exist", match[1])
		}
	}
}
