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

// Dir is where a user's files are. A service of systemd's has no HOME, or that of
// the first process: then the user's own entry counts, as for ssh.
func Dir() (string, error) {
	dir, err := os.UserHomeDir()
	if err == nil && dir != "/" {
		return dir, nil
	}
	me, failed := user.Current()
	if failed != nil || me.HomeDir == "" {
		return dir, err
	}
	return me.HomeDir, nil
}

// Path is a path as a shell would have given it: with `--data=~/x`, from systemd and
// from compose the ~ arrives as it is, and who tidies a folder of that name up with
// `rm -r ~` loses everything. Variables are not known here, so they are refused.
func Path(said string) (string, error) {
	switch {
	case strings.HasPrefix(said, "$"):
		return "", fmt.Errorf("%q starts with a variable that was not expanded: write an absolute path, or ./%s for a file with that literal name", said, said)
	case !strings.HasPrefix(said, "~"):
		return said, nil
	}
	rest, below := strings.CutPrefix(said, "~/")
	if !below && said != "~" {
		return "", fmt.Errorf("%q starts with ~ followed by a user name: write an absolute path, or ./%s for a file with that literal name", said, said)
	}
	dir, err := Dir()
	if err != nil || !filepath.IsAbs(dir) {
		return "", errors.New("~ refers to the home directory, but this user has none: write an absolute path")
	}
	if !below {
		return dir, nil
	}
	return filepath.Join(dir, rest), nil
}
