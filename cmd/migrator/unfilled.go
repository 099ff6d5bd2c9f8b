package main

import (
	"bytes"
	_ "embed" // packages install the same file
	"errors"
	"io/fs"
	"os"

	"migrator/internal/base/limit"
)

// configTemplate is the placeholder migrations.yaml that the packages install. It contains only
// instructions to run init. If it changes, dpkg prompts every user who upgrades.
//
//go:embed unfilled.yaml
var configTemplate []byte

// writeFilled is like writeNew but also overwrites an unmodified configTemplate, preserving the
// file's owner and mode.
func writeFilled(path string, data []byte) error {
	err := writeNew(path, data)
	if !errors.Is(err, fs.ErrExist) {
		return err
	}
	if existing, readErr := limit.ConfigFile.ReadFile(path); readErr != nil || !bytes.Equal(existing, configTemplate) {
		return err
	}
	return os.WriteFile(path, data, 0o644)
}
