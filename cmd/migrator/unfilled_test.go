package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// The package instructs users to run init on the file that it installed.
func TestInit_OverwritesOnlyUnmodifiedTemplate(t *testing.T) {
	for _, c := range []struct {
		name, existing string
		want           error
	}{
		{"unmodified template", string(configTemplate), nil},
		{"edited template", string(configTemplate) + "# zk1 moves on Monday\n", fs.ErrExist},
		{"empty", "", fs.ErrExist},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "migrations.yaml")
			if err := os.WriteFile(path, []byte(c.existing), 0o644); err != nil {
				t.Fatal(err)
			}
			if err := writeFilled(path, []byte("drafted")); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			want := "drafted"
			if c.want != nil {
				want = c.existing
			}
			if got, err := os.ReadFile(path); err != nil || string(got) != want {
				t.Errorf("file contains %q, %v, want %q", got, err, want)
			}
		})
	}
}
