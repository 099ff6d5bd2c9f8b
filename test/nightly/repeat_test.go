package main

import (
	"errors"
	"strings"
	"testing"
)

// The ignored file broken selects how TestB fails.
const threeTests = `package p

import (
	"os"
	"strings"
	"testing"
)

func record(t *testing.T) (repeated bool) {
	ran, _ := os.ReadFile("../ran")
	os.WriteFile("../ran", append(ran, t.Name()+" "...), 0o644)
	return strings.Contains(string(ran), t.Name())
}

func TestA(t *testing.T) { record(t) }

func TestB(t *testing.T) {
	fault, _ := os.ReadFile("../broken")
	if repeated := record(t); len(fault) == 0 || repeated && string(fault) != "always" {
		return
	}
	if string(fault) == "panic" {
		panic("broken")
	}
	t.Run("sub", func(t *testing.T) { t.Error(string(fault)) })
}

func TestC(t *testing.T) { record(t) }
`

const (
	listedTests = "package: p, tests: [TestA, TestB, TestC]"
	testCommand = `run: '"$GO" test -vet=off -count=1 "$@" ./p'`
)

func checkoutWithTests(t *testing.T, definition, fault string) checkout {
	c := newCheckout(t, "groups: [{name: one, tier: area, covers: [a], suites: [alpha]}]\nsuites: [{name: alpha, "+definition+"}]\n")
	c.write("go.mod", "module example\n")
	c.write("p/p_test.go", threeTests)
	c.write("broken", fault)
	c.commit()
	return c
}

func TestRun_RepeatsOnlyTheFailedTest(t *testing.T) {
	for name, tc := range map[string]struct{ definition, fault, ran, flaky string }{
		"listed":           {listedTests, "once", "TestA TestB TestC TestB", "TestB"},
		"command":          {testCommand, "once", "TestA TestB TestC TestB", "TestB"},
		"panic in command": {testCommand, "panic", "TestA TestB", ""},
		"no test matches":  {strings.Replace(testCommand, "./p", "-run Gone ./p", 1), "", "", ""},
		"data race":        {testCommand, "WARNING: DATA RACE", "TestA TestB TestC", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := checkoutWithTests(t, tc.definition, tc.fault)
			var out strings.Builder
			c.out = &out
			err := c.runs(selection{}, tc.ran)
			flaky := strings.Join(c.states()[0].Flaky, " ")
			passes := tc.flaky != ""
			if flaky != tc.flaky || (err == nil) != passes || strings.Contains(out.String(), "FLAKY: TestB") != passes {
				t.Errorf("flaky %q, error %v:\n%s", flaky, err, &out)
			}
		})
	}
}

func TestFailed_CompletesTheEarlierRunAfterAFix(t *testing.T) {
	c := checkoutWithTests(t, listedTests, "always")
	if err := c.runs(selection{}, "TestA TestB TestC TestB"); !errors.Is(err, errFailed) {
		t.Fatalf("a test that failed twice ended the run with %v", err)
	}
	tested, _ := git(c.root, "rev-parse", "HEAD")
	c.write("broken", "")
	c.write("a/x.go", "package fixed\n")
	c.commit()
	c.passes(selection{failed: true}, "TestB")
	if s := c.states()[0]; s.Commit != tested || s.whyUnproven() != "" || len(s.Flaky) > 0 {
		t.Errorf("recorded %+v, want a pass of %s", s.result, tested)
	}
	c.passes(selection{failed: true}, "")
	c.git("checkout", "-q", tested)
	if c.states()[0].outdated == "" {
		t.Error("the commit without the fix counts as passed")
	}
}
