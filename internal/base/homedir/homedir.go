// Package homedir finds the current user's home directory and expands ~ in paths.
package homedir

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strings"
)

// Dir returns the current user's home directory. A systemd service may have no HOME, or inherit "/"
// from init. Dir then falls back to the user's passwd entry, which ssh also uses.
func Dir() (string, error) {
	dir, err := os.UserHomeDir()
	if err == nil && dir != "/" {
		return dir, nil
	}
	current, userErr := user.Current()
	if userErr != nil || current.HomeDir == "" {
		return dir, err
	}
	return current.HomeDir, nil
}

// Path expands a leading ~ as a shell does. The ~ arrives unexpanded from `--data=~/x`, systemd and
// Compose, and a user who tries to remove a directory of that name with `rm -r ~` deletes the home
// directory. A leading variable is rejected, because its value is unknown here.
func Path(path string) (string, error) {
	switch {
	case strings.HasPrefix(path, "$"):
		return "", fmt.Errorf("%q starts with a variable that was not expanded: write an absolute path, or ./%s for a file with that literal name", path, path)
	case !strings.HasPrefix(path, "~"):
		return path, nil
	}
	rest, hasSubpath := strings.CutPrefix(path, "~/")
	if !hasSubpath && path != "~" {
		return "", fmt.Errorf("%q starts with ~ followed by a user name: write an absolute path, or ./%s for a file with that literal name", path, path)
	}
	dir, err := Dir()
	if err != nil || !filepath.IsAbs(dir) {
		return "", errors.New("~ refers to the home directory, but this user has none: write an absolute path")
	}
	if !hasSubpath {
		return dir, nil
	}
	return filepath.Join(dir, rest), nil
}
