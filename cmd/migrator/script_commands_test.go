package main

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// keepDigest puts the digest of the JSON document on stdout into DIGEST.
func keepDigest(ts *testscript.TestScript, _ bool, _ []string) {
	var doc struct{ Digest string }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &doc))
	ts.Setenv("DIGEST", doc.Digest)
}

// postForm presses a button of the dashboard: form PATH FIELDS
func postForm(ts *testscript.TestScript, _ bool, args []string) {
	answer, err := http.Post(ts.Getenv("MIGRATOR_SERVER")+args[0], "application/x-www-form-urlencoded", strings.NewReader(args[1]))
	ts.Check(err)
	ts.Check(answer.Body.Close())
	if answer.StatusCode != http.StatusOK {
		ts.Fatalf("HTTP %s", answer.Status)
	}
}
