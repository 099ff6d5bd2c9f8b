package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/preflight"
	"migrator/internal/preflight/draft"
	"migrator/internal/preflight/findings"
)

// unfilledCommand matches a command that init could not discover, and that no read runs.
var unfilledCommand = regexp.MustCompile(`(?m)^( *(?:start|stop|kill):) ` + draft.Mark + `.*`)

// deriveSecurity completes what the generated file needs for a secured cluster. It writes nothing.
func deriveSecurity(ctx context.Context, out string, c draft.Cluster) (_ draft.Cluster, err error) {
	if c.Dir, err = filepath.Abs(filepath.Dir(out)); err != nil {
		return c, err
	}
	if c = c.WithOwnLogins(); !c.Authorizes() || c.GeneratesLogins() {
		return c, nil
	}
	// Preflight derives the principals from certificates and logins. If it cannot run yet, MIG336 prints the list later.
	file, err := config.Parse(out, unfilledCommand.ReplaceAll([]byte(draft.YAML(c)), []byte(`$1 ["false"]`)))
	if err != nil {
		return c, nil
	}
	if survey, err := preflight.Identities(ctx, file.Migrations[0]); err == nil {
		c.SuperUsers = findings.SuperUsers(survey)
	}
	return c, nil
}

// writeCredentials writes the generated secrets, and asks for those that init cannot make.
func writeCredentials(w io.Writer, c draft.Cluster) error {
	var report strings.Builder
	if _, err := writeGenerated(&report, c.Dir, draft.CredentialFiles(c, rand.Text)...); err != nil {
		return err
	}
	if files := c.KeyFiles(); len(files) > 0 && c.Quorum == nil {
		fmt.Fprintf(&report, "Put these files on each controller's host, with a certificate or a Kerberos principal for that host: %s\n",
			sanitize.Line(strings.Join(files, ", ")))
	}
	_, err := io.WriteString(w, report.String())
	return err
}
