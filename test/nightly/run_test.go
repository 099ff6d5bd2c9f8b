package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// Each suite appends its name to the ignored file ran. beta fails while the ignored file broken exists.
const threeSuites = `
areas:
  core: [a, b/...]
groups:
  - {name: one, tier: engine, covers: [core], suites: [alpha]}
  - {name: two, tier: area, covers: [b], suites: [beta]}
  - {name: three, tier: area, covers: [c], suites: [gamma]}
suites:
  - {name: alpha, run: "echo alpha >> ran"}
  - {name: beta, run: "echo beta >> ran; test ! -e broken"}
  - {name: gamma, run: "echo gamma >> ran"}
`

// checkout is a real git repository with a clock on which every suite takes ten minutes.
type checkout struct {
	t *testing.T
	runner
}

func newCheckout(t *testing.T, suites string) checkout {
	root := t.TempDir()
	c := checkout{t: t}
	c.runner = runner{root: root, out: io.Discard, now: func() time.Time {
		ran, _ := os.ReadFile(filepath.Join(root, "clock"))
		elapsed := time.Duration(strings.Count(string(ran), "\n")) * 10 * time.Minute
		return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(elapsed)
	}}
	c.write(suitesFile, strings.ReplaceAll(suites, ">> ran", "| tee -a clock >> ran"))
	c.write(".gitignore", "ran\nclock\nbroken\n.lab\n")
	for _, file := range []string{"a/x.go", "b/x.go", "b/sub/x.go", "c/x.go"} {
		c.write(file, "package x\n")
	}
	c.git("init", "-q")
	c.commit()
	return c
}

func (c checkout) write(file, text string) {
	c.t.Helper()
	path := filepath.Join(c.root, file)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		c.t.Fatal(err)
	}
}

func (c checkout) git(args ...string) {
	c.t.Helper()
	if _, err := git(c.root, append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}, args...)...); err != nil {
		c.t.Fatal(err)
	}
}

// commits gives each commit its own date.
var commits atomic.Int64

func (c checkout) commit() {
	c.git("add", "-A")
	c.git("commit", "-qm", "change", fmt.Sprint("--date=", 1_700_000_000+commits.Add(1)))
}

func (c checkout) states() []state {
	c.t.Helper()
	states, err := loadStates(c.root)
	if err != nil {
		c.t.Fatal(err)
	}
	return states
}

func (c checkout) publish() error { return publish(c.root, c.states()) }

// runs checks which suites a selection runs, and returns the error of the run.
func (c checkout) runs(sel selection, want string) error {
	c.t.Helper()
	c.write("ran", "")
	failure := c.runAll(c.t.Context(), c.states(), sel)
	ran, _ := os.ReadFile(filepath.Join(c.root, "ran"))
	if got := strings.Join(strings.Fields(string(ran)), " "); got != want {
		c.t.Fatalf("%+v ran %q, want %q (%v)", sel, got, want, failure)
	}
	return failure
}

func (c checkout) passes(sel selection, want string) {
	c.t.Helper()
	if err := c.runs(sel, want); err != nil {
		c.t.Fatal(err)
	}
}

var affected = selection{affected: true}

func TestAffected_RunsTheSuitesOfChangedPaths(t *testing.T) {
	c := newCheckout(t, threeSuites)
	c.passes(affected, "alpha beta gamma")
	c.passes(affected, "")
	if err := c.publish(); err != nil {
		t.Fatal(err)
	}
	c.commit() // the results themselves affect nothing
	c.passes(affected, "")

	c.write("b/sub/x.go", "package y\n")
	c.commit()
	c.passes(affected, "alpha")

	c.git("mv", "c/x.go", "a/moved.go")
	c.write("c/README", "")
	c.commit()
	c.passes(affected, "gamma alpha")
}

func TestAffected_UncommittedChangesRunButProveNothing(t *testing.T) {
	c := newCheckout(t, threeSuites)
	c.passes(affected, "alpha beta gamma")
	before, _ := loadResults(c.root)
	c.write("c/new.go", "package x\n")
	c.passes(affected, "gamma")
	if after, _ := loadResults(c.root); !reflect.DeepEqual(after, before) {
		t.Errorf("recorded %+v for an uncommitted change", after["gamma"])
	}
}

func TestAffected_APassIsOutdatedByAFailureANewDefinitionOrALostCommit(t *testing.T) {
	c := newCheckout(t, threeSuites)
	c.passes(affected, "alpha beta gamma")
	c.write("broken", "")
	if err := c.runs(selection{names: []string{"beta", "gamma"}}, "beta gamma"); !errors.Is(err, errFailed) {
		t.Errorf("a failed suite ended the run with %v", err)
	}
	if results, _ := loadResults(c.root); results["beta"].Commit == "" {
		t.Error("a failure erased the last pass")
	}
	if err := os.Remove(filepath.Join(c.root, "broken")); err != nil {
		t.Fatal(err)
	}
	c.passes(affected, "beta")

	for name, edit := range map[string]func(*result){
		"alpha": func(r *result) { r.Definition = "other" },
		"gamma": func(r *result) { r.Commit = strings.Repeat("1", 40) },
	} {
		if err := updateResult(c.root, name, edit); err != nil {
			t.Fatal(err)
		}
		c.passes(affected, name)
	}
}

