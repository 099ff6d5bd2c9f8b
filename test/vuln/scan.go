package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// scan is the result of govulncheck, by advisory ID.
type scan struct {
	summaries map[string]string
	called    map[string]finding
}

type finding struct {
	OSV          string
	FixedVersion string `json:"fixed_version"`
	// Trace begins at the vulnerable code. It has no function if that code is never called.
	Trace []struct{ Module, Function string }
}

func (f finding) component() string {
	if module := f.Trace[0].Module; module != "stdlib" {
		return module
	}
	return "Go"
}

func readScan(in io.Reader) (scan, error) {
	s := scan{summaries: map[string]string{}, called: map[string]finding{}}
	for decoder := json.NewDecoder(in); ; {
		var message struct {
			OSV     struct{ ID, Summary string }
			Finding finding
		}
		if err := decoder.Decode(&message); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return scan{}, fmt.Errorf("read the JSON output of govulncheck: %w", err)
		}
		if message.OSV.ID != "" {
			s.summaries[message.OSV.ID] = message.OSV.Summary
		}
		if f := message.Finding; len(f.Trace) > 0 && f.Trace[0].Function != "" {
			s.called[f.OSV] = f
		}
	}
	// A scan also lists the advisories that are already fixed, so a clean one is not empty.
	if len(s.summaries) == 0 {
		return scan{}, errors.New("govulncheck read no advisories: check VULN_DB")
	}
	return s, nil
}
