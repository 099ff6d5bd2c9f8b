package main

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
)

const suitesFile = "test/nightly/suites.yaml"

// suite is one entry of suites.yaml.
type suite struct {
	Name    string   `yaml:"name"`
	Covers  []string `yaml:"covers"`
	Prepare string   `yaml:"prepare"`
	Package string   `yaml:"package"`
	Tests   []string `yaml:"tests"`
	Run     string   `yaml:"run"`
	// Background marks a command without real-time deadlines, which can use idle CPU time.
	Background bool `yaml:"background"`
}

// loadSuites reads the suites of the checkout at root, with their areas replaced by paths.
func loadSuites(root string) ([]suite, error) {
	text, err := os.ReadFile(filepath.Join(root, suitesFile))
	if err != nil {
		return nil, err
	}
	var file struct {
		Areas  map[string][]string `yaml:"areas"`
		Suites []suite             `yaml:"suites"`
	}
	if err := yaml.UnmarshalWithOptions(text, &file, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("%s: %w", suitesFile, err)
	}
	for i, s := range file.Suites {
		var paths []string
		for _, name := range s.Covers {
			if area, ok := file.Areas[name]; ok {
				paths = append(paths, area...)
			} else {
				paths = append(paths, name)
			}
		}
		file.Suites[i].Covers = paths
		if err := file.Suites[i].validate(root, file.Suites[:i]); err != nil {
			return nil, fmt.Errorf("%s: suite %q: %w", suitesFile, s.Name, err)
		}
	}
	return file.Suites, nil
}

var suiteName = regexp.MustCompile(`^[a-z][a-z-]*$`)

func (s suite) validate(root string, earlier []suite) error {
	listsTests := s.Package != "" && len(s.Tests) > 0 && s.Run == ""
	runsCommand := s.Package == "" && len(s.Tests) == 0 && s.Run != ""
	switch {
	case !suiteName.MatchString(s.Name) || slices.ContainsFunc(earlier, func(e suite) bool { return e.Name == s.Name }):
		return errors.New("give it a unique name of lowercase letters and hyphens")
	case !listsTests && !runsCommand:
		return errors.New("set either package and tests, or run")
	case s.Background && !runsCommand:
		return errors.New("set background only together with run")
	case len(s.Covers) == 0:
		return errors.New("list the paths that it covers")
	}
	for _, pattern := range s.Covers {
		if _, err := os.Stat(filepath.Join(root, strings.TrimSuffix(pattern, "/..."))); err != nil {
			return fmt.Errorf("covers %q, which is neither an area nor a path", pattern)
		}
	}
	return nil
}

// matches reports whether a pattern of `covers` includes a file.
func matches(pattern, file string) bool {
	if dir, recursive := strings.CutSuffix(pattern, "/..."); recursive {
		return strings.HasPrefix(file, dir+"/")
	}
	return file == pattern || path.Dir(file) == pattern || strings.HasPrefix(file, pattern+"/testdata/")
}

// affectedBy reports whether a change to a file can change the result of the suite.
func (s suite) affectedBy(root, file string) bool {
	covered := slices.ContainsFunc(s.Covers, func(pattern string) bool { return matches(pattern, file) })
	switch {
	case file == "go.mod" || file == "go.sum":
		return true
	case s.Run != "":
		return covered
	case matches(s.Package, file):
		// Suites share a package. A file belongs to those whose tests it has, and a helper to all.
		tests := testsIn(filepath.Join(root, file))
		return len(tests) == 0 || slices.ContainsFunc(s.Tests, func(name string) bool { return tests[name] != "" })
	default:
		return covered && !strings.HasSuffix(file, "_test.go") && !strings.Contains(file, "/testdata/")
	}
}

var testFunc = regexp.MustCompile(`(?ms)^func (Test\w+)\(t \*testing\.T\) \{\n(.*?)^\}`)

// testsIn returns the bodies of a file's tests by name. A deleted file has none.
func testsIn(file string) map[string]string {
	text, _ := os.ReadFile(file)
	tests := map[string]string{}
	for _, m := range testFunc.FindAllStringSubmatch(string(text), -1) {
		tests[m[1]] = m[2]
	}
	return tests
}
