package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	testFunc    = regexp.MustCompile(`(?ms)^func (Test\w+)\(t \*testing\.T\) \{\n(.*?)^\}`)
	nightlyOnly = regexp.MustCompile(`\b(nightly|wantsHosts)\(t\)|\bisNightly\(\)`)
)

// A test that `make test` skips and no suite lists would never run.
func TestNightlySuites_ListEveryNightlyTest(t *testing.T) {
	table, err := os.ReadFile("../nightly/suites.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed, packageOf := map[string]bool{}, map[string]string{}
	for line := range strings.Lines(string(table)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		if len(fields) != 3 || packageOf[fields[0]] != "" && packageOf[fields[0]] != fields[1] {
			t.Fatalf("%q: want suite, package and test, with one package per suite", line)
		}
		listed[fields[1]+" "+fields[2]], packageOf[fields[0]] = true, fields[1]
	}
	for _, pkg := range []string{"test/hosts", "test/lab"} {
		files, _ := filepath.Glob("../../" + pkg + "/*_test.go")
		for _, path := range files {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range testFunc.FindAllStringSubmatch(string(text), -1) {
				if nightlyOnly.MatchString(m[2]) && !listed[pkg+" "+m[1]] {
					t.Errorf("%s in %s is in no suite of test/nightly/suites.txt", m[1], pkg)
				}
				delete(listed, pkg+" "+m[1])
			}
		}
	}
	for name := range listed {
		t.Errorf("test/nightly/suites.txt lists %s, which does not exist", name)
	}
}
