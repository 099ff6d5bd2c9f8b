package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// The package's message sends people to init with the very file that it installed.
func TestInitFillsTheInstalledFileAndNoOther(t *testing.T) {
	for _, c := range []struct {
		name, there string
		want        error
	}{
		{"as installed", string(configTemplate), nil},
		{"with a line of somebody's", string(configTemplate) + "# zk1 moves on Monday\n", fs.ErrExist},
		{"empty", "", fs.ErrExist},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "migrations.yaml")
			if err := os.WriteFile(path, []byte(c.there), 0o644); err != nil {
				t.Fatal(err)
			}
			if err := writeFilled(path, []byte("drafted")); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			want := "drafted"
			if c.want != nil {
				want = c.there
			}
			if got, err := os.ReadFile(path); err != nil || string(got) != want {
				t.Errorf("it holds %q, %v, want %q", got, err, want)
			}
		})
	}
}