func TestBudget_RunsTheStalestFirstAndResumes(t *testing.T) {
	c := newCheckout(t, threeSuites)
	budget := selection{budget: 25 * time.Minute}
	c.write("broken", "")
	c.passes(budget, "alpha") // the cost of the others is unknown
	if err := c.runs(budget, "beta"); err == nil {
		t.Error("beta passed")
	}
	c.passes(budget, "gamma")
	if err := os.Remove(filepath.Join(c.root, "broken")); err != nil {
		t.Fatal(err)
	}
	c.passes(budget, "beta")
	c.passes(budget, "")

	c.write("c/x.go", "package y\n")
	c.commit()
	c.passes(budget, "gamma alpha")
	c.passes(budget, "beta")
}

func TestRun_AnInterruptionRecordsNothing(t *testing.T) {
	c := newCheckout(t, threeSuites)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, passed := c.run(ctx, state{suite: suite{Name: "alpha", Run: "true"}}); passed {
		t.Error("an interrupted suite passed")
	}
	if results, err := loadResults(c.root); err != nil || len(results) > 0 {
		t.Errorf("results %v, %v", results, err)
	}
}

func TestRun_EveryListedTestMustPass(t *testing.T) {
	c := newCheckout(t, threeSuites)
	c.write("go.mod", "module example\n")
	c.write("p/p_test.go", "package p\n\nimport \"testing\"\n\nfunc TestPasses(t *testing.T) {}\n\nfunc TestSkips(t *testing.T) { t.Skip() }\n")
	for test, want := range map[string]bool{"TestPasses": true, "TestSkips": false, "TestIsGone": false} {
		if summary, passed := c.run(t.Context(), state{suite: suite{Name: "p", Package: "p", Tests: []string{test}}}); passed != want {
			t.Errorf("%s: %s", test, summary)
		}
	}
}

func TestAffectedBy_ASuiteOfListedTests(t *testing.T) {
	c := newCheckout(t, threeSuites)
	c.write("lab/mine_test.go", "func TestMine(t *testing.T) {\n\tmine()\n}\n")
	c.write("lab/other_test.go", "func TestOther(t *testing.T) {\n\tother()\n}\n")
	c.write("lab/helper_test.go", "func helper() {}\n")
	s := suite{Package: "lab", Tests: []string{"TestMine"}, group: group{Covers: []string{"a", "!a/quorum*"}}}
	for file, want := range map[string]bool{
		"lab/mine_test.go": true, "lab/helper_test.go": true, "lab/deleted_test.go": true, "lab/testdata/x": true, "lab/other_test.go": false,
		"a/x.go": true, "a/x_test.go": false, "a/testdata/x": false, "a/sub/x.go": false, "ab/x.go": false, "a/quorum_x.go": false,
		"go.sum": false, "internal/base/buildinfo/RELEASE": false,
	} {
		if got := s.affectedBy(c.root, file); got != want {
			t.Errorf("%s: affected is %t", file, got)
		}
	}
}

func TestLoad_RejectsBadInput(t *testing.T) {
	c := newCheckout(t, threeSuites)
	for _, sel := range []selection{{names: []string{"alpha", "delta"}}, {groups: []string{"delta"}}, {files: []string{"a", "delta"}}, {since: "delta"}} {
		if err := c.runs(sel, ""); err == nil || !strings.Contains(err.Error(), "delta") {
			t.Errorf("%+v: %v", sel, err)
		}
	}
	if err := c.runs(selection{since: "HEAD"}, ""); err == nil {
		t.Error("an empty change was accepted")
	}
	for _, edit := range []struct{ from, to, named string }{
		{"covers: [c]", "covers: [gone]", "gone"},
		{"covers: [c]", "covers: [c/gone*]", "gone"},
		{"covers: [c], ", "", "three"},
		{"tier: engine", "tier: weekly", "one"},
		{"name: two", "name: one", "one"},
		{"[gamma]", "[gamma, beta]", "beta"},
		{"gamma, run", "gamma, rnu", "rnu"},
		{"gamma, run", "gamma, package: a, run", "gamma"},
		{"\nsuites:", "\nsuites:\n  - {name: bare, run: y}", "bare"},
		{"\nsuites:", "\nsuites:\n  - {name: alpha, run: y}", "alpha"},
	} {
		c.write(suitesFile, strings.Replace(threeSuites, edit.from, edit.to, 1))
		if _, err := loadSuites(c.root); err == nil || !strings.Contains(err.Error(), edit.named) {
			t.Errorf("%+v: %v", edit, err)
		}
	}
}

// Each suite opens one end of a named pipe, so neither can finish alone.
func TestBackground_RunsBesideOtherSuitesAtTheLowestPriority(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PIPE", pipe)
	c := newCheckout(t, `
groups:
  - {name: one, tier: engine, covers: [a], suites: [alpha, beta]}
suites:
  - {name: alpha, background: true, run: 'nice | timeout 120 tee "$PIPE"'}
  - {name: beta, run: 'timeout 120 cat "$PIPE" >> ran'}
`)
	c.passes(affected, "19")
	c.passes(affected, "")
}
