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
		return "", fmt.Errorf("%q begins with a variable that nothing has filled in: write the whole path, from / on, or ./%s if the name is meant", said, said)
	case !strings.HasPrefix(said, "~"):
		return said, nil
	}
	rest, below := strings.CutPrefix(said, "~/")
	if !below && said != "~" {
		return "", fmt.Errorf("%q begins with ~ and another name: write the whole path, from / on, or ./%s if the name is meant", said, said)
	}
	dir, err := Dir()
	if err != nil || !filepath.IsAbs(dir) {
		return "", errors.New("~ stands for a home folder, and this user has none: write the whole path, from / on")
	}
	if !below {
		return dir, nil
	}
	return filepath.Join(dir, rest), nil
}
