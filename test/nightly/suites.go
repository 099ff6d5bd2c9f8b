package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/goccy/go-yaml"
)

const suitesFile = "test/nightly/suites.yaml"

// suite is one entry of suites.yaml.
type suite struct {
	Name    string   `yaml:"name"`
	Prepare string   `yaml:"prepare"`
	Package string   `yaml:"package"`
	Tests   []string `yaml:"tests"`
	Run     string   `yaml:"run"`
	// Background marks a command without real-time deadlines, which can use idle CPU time.
	Background bool `yaml:"background"`

	group group
	// candidate is the oldest commit whose passes count for the next release, or empty for any.
	candidate string
}

// loadSuites reads the suites of the checkout at root, in the order of their groups.
func loadSuites(root string) ([]suite, error) {
	text, err := os.ReadFile(filepath.Join(root, suitesFile))
	if err != nil {
		return nil, err
	}
	var file struct {
		Candidate string              `yaml:"candidate"`
		Areas     map[string][]string `yaml:"areas"`
		Groups    []group             `yaml:"groups"`
		Suites    []suite             `yaml:"suites"`
	}
	if err := yaml.UnmarshalWithOptions(text, &file, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("%s: %w", suitesFile, err)
	}
	for i := range file.Suites {
		file.Suites[i].candidate = file.Candidate
	}
	var ordered []suite
	for _, g := range file.Groups {
		g.Covers = expand(g.Covers, file.Areas)
		if err := g.adopt(root, file.Suites); err != nil {
			return nil, fmt.Errorf("%s: group %q: %w", suitesFile, g.Name, err)
		}
		ordered = append(ordered, slices.DeleteFunc(slices.Clone(file.Suites), func(s suite) bool { return s.group.Name != g.Name })...)
	}
	for i, s := range file.Suites {
		if err := s.validate(file.Suites[:i]); err != nil {
			return nil, fmt.Errorf("%s: suite %q: %w", suitesFile, s.Name, err)
		}
	}
	return ordered, nil
}

var (
	validName = regexp.MustCompile(`^[a-z][a-z-]*$`)
	errName   = errors.New("give it a unique name of lowercase letters and hyphens")
)

func (s suite) validate(earlier []suite) error {
	listsTests := s.Package != "" && len(s.Tests) > 0 && s.Run == ""
	runsCommand := s.Package == "" && len(s.Tests) == 0 && s.Run != ""
	switch {
	case !validName.MatchString(s.Name) || slices.ContainsFunc(earlier, func(e suite) bool { return e.Name == s.Name }):
		return errName
	case !listsTests && !runsCommand:
		return errors.New("set either package and tests, or run")
	case s.Background && !runsCommand:
		return errors.New("set background only together with run")
	case s.group.Name == "":
		return errors.New("add it to a group")
	}
	return nil
}

// affectedBy reports whether a change to a file calls for the suite.
func (s suite) affectedBy(root, file string) bool {
	if s.Package == "" || !matches(s.Package, file) {
		return s.group.covers(file)
	}
	// Suites share a package. A file belongs to those whose tests it has, and a helper to all.
	text, _ := os.ReadFile(filepath.Join(root, file)) // a deleted file has no tests
	declares := func(prefix string) bool { return bytes.Contains(text, []byte("func "+prefix)) }
	isHelper := !declares("Test") || declares("TestMain(")
	return isHelper || slices.ContainsFunc(s.Tests, func(name string) bool { return declares(name + "(") })
}

// firstAffecting returns the first of the files that affects the suite, or "".
func (s suite) firstAffecting(root string, files []string) string {
	if i := slices.IndexFunc(files, func(file string) bool { return s.affectedBy(root, file) }); i >= 0 {
		return files[i]
	}
	return ""
}
