package main

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
)

// warnOfOtherConfig reports that commands in this directory and the service read different
// configurations. It stays silent if it cannot read both, as on another host, and while the
// service's file is the package's placeholder.
func warnOfOtherConfig(w io.Writer, local, service string) {
	ours, err := limit.ConfigFile.ReadFile(local)
	if err != nil {
		return
	}
	if info, err := os.Stat(service); err != nil || !info.Mode().IsRegular() {
		return
	}
	theirs, err := limit.ConfigFile.ReadFile(service)
	if err != nil || bytes.Equal(ours, theirs) || bytes.Equal(theirs, configTemplate) {
		return
	}
	fmt.Fprintf(w, "warning: ./%s differs from %s. The service reads the latter; validate, preflight and plan read the former unless you pass --config.\n", local, sanitize.Line(service))
}
