// Package secrets reads secrets from where migrations.yaml says they are kept.
// Its errors name the source and never what came out of it.
package secrets

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/config"
)

// Read gives the secret that a source keeps, without a line end behind it. A
// nil source is the empty secret. An empty answer is an error: nobody means it.
// Files and variables are read each time; what a command said counts for a while.
func Read(ctx context.Context, from *config.SecretSource) (config.Secret, error) {
	if from == nil {
		return config.Secret{}, nil
	}
	text, err := read(ctx, from)
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w (if it is the service's, run this command with sudo -u migrator)", err)
	}
	if err != nil {
		return config.Secret{}, fmt.Errorf("read a secret from %s: %w", from, err)
	}
	secret := config.NewSecret(text)
	remember(secret)
	return secret, nil
}

func read(ctx context.Context, from *config.SecretSource) (string, error) {
	switch {
	case from.Env != "":
		text, set := os.LookupEnv(from.Env)
		if !set {
			return "", errors.New("it is not set for this process")
		}
		return typed(text)
	case from.Key != "":
		return property(from)
	case from.Section != "":
		return fromJAASFile(from)
	case from.File != "":
		return readFile(from.File)
	default:
		return fromCommand(ctx, from.Command)
	}
}

func readFile(path string) (string, error) {
	data, err := contents(path)
	if err != nil {
		return "", err
	}
	return typed(data)
}

func contents(path string) (string, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return "", errors.Unwrap(err)
	case !info.Mode().IsRegular():
		return "", errors.New("not a regular file")
	}
	f, err := os.Open(path)
	if err != nil {
		return "", errors.Unwrap(err)
	}
	defer f.Close()
	return bounded(f)
}

func bounded(from io.Reader) (string, error) {
	data, err := limit.Secret.ReadAll(from)
	return string(data), err
}

func withoutEnd(text string) string { return strings.TrimRight(text, "\r\n") }
