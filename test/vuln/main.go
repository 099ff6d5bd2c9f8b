// Command vuln reads the JSON output of govulncheck from stdin, and fails if migrator calls
// vulnerable code. govulncheck cannot exclude an advisory, so one without a fix would fail every run.
package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
)

// exceptions lists advisories that have no fix and do not affect migrator, with the reason.
// Each needs a row in docs/security.md, and a test that fails if its reason stops being true.
var exceptions = map[string]string{
	"GO-2026-6872": "only trusted proxies can set the client's address (TestClientAddress_TrustsOnlyKnownProxies)",
	"GO-2026-6875": "Echo's proxy middleware is not used (TestEcho_UsesOnlyReviewedMiddleware)",
}

func main() {
	if err := check(os.Stdin, os.Stdout, exceptions); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func check(in io.Reader, out io.Writer, exceptions map[string]string) error {
	s, err := readScan(in)
	if err != nil {
		return err
	}
	var problems []error
	for _, id := range slices.Sorted(maps.Keys(s.called)) {
		f := s.called[id]
		reason, excepted := exceptions[id]
		switch {
		case f.FixedVersion != "":
			problems = append(problems, fmt.Errorf("%s: %s. Upgrade %s to %s or later", id, s.summaries[id], f.component(), f.FixedVersion))
		case !excepted:
			problems = append(problems, fmt.Errorf("%s: %s. %s has no fix: avoid the code, or add an exception to test/vuln/main.go", id, s.summaries[id], f.component()))
		default:
			fmt.Fprintf(out, "%s does not affect migrator: %s\n", id, reason)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(exceptions)) {
		if _, found := s.called[id]; !found {
			problems = append(problems, fmt.Errorf("%s is not reported: update VULN_DB, or remove the exception from test/vuln/main.go", id))
		}
	}
	return errors.Join(problems...)
}
