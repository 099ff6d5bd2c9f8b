package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSince_RunsEachAffectedSuiteOnceForAChange(t *testing.T) {
	c := newCheckout(t, threeSuites)
	c.git("tag", "base")
	change := selection{affected: true, since: "base"}
	c.write("a/x.go", "package y\n")
	c.commit()
	c.passes(change, "alpha") // the others have never passed, but this change does not affect them
	c.passes(selection{groups: []string{"three"}}, "gamma")

	c.git("commit", "-q", "--amend", "-m", "reworded")
	c.write("a/x.go", "package z\n")
	c.write("c/x.go", "package z\n")
	c.commit()
	c.passes(change, "gamma") // its pass preceded the change to its area
	c.passes(change, "")
	c.passes(selection{affected: true, since: "HEAD~"}, "alpha")
}

func TestRelease_NeedsEverySuiteAndPublishesTheResults(t *testing.T) {
	c := newCheckout(t, strings.Replace(threeSuites, "three, tier: area", "three, tier: release", 1))
	c.passes(selection{}, "alpha beta gamma")
	if changes, err := git(c.root, "status", "--short"); changes != "" || err != nil {
		t.Errorf("a run left something to commit: %s %v", changes, err)
	}
	c.write("c/x.go", "package y\n")
	c.commit()
	c.passes(affected, "")

	candidate, err := git(c.root, "rev-parse", "HEAD")
	suites, readErr := os.ReadFile(filepath.Join(c.root, suitesFile))
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	c.write(suitesFile, "candidate: "+candidate+"\n"+string(suites))
	c.commit()
	c.passes(selection{names: []string{"alpha"}}, "alpha")
	if err := c.publish(); err == nil || !strings.Contains(err.Error(), `"beta gamma"`) {
		t.Errorf("accepted passes that precede the candidate: %v", err)
	}
	c.commit()
	if err := os.Remove(filepath.Join(c.root, localResults)); err != nil { // as on another host
		t.Fatal(err)
	}
	c.passes(affected, "beta gamma")
	if err := errors.Join(c.publish(), os.Remove(filepath.Join(c.root, localResults))); err != nil {
		t.Fatal(err)
	}
	c.passes(affected, "")
}
