package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const repository = "../.."

func ourSuites(t *testing.T) []suite {
	t.Helper()
	suites, err := loadSuites(repository)
	if err != nil {
		t.Fatal(err)
	}
	return suites
}

// goFiles are relative to the repository.
func goFiles(t *testing.T) []string {
	t.Helper()
	var files []string
	for _, top := range []string{"cmd", "internal", "test", "web"} {
		err := fs.WalkDir(os.DirFS(repository), top, func(file string, d fs.DirEntry, err error) error {
			if err == nil && (d.Name() == "testdata" || d.Name() == "node_modules") {
				return fs.SkipDir
			}
			if strings.HasSuffix(file, ".go") {
				files = append(files, file)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// A test that `make test` skips and no suite lists would never run.
func TestSuites_ListEveryNightlyTest(t *testing.T) {
	nightlyOnly := regexp.MustCompile(`\b(nightly|requireHosts)\(t\)|\bisNightly\(\)`)
	listed, packages := map[string]bool{}, map[string]bool{}
	for _, s := range ourSuites(t) {
		packages[s.Package] = true
		for _, name := range s.Tests {
			listed[s.Package+" "+name] = true
		}
	}
	for _, file := range goFiles(t) {
		pkg := filepath.Dir(file)
		if !packages[pkg] {
			continue
		}
		for name, body := range testsIn(filepath.Join(repository, file)) {
			if nightlyOnly.MatchString(body) && !listed[pkg+" "+name] {
				t.Errorf("%s in %s is in no suite of %s", name, pkg, suitesFile)
			}
			delete(listed, pkg+" "+name)
		}
	}
	for name := range listed {
		t.Errorf("%s lists %s, which does not exist", suitesFile, name)
	}
}

func TestSuites_CoverEverySourceFile(t *testing.T) {
	suites := ourSuites(t)
	for _, file := range goFiles(t) {
		shortOnly := strings.HasPrefix(file, "test/") || strings.HasPrefix(file, "internal/base/") || strings.HasSuffix(file, "_test.go")
		if !shortOnly && !slices.ContainsFunc(suites, func(s suite) bool { return s.group.Tier != releaseTier && s.group.covers(file) }) {
			t.Errorf("no group in %s covers %s before a release", suitesFile, file)
		}
	}
}

func TestGroups_MatchTheAreaOfAFile(t *testing.T) {
	suites := ourSuites(t)
	for file, want := range map[string]string{
		"internal/recovery/steps/logdir.go":      "quorum",
		"internal/remote/trial/trial.go":         "containers",
		"internal/phases/gates/gate_software.go": "simulation upgrades",
		"internal/phases/decide.go":              "simulation faults service",
		"internal/phases/decide_test.go":         "",
		"go.mod":                                 "",
	} {
		var groups []string
		for _, s := range suites {
			if s.affectedBy(repository, file) {
				groups = append(groups, s.group.Name)
			}
		}
		if got := strings.Join(slices.Compact(groups), " "); got != want {
			t.Errorf("%s affects %q, want %q", file, got, want)
		}
	}
}

func TestSuites_FuzzCoversEveryTarget(t *testing.T) {
	suites := ourSuites(t)
	fuzz := suites[slices.IndexFunc(suites, func(s suite) bool { return s.Name == "fuzz" })]
	for _, file := range goFiles(t) {
		text, err := os.ReadFile(filepath.Join(repository, file))
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "\nfunc Fuzz") && !fuzz.group.covers(filepath.Dir(file)+"/new.go") {
			t.Errorf("the suite fuzz does not cover %s", file)
		}
	}
}

func TestSuites_AreInTheManualAndHaveValidResults(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(repository, "docs/development/testing.md"))
	if err != nil {
		t.Fatal(err)
	}
	results, err := readResults(repository, releasedResults)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range ourSuites(t) {
		if !strings.Contains(string(page), "\n| `"+s.group.Name+"` | `"+s.Name+"` |") {
			t.Errorf("testing.md has no row for the suite %s", s.Name)
		}
		delete(results, s.Name)
	}
	for name := range results {
		t.Errorf("%s has a result of the unknown suite %s", releasedResults, name)
	}
}

var testFunc = regexp.MustCompile(`(?ms)^func (Test\w+)\(t \*testing\.T\) \{\n(.*?)^\}`)

// testsIn returns the bodies of a file's tests by name.
func testsIn(file string) map[string]string {
	text, _ := os.ReadFile(file)
	tests := map[string]string{}
	for _, m := range testFunc.FindAllStringSubmatch(string(text), -1) {
		tests[m[1]] = m[2]
	}
	return tests
}
