package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func TestTheFileThatNobodyNamesIsSaidWhereItCouldBeAnother(t *testing.T) {
	dir := t.TempDir()
	here, system := filepath.Join(dir, "migrations.yaml"), filepath.Join(dir, "etc.yaml")
	for _, row := range []struct {
		there       []string
		want, says  string
		named, fail string
	}{
		{there: []string{here}, want: here},
		{there: []string{system}, want: system, says: "reading " + system},
		{there: []string{here, system}, want: here, says: "reading " + here},
		{there: []string{here, system}, named: "mine.yaml", want: "mine.yaml"},
		{fail: "migrator init"},
	} {
		for _, path := range []string{here, system} {
			_ = os.Remove(path) // of the row before
			if slices.Contains(row.there, path) {
				if err := os.WriteFile(path, nil, 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
		var said bytes.Buffer
		cmd := &cobra.Command{}
		cmd.SetErr(&said)
		got, err := chooseConfig(cmd, row.named, []string{here, system})
		if got != row.want || !strings.HasPrefix(said.String(), row.says) || (row.says == "") != (said.Len() == 0) {
			t.Errorf("%v, named %q: %q, said %q", row.there, row.named, got, said.String())
		}
		if (err != nil) != (row.fail != "") || err != nil && !strings.Contains(err.Error(), row.fail) {
			t.Errorf("%v: %v, want %q", row.there, err, row.fail)
		}
	}
}

// A flag that takes ~ for a name makes a folder of it. Whoever adds a flag says here
// that it names no path, or makes it one.
func TestEveryFlagThatNamesAPathKnowsHome(t *testing.T) {
	noPaths := []string{"accept", "at", "cluster-id", "confirm", "container", "context", "digest", "format", "from", "gate", "kafka", "kind", "layout", "listen", "log-level", "name", "namespace", "phase", "plan", "properties", "reason", "revert", "revert-from", "role", "roll", "route", "scenario", "search", "server", "skip", "ssh", "statefulset", "to", "zookeeper"}
	eachCommand(newRootCommand(), func(c *cobra.Command) {
		c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() != "string" || slices.Contains(noPaths, f.Name) {
				return
			}
			if err := f.Value.Set("~bob/x"); err == nil {
				t.Errorf("%s --%s takes ~ for a name", c.CommandPath(), f.Name)
			}
		})
	})
}
