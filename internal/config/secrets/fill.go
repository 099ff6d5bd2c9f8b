package secrets

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"migrator/internal/config"
)

// Fill reads the settings of rendered files whose values are secrets and were
// not read yet. Each that fails is in the error, and in its setting, so that
// only what needs it stands still.
func Fill(ctx context.Context, m config.Migration) error {
	var errs []error
	for _, n := range m.Nodes {
		for _, s := range n.Settings {
			if _, err := s.Text(); err == nil {
				continue
			}
			value, err := oneLine(ctx, s.Secret.From)
			s.Secret.Read(value, err)
			if err != nil {
				errs = append(errs, fmt.Errorf("config %s of %s: %w", s.Key, n.Name(), err))
			}
		}
	}
	return errors.Join(errs...)
}

func oneLine(ctx context.Context, from *config.SecretSource) (config.Secret, error) {
	value, err := Read(ctx, from)
	if err == nil && strings.ContainsAny(value.Reveal(), "\r\n\x00") {
		return config.Secret{}, fmt.Errorf("read a secret from %s: it has multiple lines, which a Kafka property cannot hold", from)
	}
	return value, err
}
