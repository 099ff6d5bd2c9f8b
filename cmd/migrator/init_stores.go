package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"migrator/internal/base/shellquote"
	"migrator/internal/preflight/draft"
)

// writeStores saves a chart's keystores, and returns the files that it has created.
func writeStores(dir string, stores map[string][]byte) (created []string, err error) {
	for name, data := range stores {
		file := filepath.Join(dir, name)
		if err = writeNew(file, data); errors.Is(err, fs.ErrExist) {
			return created, usagef("%s exists and is not overwritten: remove it, or specify a file in another directory with --out", file)
		}
		if created = append(created, file); err != nil {
			return created, fmt.Errorf("copy the brokers' keystore: %w", err)
		}
	}
	return created, nil
}

// storesAdvice has the commands that give the keystores to the controllers and to migrator's pod.
func storesAdvice(dir string, p *draft.Pods) string {
	if p == nil || len(p.Stores) == 0 {
		return ""
	}
	command := func(secret string) string {
		argv := p.Access.Kubectl("create", "secret", "generic", secret)
		for _, name := range p.Stores {
			argv = append(argv, "--from-file="+filepath.Join(dir, name))
		}
		return "  " + shellquote.Join(argv) + "\n"
	}
	text := "The brokers' keystores, with their private key, were copied to " + dir + ". The controllers need them in a Secret. Run these commands where `init` ran:\n" + command(p.Controllers.StoresSecret)
	if p.OwnSecret != "" {
		text += command(p.OwnSecret)
	}
	return text
}
