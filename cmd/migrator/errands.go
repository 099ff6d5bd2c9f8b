package main

import (
	"fmt"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/shellquote"
	"migrator/internal/engine/status"
)

// writeErrands prints what a person is to do by hand, in order.
func writeErrands(b *strings.Builder, s status.Status) {
	for _, e := range s.Manual {
		when := "next"
		if e.Now {
			when = "NOW"
		}
		fmt.Fprintf(b, "  manual action (%s): %s\n", when, e.Do)
		if len(e.Argv) > 0 {
			fmt.Fprintf(b, "    command: %s\n", shellquote.Join(e.Argv))
		}
		if e.File != "" {
			fmt.Fprintf(b, "    file: download it with %s (SHA-256 %s) and install it as %s; put the copy into %s\n", cmdline.For(s.Name, "migrator node file --node %v", e.Node).Code(), e.SHA256, e.Path, e.Folder)
		}
		if e.Seen != "" {
			fmt.Fprintf(b, "    observed: %s\n", e.Seen)
		}
	}
}
