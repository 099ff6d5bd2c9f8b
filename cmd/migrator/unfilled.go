package main

import (
	"bytes"
	_ "embed" // packages install the same file
	"errors"
	"io/fs"
	"os"
)

// configTemplate is the migrations.yaml that comes with the packages. It describes
// nothing and tells people to run init.
//
//go:embed unfilled.yaml
var configTemplate []byte

// writeFilled is writeNew that also takes the place of a file which nobody has
// touched since it was installed, with that file's owner and mode.
func writeFilled(path string, data []byte) error {
	err := writeNew(path, data)
	if !errors.Is(err, fs.ErrExist) {
		return err
	}
	if there, unreadable := os.ReadFile(path); unreadable != nil || !bytes.Equal(there, configTemplate) {
		return err
	}
	return os.WriteFile(path, data, 0o644)
}
